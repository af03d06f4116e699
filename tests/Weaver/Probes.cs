using System.CodeDom.Compiler;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using Listener = System.Action<object?, System.Reflection.MethodBase, object?, object?[]>;
using MethodBase = System.Reflection.MethodBase;

namespace Quorate.Weaver;

/// <summary>
/// Makes each method that an application can call report its result, itself, its target and its arguments when it returns.
/// The listener is a delegate in <see cref="AppContext"/>, so the assembly also runs in processes that have none.
/// <c>ClientProbe</c> in the gateway's tests is that listener.
/// </summary>
internal static class Probes
{
    /// <summary>The key of the listener, the category of each probed method, and the name of the added class.</summary>
    private const string Name = "QuorateProbe";

    public static bool AreIn(ModuleDefinition module) => module.GetType(Name) is not null;

    public static void AddTo(ModuleDefinition module)
    {
        var methods = module.GetTypes().Where(IsWritten).SelectMany(type => type.Methods).Where(IsCallable).ToList();
        var report = AddReport(module);
        foreach (var method in methods)
        {
            AddMark(method);
            method.Body.SimplifyMacros();
            ReportReturns(method, SaveArguments(method), report);
            method.Body.OptimizeMacros();
        }
    }

    /// <summary>Applications call the methods of an internal class through its interfaces and its base class.</summary>
    private static bool IsCallable(MethodDefinition method) =>
        method is { IsPublic: true, HasBody: true, SemanticsAttributes: MethodSemanticsAttributes.None }
        && !IsGenerated(method)
        && CanSucceed(method)
        && (IsVisible(method.DeclaringType) || method.IsVirtual);

    /// <summary>A method that only throws, such as <c>Seek</c> of a download, has no success to record.</summary>
    private static bool CanSucceed(MethodDefinition method) =>
        method.Body.Instructions.Any(instruction => instruction.OpCode == OpCodes.Ret);

    private static bool IsVisible(TypeDefinition type) => type.IsPublic || (type.IsNestedPublic && IsVisible(type.DeclaringType));

    private static bool IsWritten(TypeDefinition type) =>
        !IsGenerated(type) && !type.Name.StartsWith('<') && (!type.IsNested || IsWritten(type.DeclaringType));

    private static bool IsGenerated(ICustomAttributeProvider member) => member.CustomAttributes.Any(
        attribute => attribute.AttributeType.Name is nameof(CompilerGeneratedAttribute) or nameof(GeneratedCodeAttribute));

    private static void AddMark(MethodDefinition method)
    {
        var mark = new CustomAttribute(method.Module.ImportReference(typeof(CategoryAttribute).GetConstructor([typeof(string)])));
        mark.ConstructorArguments.Add(new CustomAttributeArgument(method.Module.TypeSystem.String, Name));
        method.CustomAttributes.Add(mark);
    }

    /// <summary>Adds a method that passes its arguments to the listener, if there is one.</summary>
    public static MethodDefinition AddReport(ModuleDefinition module)
    {
        var invoke = typeof(Listener).GetMethod(nameof(Listener.Invoke))!;
        var report = new MethodDefinition("Report", MethodAttributes.Assembly | MethodAttributes.Static, module.TypeSystem.Void);
        var owner = new TypeDefinition("", Name, TypeAttributes.Abstract | TypeAttributes.Sealed, module.TypeSystem.Object);
        owner.Methods.Add(report);
        module.Types.Add(owner);

        var code = report.Body.GetILProcessor();
        var withoutListener = Instruction.Create(OpCodes.Pop);
        code.Emit(OpCodes.Ldstr, Name);
        code.Emit(OpCodes.Call, module.ImportReference(typeof(AppContext).GetMethod(nameof(AppContext.GetData))));
        code.Emit(OpCodes.Dup);
        code.Emit(OpCodes.Brfalse, withoutListener);
        code.Emit(OpCodes.Castclass, module.ImportReference(typeof(Listener)));
        foreach (var parameter in invoke.GetParameters())
        {
            report.Parameters.Add(new ParameterDefinition(module.ImportReference(parameter.ParameterType)));
            code.Emit(OpCodes.Ldarg, report.Parameters[^1]);
        }

        code.Emit(OpCodes.Callvirt, module.ImportReference(invoke));
        code.Emit(OpCodes.Ret);
        code.Append(withoutListener);
        code.Emit(OpCodes.Ret);
        return report;
    }

    /// <summary>
    /// Copies the arguments on entry, because the method may replace a default. Required structs may not be boxable.
    /// </summary>
    private static VariableDefinition SaveArguments(MethodDefinition method)
    {
        var saved = new VariableDefinition(method.Module.TypeSystem.Object.MakeArrayType());
        method.Body.Variables.Add(saved);
        var code = method.Body.GetILProcessor();
        var first = method.Body.Instructions[0];
        code.InsertBefore(first, Instruction.Create(OpCodes.Ldc_I4, method.Parameters.Count));
        code.InsertBefore(first, Instruction.Create(OpCodes.Newarr, method.Module.TypeSystem.Object));
        foreach (var parameter in method.Parameters)
        {
            if (parameter.IsOptional || parameter.ParameterType is { IsValueType: false, IsByReference: false })
            {
                code.InsertBefore(first, Instruction.Create(OpCodes.Dup));
                code.InsertBefore(first, Instruction.Create(OpCodes.Ldc_I4, parameter.Index));
                code.InsertBefore(first, Instruction.Create(OpCodes.Ldarg, parameter));
                code.InsertBefore(first, Instruction.Create(OpCodes.Box, parameter.ParameterType));
                code.InsertBefore(first, Instruction.Create(OpCodes.Stelem_Ref));
            }
        }

        code.InsertBefore(first, Instruction.Create(OpCodes.Stloc, saved));
        return saved;
    }

    private static void ReportReturns(MethodDefinition method, VariableDefinition arguments, MethodDefinition report)
    {
        var current = method.Module.ImportReference(typeof(MethodBase).GetMethod(nameof(MethodBase.GetCurrentMethod)));
        var target = method.HasThis && !method.DeclaringType.IsValueType ? OpCodes.Ldarg_0 : OpCodes.Ldnull;
        var code = method.Body.GetILProcessor();
        foreach (var exit in method.Body.Instructions.Where(instruction => instruction.OpCode == OpCodes.Ret).ToList())
        {
            // Branches point to the old return, so it becomes the first instruction of the probe.
            var end = Instruction.Create(OpCodes.Ret);
            code.InsertAfter(exit, end);
            if (method.ReturnType.MetadataType == MetadataType.Void)
            {
                exit.OpCode = OpCodes.Ldnull;
            }
            else
            {
                exit.OpCode = OpCodes.Dup;
                code.InsertBefore(end, Instruction.Create(OpCodes.Box, method.ReturnType));
            }

            code.InsertBefore(end, Instruction.Create(OpCodes.Call, current));
            code.InsertBefore(end, Instruction.Create(target));
            code.InsertBefore(end, Instruction.Create(OpCodes.Ldloc, arguments));
            code.InsertBefore(end, Instruction.Create(OpCodes.Call, report));
        }
    }
}
