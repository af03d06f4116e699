using System.Reflection;
using System.Runtime.CompilerServices;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Quorate.Weaver;

/// <summary>
/// Finds each place where the console calls client code that can send anything but a read. Each place is listed in an
/// assembly attribute, and reports its result and its name to the listener of <see cref="Probes"/>.
/// <c>ActionProbe</c> in the tests of console actions is that listener.
/// </summary>
internal static class CallSites
{
    public const string Console = "Quorate.Dashboard";

    private const string Client = "Quorate.Client";
    private const string Kind = "ConsoleAction";

    public static void AddTo(ModuleDefinition module)
    {
        var methods = module.GetTypes().SelectMany(type => type.Methods).Where(method => method.HasBody).ToList();
        var report = Probes.AddReport(module);
        var names = new HashSet<string>();
        foreach (var method in methods)
        {
            var calls = method.Body.Instructions.Where(IsWritingCall).ToList();
            if (calls.Count == 0)
            {
                continue;
            }

            var sites = calls.ToDictionary(call => call, call => NameOf(method, call, names));
            method.Body.SimplifyMacros();
            foreach (var (call, name) in sites)
            {
                AddMark(module, name);
                ReportResult(method, call, name, report);
            }

            method.Body.OptimizeMacros();
        }
    }

    private static bool IsWritingCall(Instruction instruction) =>
        ClientMethodOf(instruction) is { } callee && Writes(callee, []);

    private static MethodDefinition? ClientMethodOf(Instruction instruction)
    {
        if (instruction.Operand is not MethodReference method)
        {
            return null;
        }

        var isInClient = method.DeclaringType.Scope.Name is Client or $"{Client}.dll";
        return isInClient ? method.Resolve() : null;
    }

    /// <summary>
    /// Whether the method, or any client code that it reaches, names an HTTP method other than GET and HEAD.
    /// </summary>
    private static bool Writes(MethodDefinition method, HashSet<MethodDefinition> visited)
    {
        var isNew = visited.Add(method);
        if (!isNew || !method.HasBody)
        {
            return false;
        }

        if (method.Body.Instructions.Any(NamesWritingVerb))
        {
            return true;
        }

        var callees = method.Body.Instructions.Select(ClientMethodOf).OfType<MethodDefinition>();
        return callees.Concat(StateMachineOf(method)).Any(callee => Writes(callee, visited));
    }

    private static bool NamesWritingVerb(Instruction instruction) => instruction.Operand is MethodReference
    {
        DeclaringType.Name: nameof(HttpMethod),
        Name: "get_Post" or "get_Put" or "get_Patch" or "get_Delete" or ".ctor",
    };

    /// <summary>The compiler moves the body of an async method or an iterator into a nested type.</summary>
    private static IEnumerable<MethodDefinition> StateMachineOf(MethodDefinition method)
    {
        var attribute = method.CustomAttributes.FirstOrDefault(
            each => each.AttributeType.Name.EndsWith(nameof(StateMachineAttribute), StringComparison.Ordinal));
        return attribute?.ConstructorArguments[0].Value is TypeReference type ? type.Resolve().Methods : [];
    }

    /// <summary>Names a place as in <c>AccessPage.razor:58 PutAccountAsync</c>.</summary>
    private static string NameOf(MethodDefinition method, Instruction call, HashSet<string> taken)
    {
        var points = method.DebugInformation.SequencePoints;
        var point = points.LastOrDefault(each => !each.IsHidden && each.Offset <= call.Offset);
        var place = point is null ? method.FullName : $"{Path.GetFileName(point.Document.Url)}:{point.StartLine}";
        var name = $"{place} {((MethodReference)call.Operand).Name}";
        while (taken.Contains(name))
        {
            name += "'";
        }

        taken.Add(name);
        return name;
    }

    private static void AddMark(ModuleDefinition module, string name)
    {
        var constructor = typeof(AssemblyMetadataAttribute).GetConstructor([typeof(string), typeof(string)]);
        var mark = new CustomAttribute(module.ImportReference(constructor));
        mark.ConstructorArguments.Add(new CustomAttributeArgument(module.TypeSystem.String, name));
        mark.ConstructorArguments.Add(new CustomAttributeArgument(module.TypeSystem.String, Kind));
        module.Assembly.CustomAttributes.Add(mark);
    }

    /// <summary>
    /// A method group, or a call without an object as its result, gets no probe. The guard then lists it.
    /// </summary>
    private static void ReportResult(MethodDefinition method, Instruction call, string name, MethodDefinition report)
    {
        var result = ((MethodReference)call.Operand).ReturnType;
        if (call.OpCode.FlowControl != FlowControl.Call || result.IsValueType
            || result.MetadataType == MetadataType.Void)
        {
            return;
        }

        var code = method.Body.GetILProcessor();
        Instruction[] probe =
        [
            Instruction.Create(OpCodes.Dup),
            Instruction.Create(OpCodes.Ldnull),
            Instruction.Create(OpCodes.Ldstr, name),
            Instruction.Create(OpCodes.Ldnull),
            Instruction.Create(OpCodes.Call, report),
        ];
        var last = call;
        foreach (var instruction in probe)
        {
            code.InsertAfter(last, instruction);
            last = instruction;
        }
    }
}
