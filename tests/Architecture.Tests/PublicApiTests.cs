using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;

namespace Quorate.Architecture.Tests;

/// <summary>
/// PublicApiAnalyzers compare each package with its PublicAPI.Shipped.txt. These tests cover what the analyzers accept: an edited baseline,
/// a lost base type, a newly sealed class, and a new member that existing callers or implementers would have to supply.
/// </summary>
public sealed class PublicApiTests
{
    private const string Baseline = "tests/Architecture.Tests/released-api.txt";
    private const string Obligation = " must supply ";
    private const string Forwarded = " (forwarded, contained in Quorate.Server)";
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly string[] Implementation =
    [
        "Quorate.Byzantine", "Quorate.Cli", "Quorate.Dashboard", "Quorate.Engines", "Quorate.Peers", "Quorate.Tendermint", "Quorate.Logs",
        "Quorate.Server", "Quorate.Gateway.Backends", "Quorate.Gateway.Consortium", "Quorate.Gateway.Operations",
    ];

    /// <summary>Only the members in their baselines are promised.</summary>
    private static readonly string[] MostlyImplementation = ["Quorate.Core", "Quorate.Node"];

    private static readonly ProjectFile[] Packages = [.. ProjectFile.Shipped.Where(project => !Implementation.Contains(project.Name))];
    private static readonly string[] Current = [.. Packages.SelectMany(Describe).Order(StringComparer.Ordinal)];
    private static readonly string[] Released = ReadBaseline();

    [Fact]
    public void ReleasedTypesAndBaselines_AreUnchanged() => Assert.Empty(Released.Except(Current));

    [Fact]
    public void ReleasedTypes_GainNoAbstractOrRequiredMember() => Assert.DoesNotContain(
        Current.Except(Released),
        line => line.Split(Obligation) is [var type, _] && Released.Any(released => released.StartsWith($"{type} is ", StringComparison.Ordinal)));

    /// <summary>The baseline of Quorate.Gateway covers only the types that it forwards.</summary>
    [Theory]
    [InlineData("Quorate.Server")]
    [InlineData("Quorate.Gateway.Backends")]
    [InlineData("Quorate.Gateway.Consortium")]
    [InlineData("Quorate.Gateway.Operations")]
    public void PublicTypesOfAModule_AreForwardedByTheHost(string module) =>
        Assert.Empty(Assembly.Load(module).GetExportedTypes().Except(Assembly.Load("Quorate.Gateway").GetForwardedTypes()));

    /// <summary>The baseline omits this constant, because the analyzer would freeze its value.</summary>
    [Fact]
    public void HelpText_IsStillAConstant() => Assert.True(typeof(Gateway.Hosting.CommandLine).GetField("Help")?.IsLiteral);

    private static string[] ReadBaseline()
    {
        // A release copies this file over the baseline.
        File.WriteAllLines(Path.Combine(AppContext.BaseDirectory, Path.GetFileName(Baseline)), Current);
        var lines = Repository.Lines(Baseline);
        return lines.Length > 0 ? lines : throw new InvalidDataException($"{Baseline} is empty.");
    }

    private static string Beside(ProjectFile project, string file) => Path.Combine(Path.GetDirectoryName(project.Path)!, file);

    private static IEnumerable<string> Describe(ProjectFile package)
    {
        var shipped = Encoding.UTF8.GetBytes(Repository.Read(Beside(package, "PublicAPI.Shipped.txt")).ReplaceLineEndings("\n").Replace(Forwarded, ""));
        var assembly = Assembly.Load(package.AssemblyName);
        var types = MostlyImplementation.Contains(package.Name) ? []
            : assembly.GetExportedTypes().Concat(assembly.GetForwardedTypes().Where(type => type.IsVisible));
        return types.SelectMany(Describe)
            .Append($"{package.Name} has a PublicAPI.Shipped.txt with SHA-256 {Convert.ToHexStringLower(SHA256.HashData(shipped))}");
    }

    private static IEnumerable<string> Describe(Type type)
    {
        yield return $"{type} is {(type.IsInterface ? "an interface" : type.IsEnum ? "an enum" : type.IsValueType ? "a struct" : "a class")}";
        if (type is { IsClass: true, IsSealed: false })
        {
            yield return $"{type} is not sealed";
        }

        // What the framework's own types implement changes with the runtime.
        var inherited = type.BaseType is { } parent && !$"{parent}".StartsWith("Quorate.", StringComparison.Ordinal) ? parent.GetInterfaces() : [];
        foreach (var ancestor in Ancestors(type).Concat(type.GetInterfaces().Except(inherited)).Where(ancestor => ancestor.IsVisible))
        {
            yield return $"{type} converts to {ancestor}";
        }

        foreach (var member in type.GetMembers(Declared).Where(IsObligation))
        {
            yield return $"{type}{Obligation}{member}";
        }
    }

    private static bool IsObligation(MemberInfo member) =>
        member is MethodInfo { IsAbstract: true } || (member is not Type && member.IsDefined(typeof(RequiredMemberAttribute)));

    private static IEnumerable<Type> Ancestors(Type type) => type.BaseType is { } parent && parent != typeof(object) ? [parent, .. Ancestors(parent)] : [];
}
