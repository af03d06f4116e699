using System.Reflection;

namespace Quorate.EndToEnd.Harness;

/// <summary>Where the build put things; written into this assembly by its project file.</summary>
internal static class Paths
{
    /// <summary>Ends with a separator.</summary>
    public static string Repository { get; } = Metadata("RepositoryRoot");

    public static string GatewayAssembly { get; } = Metadata("GatewayAssembly");

    public static string NodeAssembly { get; } = Metadata("NodeAssembly");

    /// <summary>Debug or Release.</summary>
    public static string Configuration => Directory.GetParent(GatewayAssembly)!.Parent!.Name;

    /// <summary>Not under version control.</summary>
    public static string Screenshots { get; } = Directory.CreateDirectory(Path.Combine(Repository, "artifacts", "screenshots")).FullName;

    /// <summary>The assembly of a project that is built with the tests.</summary>
    public static string Built(string project, string assembly) => GatewayAssembly.Replace("src/Gateway", project).Replace("Quorate.Gateway", assembly);

    private static string Metadata(string key) => typeof(Paths).Assembly
        .GetCustomAttributes<AssemblyMetadataAttribute>().Single(attribute => attribute.Key == key).Value!;
}
