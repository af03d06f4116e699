using System.Diagnostics;
using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>The run time of two short commands, beside etcdctl and an earlier version.</summary>
internal static class CliPart
{
    public const string Title = "Command line";

    private const string Build = ".NET tool";

    /// <summary>Runs for each round.</summary>
    private const int Runs = 3;

    public static async Task<Section> MeasureAsync(Lineup lineup, IReadOnlyList<Workspace> versions, BenchOptions options, CancellationToken cancel)
    {
        var key = lineup.Etcd.Keys.Latest.Key;
        var leader = await lineup.Etcd.LeaderApiAsync(cancel);
        var etcd = new Dictionary<string, string> { ["ETCDCTL_API"] = "3", ["ETCDCTL_ENDPOINTS"] = leader.Address.Authority };
        Tool[] tools =
        [
            new("etcdctl", "etcdctl", etcd, ["get", key]),
            .. versions.Select((version, i) => Quorate(version.Named(Build), version.Executable("src/Cli", "quorate"), lineup.AllInOnes[i].Gateway)),
            .. options.Cli.Select(file => Quorate(file, file, lineup.AllInOnes[0].Gateway)),
        ];
        var table = new VersionTable();
        foreach (var tool in Turns.Of(tools, Runs * options.Rounds))
        {
            table.Add("Read a key", "ms", tool.Name, await TimeAsync(tool, tool.Get, Workload.Value, cancel));
            table.Add("Run `true` under a lock", "ms", tool.Name, await TimeAsync(tool, ["lock", "cli", "--", "true"], "", cancel));
        }

        return table.ToSection(Title, "From the start of the process to its exit.", Build, versions.ElementAtOrDefault(1)?.Named(Build));

        Tool Quorate(string name, string file, GatewayProcess gateway) =>
            new(name, file, new() { ["QUORATE_URL"] = gateway.Address.AbsoluteUri, ["QUORATE_TOKEN"] = gateway.Token! }, ["kv", "get", key]);
    }

    private static async Task<double> TimeAsync(Tool tool, string[] arguments, string expected, CancellationToken cancel)
    {
        var start = new ProcessStartInfo(tool.File, arguments) { RedirectStandardOutput = true };
        foreach (var (name, value) in tool.Environment)
        {
            start.Environment[name] = value;
        }

        var began = Stopwatch.GetTimestamp();
        using var process = Process.Start(start) ?? throw new BenchException($"{tool.File} did not start");
        var output = await process.StandardOutput.ReadToEndAsync(cancel);
        await process.WaitForExitAsync(cancel);
        return process.ExitCode == 0 && output.Contains(expected, StringComparison.Ordinal)
            ? Stopwatch.GetElapsedTime(began).TotalMilliseconds
            : throw new BenchException($"{tool.File} {string.Join(' ', arguments)} exited with {process.ExitCode}: {output}");
    }

    private sealed record Tool(string Name, string File, Dictionary<string, string> Environment, string[] Get);
}
