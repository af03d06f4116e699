using System.ComponentModel;
using System.Formats.Tar;

namespace Quorate.EndToEnd.Harness;

/// <summary>A version from the history of the repository. Its programs are built on first use and cached in <see cref="Paths.Cache"/>.</summary>
/// <param name="Format">The newest log format that it writes.</param>
internal sealed record EarlierVersion(string Number, string Commit, int Format)
{
    /// <summary>The latest release.</summary>
    public static EarlierVersion Release { get; } = new("0.9.0", "3e7beacd", 11);

    /// <summary>
    /// The last release with the log format before today's. A test of the raise needs a node that lacks the newest
    /// format. Set this to <see cref="Release"/> when a format is added after a release.
    /// </summary>
    public static EarlierVersion PreviousFormat => Release;

    /// <returns>The assembly.</returns>
    public Task<string> BuildNodeAsync() => BuildAsync("src/Cluster/Node", "quorate-node.dll");

    /// <returns>The assembly.</returns>
    public Task<string> BuildGatewayAsync() => BuildAsync("src/Gateway", "Quorate.Gateway.dll");

    /// <summary>Builds a console program against this version's client.</summary>
    /// <param name="name">Identifies the program in the cache, so a changed program needs another one.</param>
    /// <returns>The assembly.</returns>
    public Task<string> BuildProgramAsync(string name, string program) => BuildAsync(name, $"{name}.dll", folder =>
    {
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, "Program.cs"), program);
        File.WriteAllText(Path.Combine(folder, $"{name}.csproj"), """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><OutputType>Exe</OutputType></PropertyGroup>
              <ItemGroup><ProjectReference Include="../src/Client/Quorate.Client/Quorate.Client.csproj" /></ItemGroup>
            </Project>
            """);
    });

    public static Task<string> GitAsync(params string[] arguments) => LocalServer.RunAsync("git", ["-C", Paths.Repository, .. arguments]);

    /// <summary>The sources stay beside the result: the gateway serves the console's files from there.</summary>
    private async Task<string> BuildAsync(string project, string assembly, Action<string>? writeProject = null)
    {
        // The build refers to packages that come with the installed runtime.
        var source = Path.Combine(Directory.CreateDirectory(Paths.Cache).FullName, $"release-{Commit}-{Environment.Version}");
        var archive = source + ".tar";
        var extracted = Path.Combine(source, "extracted");
        var built = Path.Combine(source, $"{assembly}.built");
        await using var exclusive = await LockAsync(source + ".lock");
        if (!File.Exists(extracted))
        {
            // Discards an interrupted extraction.
            Directory.CreateDirectory(source).Delete(recursive: true);
            await GitAsync("archive", "--output", archive, Commit, "src", "deploy", "docs", ":(glob)*");
            await TarFile.ExtractToDirectoryAsync(archive, Directory.CreateDirectory(source).FullName, overwriteFiles: false);
            File.Delete(archive);
            await File.WriteAllTextAsync(extracted, "");
        }

        if (!File.Exists(built))
        {
            writeProject?.Invoke(Path.Combine(source, project));
            await LocalServer.RunAsync(
                "dotnet", "build", Path.Combine(source, project), "-c", "Release", "-nodeReuse:false", "-p:RunAnalyzers=false",
                "-p:ImportDirectoryBuildTargets=false", "-p:EnableSourceControlManagerQueries=false", "-p:ContinuousIntegrationBuild=false",
                "-p:TreatWarningsAsErrors=false", "-p:Nullable=annotations", "-p:NuGetAudit=false");
            await File.WriteAllTextAsync(built, "");
        }

        return Path.Combine(Directory.GetDirectories(Path.Combine(source, project, "bin", "Release")).Single(), assembly);
    }

    /// <summary>The tests of another clone may be building the same version.</summary>
    private static async Task<FileStream> LockAsync(string path)
    {
        var end = DateTime.UtcNow + Deadlines.Script;
        while (true)
        {
            try
            {
                return File.Open(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException) when (DateTime.UtcNow < end)
            {
                await Task.Delay(TimeSpan.FromSeconds(1));
            }
        }
    }
}

/// <summary>Skipped in a shallow clone, and in a copy without history.</summary>
internal sealed class EarlierVersionFactAttribute : FactAttribute
{
    public EarlierVersionFactAttribute(bool needsPostgres = false)
    {
        Skip = LocalServer.WhyMissing("git") ?? (needsPostgres ? LocalPostgres.WhyMissing : null);

        // The oldest commit that the tests build. A clone that has it also has the later ones.
        var commit = EarlierVersion.PreviousFormat.Commit;
        try
        {
            Task.Run(() => EarlierVersion.GitAsync("cat-file", "-e", commit)).GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception)
        {
            Skip ??= $"commit {commit} is not in this clone; 'git fetch --unshallow' fetches it";
        }
    }
}
