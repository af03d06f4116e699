using System.Diagnostics;
using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>Counts the elections that sustained load causes in a cluster without faults. There must be none.</summary>
internal static class StabilityPart
{
    public const string Title = "Elections under load";

    private const int SnapshotKeys = 1_000_000;
    private const int BatchClients = 4;

    /// <summary>Writes per second between the bursts.</summary>
    private const int Pace = 500;

    private const string ShortValue = "a value of some length";

    private static readonly string[] Loads = ["writes", "flood", "snapshot"];
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(5);

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        var duration = TimeSpan.FromSeconds(options.StabilitySeconds);
        var rows = new List<IReadOnlyList<string>>();
        var total = 0L;
        foreach (var load in Loads)
        {
            foreach (var peer in PeersFor(load, workspace))
            {
                await using (peer)
                {
                    await peer.StartAsync(cancel);
                    var before = await peer.Gateway.TopologyAsync(cancel);
                    var work = await RunAsync(load, peer, duration, cancel);
                    var elections = (await peer.Gateway.TopologyAsync(cancel)).Term - before.Term;
                    Progress.Say($"  {load}, {peer.Name}: {elections} elections; {work}");
                    rows.Add([load, peer.Name, work, $"{elections}"]);
                    total += elections;
                }
            }
        }

        var table = new Table(["Load", "System", "Work", "Elections"], rows);
        return new Section(Title, [], [$"Each load ran for {duration.TotalSeconds:0} s on a new cluster."], table)
        {
            Failed = total > 0,
        };
    }

    private static GatewayPeer[] PeersFor(string load, Workspace workspace)
    {
        var prefix = $"stability-{load}-";
        return
        [
            new QuorateCluster(workspace, prefix) { Keys = Keys() },
            new AllInOne(workspace, prefix) { Keys = Keys() },
        ];

        KeyRing Keys() => load == "snapshot" ? new KeyRing(SnapshotKeys) : new KeyRing();
    }

    /// <returns>A description of the work that the cluster completed.</returns>
    private static async Task<string> RunAsync(string load, GatewayPeer peer, TimeSpan duration, CancellationToken cancel)
    {
        if (load == "flood")
        {
            var flood = new Flood(peer.Processes, peer.Gateway.Address);
            var stages = await flood.MeasureAsync(duration / Flood.Stages, cancel);
            var accepted = stages.Sum(stage => stage.Accepted) * duration.TotalSeconds / Flood.Stages;
            return $"{Numbers.Show(accepted)} writes of 1 MB";
        }

        var isSnapshot = load == "snapshot";
        var value = isSnapshot ? ShortValue : Workload.Value;
        var writes = Workload.Writes with { Written = value };
        var batches = Workload.Batches with { Written = value };
        await Memory.FillAsync(peer, batches, cancel);
        var filled = peer.Keys.Writes;
        var snapshots = new HashSet<long>();
        var running = Stopwatch.StartNew();
        while (running.Elapsed < duration)
        {
            if (isSnapshot)
            {
                // A burst makes a snapshot due. The quiet stretch after it keeps the followers' patience low.
                await UseAsync(batches, BatchClients, clients => EventLoop.Run(clients, Round, cancel));
                await UseAsync(writes, WriteLoad.Clients, clients => EventLoop.RunPaced(clients, Pace, Round, cancel));
            }
            else
            {
                await UseAsync(writes, WriteLoad.Clients, clients => EventLoop.Run(clients, Round, cancel));
            }

            snapshots.Add((await peer.Gateway.TopologyAsync(cancel)).Nodes[0].SnapshotIndex);
        }

        return $"{Numbers.Show(peer.Keys.Writes - filled)} writes, at least {snapshots.Count - 1} snapshots";

        async Task UseAsync<T>(Workload workload, int clients, Func<IReadOnlyList<LoadClient>, T> run) =>
            LoadClient.Use(await peer.ConnectAsync(workload, clients, cancel), run);
    }
}
