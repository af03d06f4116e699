using System.ComponentModel;
using System.Formats.Tar;

namespace Quorate.EndToEnd.Harness;

/// <summary>The version before this one, out of the history of the repository.</summary>
internal static class EarlierVersion
{
    public const string Commit = "93e03afe";
    public const int Format = 5;

    /// <summary>Builds its node, unless that is in <c>artifacts</c> already.</summary>
    /// <returns>The assembly.</returns>
    public static async Task<string> BuildNodeAsync()
    {
        var folder = Directory.CreateDirectory(Path.Combine(Paths.Repository, "artifacts", "earlier", Commit)).FullName;
        var built = Path.Combine(folder, "node");
        if (!Directory.Exists(built))
        {
            var (archive, source, output) = (Path.Combine(folder, "source.tar"), Path.Combine(folder, "source"), Path.Combine(folder, "output"));
            await GitAsync("archive", "--output", archive, Commit, "src/Cluster", "src/Shared", "Directory.Build.props", "Directory.Packages.props");
            await TarFile.ExtractToDirectoryAsync(archive, Directory.CreateDirectory(source).FullName, overwriteFiles: true);
            await LocalServer.RunAsync("dotnet", "build", Path.Combine(source, "src/Cluster/Node"), "-c", "Release", "-o", output, "-p:RunAnalyzers=false", "--disable-build-servers");
            Directory.Move(output, built);
            Directory.Delete(source, recursive: true);
        }

        return Path.Combine(built, "quorate-node.dll");
    }

    public static Task<string> GitAsync(params string[] arguments) => LocalServer.RunAsync("git", ["-C", Paths.Repository, .. arguments]);
}

/// <summary>Skipped in a shallow clone, and in a copy without history.</summary>
internal sealed class EarlierVersionFactAttribute : FactAttribute
{
    public EarlierVersionFactAttribute()
    {
        try
        {
            Task.Run(() => EarlierVersion.GitAsync("cat-file", "-e", EarlierVersion.Commit)).GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception)
        {
            Skip = $"git does not find the version before, commit {EarlierVersion.Commit}";
        }
    }
}
