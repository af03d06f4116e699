using System.ComponentModel;
using System.Formats.Tar;

namespace Quorate.EndToEnd.Harness;

/// <summary>A version from the history of the repository. Its programs are built on first use and cached in <c>artifacts/earlier</c>.</summary>
/// <param name="Format">The newest log format that it writes.</param>
internal sealed record EarlierVersion(string Commit, int Format)
{
    /// <summary>The latest release.</summary>
    public static EarlierVersion Release { get; } = new("f9340098", 6);

    /// <summary>The last version with the log format before today's.</summary>
    public static EarlierVersion PreviousFormat => Release;

    /// <returns>The assembly.</returns>
    public Task<string> BuildNodeAsync() => BuildAsync("src/Cluster/Node", "quorate-node.dll");

    /// <returns>The assembly.</returns>
    public Task<string> BuildGatewayAsync() => BuildAsync("src/Gateway", "Quorate.Gateway.dll");

    public static Task<string> GitAsync(params string[] arguments) => LocalServer.RunAsync("git", ["-C", Paths.Repository, .. arguments]);

    /// <summary>The sources stay beside the result: the gateway serves the console's files from there.</summary>
    private async Task<string> BuildAsync(string project, string assembly)
    {
        var source = Directory.CreateDirectory(Path.Combine(Paths.Repository, "artifacts", "earlier", Commit)).FullName;
        var (archive, built) = (Path.Combine(source, "source.tar"), Path.Combine(source, assembly + ".built"));
        if (!File.Exists(built))
        {
            await GitAsync("archive", "--output", archive, Commit, "src", "deploy", ".editorconfig", ":(glob)*.props");
            await TarFile.ExtractToDirectoryAsync(archive, source, overwriteFiles: true);
            File.Delete(archive);

            // Nothing of today's build, in the directories above, may take part.
            await LocalServer.RunAsync(
                "dotnet", "build", Path.Combine(source, project), "-c", "Release", "--disable-build-servers", "-noAutoResponse", "-p:RunAnalyzers=false",
                "-p:ImportDirectoryBuildTargets=false", "-p:EnableSourceControlManagerQueries=false", "-p:ContinuousIntegrationBuild=false",
                "-p:TreatWarningsAsErrors=false", "-p:NuGetAudit=false");
            await File.WriteAllTextAsync(built, "");
        }

        return Path.Combine(Directory.GetDirectories(Path.Combine(source, project, "bin", "Release")).Single(), assembly);
    }
}

/// <summary>Skipped in a shallow clone, and in a copy without history.</summary>
internal sealed class EarlierVersionFactAttribute : FactAttribute
{
    public EarlierVersionFactAttribute()
    {
        foreach (var commit in (string[])[EarlierVersion.Release.Commit, EarlierVersion.PreviousFormat.Commit])
        {
            try
            {
                Task.Run(() => EarlierVersion.GitAsync("cat-file", "-e", commit)).GetAwaiter().GetResult();
            }
            catch (Exception e) when (e is InvalidOperationException or Win32Exception)
            {
                Skip = $"commit {commit} is not in this clone; 'git fetch --unshallow' fetches it";
            }
        }
    }
}
