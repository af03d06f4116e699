using System.Reflection;
using System.Runtime.InteropServices;

namespace Quorate.EndToEnd.Harness;

/// <summary>The locations of the sources and of the programs under test.</summary>
internal static class Paths
{
    /// <summary>Ends with a separator.</summary>
    public static string Repository { get; } = Metadata("RepositoryRoot");

    /// <summary>Without it, the tests run the build output.</summary>
    public static string? Published => TestPrograms.Published;

    public static string GatewayAssembly => Published is null ? Built("src/Gateway", "Quorate.Gateway") : $"{Published}/Quorate.Gateway.dll";

    public static string NodeAssembly => Published is null ? Built("src/Cluster/Node", "quorate-node") : $"{Published}/quorate-node.dll";

    public static string CliAssembly => Published is null ? Built("src/Cli", "quorate") : $"{Published}/cli/quorate.dll";

    /// <summary>Debug or Release.</summary>
    public static string Configuration => Metadata("Configuration");

    /// <summary>This machine's, as in a runtime identifier: x64 or arm64.</summary>
    public static string Architecture => RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant();

    /// <summary>Tools and earlier releases, which all clones of a user share. <c>test.sh</c> has the same default.</summary>
    public static string Cache => Variable("QUORATE_TEST_CACHE") ?? Path.Combine(
        Variable("XDG_CACHE_HOME") ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache"), "quorate-tests");

    /// <summary>Not under version control.</summary>
    public static string Screenshots { get; } = Directory.CreateDirectory(Path.Combine(Repository, "artifacts", "screenshots")).FullName;

    /// <summary>The assembly of a project that is built with the tests.</summary>
    public static string Built(string project, string assembly) => $"{Repository}{project}/bin/{Configuration}/{Metadata("TargetFramework")}/{assembly}.dll";

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private static string Metadata(string key) => typeof(Paths).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(attribute => attribute.Key == key).Value!;
}
