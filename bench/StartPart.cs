using System.Diagnostics;
using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>The cost of starting, idling and restarting, for each version.</summary>
internal sealed class StartPart(IReadOnlyList<Workspace> versions, BenchOptions options)
{
    public async Task<Section> StartAsync(CancellationToken cancel)
    {
        var table = new VersionTable();
        foreach (var (turn, version) in Turns.Of(versions, options.Rounds).Index())
        {
            await using var server = new AllInOne(version, $"start-{turn}-", GatewayProcess.SignIn);
            var began = Stopwatch.GetTimestamp();
            await server.StartAsync(cancel);
            table.Add("CPU until ready", "s", server.Name, Usage.CpuSecondsOf(server.Processes));
            table.Add("Time until ready", "s", server.Name, Stopwatch.GetElapsedTime(began).TotalSeconds);
            began = Stopwatch.GetTimestamp();
            await server.Gateway.PutAsync(Workload.Key, cancel);
            table.Add("First write", "ms", server.Name, Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        return Report(table, "Start", "A new data directory each time.", version => new AllInOne(version).Name);
    }

    public async Task<Section> IdleAsync(CancellationToken cancel)
    {
        var (table, period) = (new VersionTable(), TimeSpan.FromSeconds(5 * options.Seconds));
        AllInOne[] servers = [.. versions.Select(version => new AllInOne(version, "idle-", GatewayProcess.SignIn))];
        try
        {
            await Task.WhenAll(servers.Select(server => server.StartAsync(cancel)));
            await Task.Delay(period, cancel);
            for (var round = 0; round < options.Rounds; round++)
            {
                var before = await Task.WhenAll(servers.Select(server => server.UsageAsync(cancel)));
                await Task.Delay(period, cancel);
                foreach (var (server, earlier) in servers.Zip(before))
                {
                    var used = await server.UsageAsync(cancel) - earlier;
                    table.Add("Idle CPU", "% of a core", server.Name, 100 * used.CpuSeconds / period.TotalSeconds);
                    table.Add("Idle, time in the JIT compiler", "% of a core", server.Name, 100 * used.CompilingSeconds / period.TotalSeconds);
                }
            }
        }
        finally
        {
            await Task.WhenAll(servers.Select(server => server.DisposeAsync().AsTask()));
        }

        return Report(table, "Idle", $"Periods of {period.TotalSeconds:0} s, beginning one period after the start.", version => new AllInOne(version).Name);
    }

    public async Task<Section> RestartAsync(CancellationToken cancel)
    {
        var (table, keys) = (new VersionTable(), options.Quick ? 100_000 : 1_000_000);
        using (var workspace = new Workspace(versions[0].Repository, versions[0].Root, "restart"))
        {
            await using var etcd = new EtcdCluster(workspace) { Keys = new KeyRing(keys) };
            await Restart.MeasureAsync(etcd, table, cancel);
        }

        foreach (var version in versions)
        {
            await using var cluster = new QuorateCluster(version, "restart-") { GatewaySettings = GatewayProcess.SignIn, Keys = new KeyRing(keys) };
            await Restart.MeasureAsync(cluster, table, cancel);
        }

        var note = $"One restart of each kind, with {Numbers.Show(keys)} keys of {Restart.ValueBytes} bytes, until the last key is readable. "
            + "The SIGKILL immediately follows the last write.";
        var section = Report(table, "Restart", note, version => new QuorateCluster(version).Name);
        var ours = new QuorateCluster(versions[0]).Name;
        var withEtcd = Restart.TimeRows
            .Select(row => new Comparison(row, ours, "s", table.Of(row, "etcd"), table.Of(row, ours), LowerIsBetter: true, Target: null));
        return section with { Rows = [.. withEtcd, .. section.Rows] };
    }

    private Section Report(VersionTable table, string title, string note, Func<Workspace, string> name) =>
        table.ToSection(title, note, name(versions[0]), versions.Skip(1).Select(name).FirstOrDefault());
}
