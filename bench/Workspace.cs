namespace Quorate.Bench;

/// <summary>The files of one run: data directories and request bodies in a directory of its own, which goes when the run ends.</summary>
internal sealed class Workspace : IDisposable
{
    private readonly string _directory;

    /// <param name="name">Apart from the run's other workspaces.</param>
    public Workspace(string repository, string dataRoot, string name = "run")
    {
        Repository = repository;
        _directory = Path.Combine(dataRoot, $"{name}-{Environment.ProcessId}");
        Directory.CreateDirectory(_directory);
    }

    public string Repository { get; }

    public string Root => _directory;

    /// <summary>The commit of an earlier version; null for the current one.</summary>
    public string? Version { get; init; }

    /// <summary>The name of a system in reports.</summary>
    public string Named(string system) => Version is null ? system : $"{Version}, {system}";

    /// <summary>A program as it is published, or the build output of the benchmark itself.</summary>
    /// <exception cref="BenchException">It has not been built.</exception>
    public string Executable(string project, string name)
    {
        var framework = new DirectoryInfo(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        var path = project != "bench"
            ? Path.Combine(Repository, "artifacts/programs", project == "src/Cli" ? "cli" : "", name)
            : Path.Combine(Repository, project, "bin", framework.Parent!.Name, framework.Name, name);
        return File.Exists(path) ? path : throw new BenchException($"{path} is missing: build it first, as bench/compare.sh does");
    }

    /// <summary>The variables that this version's systemd unit sets, and those that make the process report its usage.</summary>
    /// <param name="unit"><c>node</c> or <c>gateway</c>.</param>
    public Dictionary<string, string> EnvironmentOf(string unit) => File.ReadLines(Path.Combine(Repository, $"deploy/systemd/quorate-{unit}.service"))
        .Select(line => line.Split('=', 3)).Where(parts => parts is ["Environment", _, _]).Select(parts => KeyValuePair.Create(parts[1], parts[2]))
        .Concat(Peers.Usage.Reporting).ToDictionary();

    /// <summary>Makes a directory for one process.</summary>
    public string Folder(string name) => Directory.CreateDirectory(Path.Combine(_directory, name)).FullName;

    /// <summary>Writes a request body to a file.</summary>
    public string Body(string name, ReadOnlySpan<byte> content)
    {
        var path = Path.Combine(_directory, name);
        File.WriteAllBytes(path, content);
        return path;
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);
}
