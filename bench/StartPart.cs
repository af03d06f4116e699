using System.Diagnostics;
using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>The cost of starting, idling and restarting, for each version.</summary>
internal sealed class StartPart(IReadOnlyList<Workspace> versions, BenchOptions options)
{
    private const int RestartValueBytes = 100;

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
                var before = servers.ToDictionary(server => server, server => Usage.CpuSecondsOf(server.Processes));
                await Task.Delay(period, cancel);
                foreach (var server in servers)
                {
                    table.Add("Idle CPU", "% of a core", server.Name, 100 * (Usage.CpuSecondsOf(server.Processes) - before[server]) / period.TotalSeconds);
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
        foreach (var version in versions)
        {
            await using var cluster = new QuorateCluster(version, "restart-") { GatewaySettings = GatewayProcess.SignIn, Keys = new KeyRing(keys) };
            await cluster.StartAsync(cancel);
            await Memory.FillAsync(cluster, Workload.Batches with { Written = Workload.Value[..RestartValueBytes] }, cancel);
            for (var round = 0; round < options.Rounds; round++)
            {
                await cluster.DisposeAsync();
                var began = Stopwatch.GetTimestamp();
                await cluster.StartAsync(cancel);
                var (key, expected) = cluster.Keys.Latest;
                if (await cluster.VersionAsync(key, cancel) != expected)
                {
                    throw new BenchException($"{key} is missing after a restart");
                }

                var memory = Memory.Look(cluster).ToLookup(process => process.HoldsData, process => process.ResidentMb);
                var cpu = cluster.Processes.ToLookup(process => process.HoldsData, process => Usage.CpuSecondsOf([process]));
                table.Add("Restart, time until the last key is readable", "s", cluster.Name, Stopwatch.GetElapsedTime(began).TotalSeconds);
                table.Add("Restart, CPU of a node", "s", cluster.Name, cpu[true].Average());
                table.Add("Restart, CPU of the gateway", "s", cluster.Name, cpu[false].Single());
                table.Add("Restart, memory of a node", "MB", cluster.Name, memory[true].Average());
                table.Add("Restart, memory of the gateway", "MB", cluster.Name, memory[false].Single());
            }
        }

        var note = $"All processes are killed and restarted with {Numbers.Show(keys)} keys of {RestartValueBytes} bytes.";
        return Report(table, "Restart", note, version => new QuorateCluster(version).Name);
    }

    private Section Report(VersionTable table, string title, string note, Func<Workspace, string> name) =>
        table.ToSection(title, note, name(versions[0]), versions.Skip(1).Select(name).FirstOrDefault());
}
