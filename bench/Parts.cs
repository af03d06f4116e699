using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>The parts of the comparison: what is measured on whom, against which target.</summary>
internal sealed class Parts(Lineup lineup, BenchOptions options)
{
    private const int PacedWrites = 2000;
    private const int PacedConnections = 64;
    private const int IdleSeconds = 22;

    public static Section Limits(PhysicalLimits limits) => new("Physical limits", [], [], new Table(
        ["What", "Figure"],
        [
            ["512 bytes written and fdatasync, one file", $"{Numbers.Show(limits.SyncsPerSecond)}/s ({Numbers.Show(1000 / limits.SyncsPerSecond)} ms each)"],
            ["the same in three files at once, together", $"{Numbers.Show(limits.SyncsPerSecondOfThree)}/s"],
            ["64 bytes over loopback TCP and back, median", $"{Numbers.Show(limits.RoundTripMicroseconds)} µs"],
        ]));

    /// <summary>Writes at a fixed arrival rate, below the capacity of every system.</summary>
    public async Task<Section> LatencyAsync(CancellationToken cancel)
    {
        var latencies = lineup.All.ToDictionary(peer => peer, _ => new List<double>());
        var duration = TimeSpan.FromSeconds(options.Seconds);
        foreach (var peer in Turns.Of(lineup.All, options.Rounds))
        {
            var connected = await peer.ConnectAsync(Workload.Writes, PacedConnections, cancel);
            latencies[peer].AddRange(LoadClient.Use(connected, clients => EventLoop.RunPaced(clients, PacedWrites, duration, cancel)));
        }

        return new Section(
            "Latency at a fixed arrival rate",
            [],
            [$"{Numbers.Show(PacedWrites)} writes per second. Latency counts from the time at which a request was due."],
            new Table(["System", "Writes", "p50, ms", "p99, ms", "p99.9, ms"], [.. latencies.Select(pair => Row(pair.Key.Name, Figures.Median(pair.Value)))]));

        static string[] Row(string name, Figures ms) =>
            [name, Numbers.Show(ms.Values.Count), Numbers.Show(ms.Typical), Numbers.Show(ms.Percentile(0.99)), Numbers.Show(ms.Percentile(0.999))];
    }

    /// <summary>Reads each system at the end of a round of writes, because a system that waits for its turn may already have released memory.</summary>
    public async Task<Section> MemoryUseAsync(CancellationToken cancel)
    {
        var (etcd, cluster) = (lineup.Etcd, lineup.Clusters[0]);
        var busy = new Dictionary<IPeer, IReadOnlyList<ProcessMemory>>();
        foreach (var peer in lineup.All)
        {
            var connected = await peer.ConnectAsync(Workload.Writes, PacedConnections, cancel);
            LoadClient.Use(connected, clients => EventLoop.Run(clients, TimeSpan.FromSeconds(options.Seconds), cancel));
            busy[peer] = Memory.Look(peer);
        }

        await Task.Delay(TimeSpan.FromSeconds(IdleSeconds), cancel);
        var idle = lineup.All.ToDictionary(peer => peer, Memory.Look);
        var what = $"Memory of a node at {Numbers.Show(cluster.Keys.Count)} keys";
        return new Section(
            "Memory",
            [
                new Comparison(what, cluster.Name, "MB", PerNode(busy[etcd]), PerNode(busy[cluster]), true, Targets.Memory),
                new Comparison($"{what}, idle", cluster.Name, "MB", PerNode(idle[etcd]), PerNode(idle[cluster]), true, Targets.Memory),
            ],
            [
                $"Resident memory at the end of {options.Seconds} s of further writes, and after at least {IdleSeconds} s without requests. "
                    + "It includes etcd's mapped database file. Anonymous memory excludes mapped files.",
            ],
            new Table(
                ["System", "Process", "Resident, MB", "Of it anonymous, MB", "Idle: resident, MB", "Idle: anonymous, MB"],
                [.. lineup.All.SelectMany(peer => busy[peer].Zip(idle[peer], (loaded, rested) => Row(peer, loaded, rested)))]));

        static string[] Row(IPeer peer, ProcessMemory busy, ProcessMemory idle) =>
        [
            peer.Name, busy.Name, Numbers.Show(busy.ResidentMb), Numbers.Show(busy.AnonymousMb), Numbers.Show(idle.ResidentMb), Numbers.Show(idle.AnonymousMb),
        ];

        static Figures PerNode(IEnumerable<ProcessMemory> processes) =>
            Figures.Mean(processes.Where(process => process.HoldsData).Select(process => process.ResidentMb));
    }

    /// <summary>On a cluster of its own: a million keys would weigh on what the others measure.</summary>
    public static async Task<Section> SnapshotAsync(QuorateCluster own, BenchOptions options, CancellationToken cancel)
    {
        var keys = options.Quick ? 100_000 : 1_000_000;
        Progress.Say($"  {Numbers.Show(keys)} keys");
        var figures = await SnapshotStall.MeasureAsync(own, keys, options.Rounds, TimeSpan.FromSeconds(2 * options.Seconds), cancel);
        var ratio = figures.During.Percentile(0.99) / figures.Before.Percentile(0.99);
        Progress.Say($"    p99 {Numbers.Show(figures.Before.Percentile(0.99))} ms before, {Numbers.Show(figures.During.Percentile(0.99))} ms during");
        return new Section(
            "Writes while a snapshot is taken",
            [],
            [
                $"{Numbers.Show(figures.Keys)} keys, all three nodes on this machine and taking their snapshot at the same moment, 500 writes per second through the nodes' own protocol.",
                $"The 99th percentile becomes {Numbers.Show(ratio)} times what it was; at most {Targets.SnapshotStall} times is the target: **{(ratio <= Targets.SnapshotStall ? "met" : "missed")}**.",
            ],
            new Table(
                ["", "Writes", "p50, ms", "p99, ms", "Longest, ms"],
                [Row("no snapshot", figures.Before), Row($"during one ({Numbers.ShowWithRange(figures.Seconds)} s each)", figures.During)]));

        static string[] Row(string name, Figures latencies) =>
        [
            name, Numbers.Show(latencies.Values.Count), Numbers.Show(latencies.Percentile(0.5)), Numbers.Show(latencies.Percentile(0.99)), Numbers.Show(latencies.Most),
        ];
    }

    /// <summary>On clusters of their own, one after the other: the other one is at rest meanwhile.</summary>
    public static async Task<Section> FloodAsync(AllInOne allInOne, QuorateCluster cluster, BenchOptions options, CancellationToken cancel)
    {
        var rows = new List<IReadOnlyList<string>>();
        foreach (var (peer, http) in ((IPeer, Uri)[])[(allInOne, allInOne.Gateway.Address), (cluster, cluster.Gateway.Address)])
        {
            foreach (var stage in await new Flood(peer.Processes, http).MeasureAsync(TimeSpan.FromSeconds(2 * options.Seconds), cancel))
            {
                Progress.Say($"  {peer.Name}, {stage.Name}: {Numbers.Show(stage.Accepted)} accepted/s, {Numbers.Show(stage.Refused)} refused/s, at most {Numbers.Show(stage.PeakMb)} MB");
                rows.Add(
                [
                    peer.Name, stage.Name, Numbers.Show(stage.Clients), Numbers.Show(stage.Accepted), Numbers.Show(stage.Refused), stage.Other,
                    Numbers.Show(stage.FirstHalfMb), Numbers.Show(stage.PeakMb),
                ]);
            }
        }

        return new Section(
            "Memory under a flood",
            [],
            [$"Values of 1 MB that overwrite four keys, {2 * options.Seconds} s per stage, from clients on this machine that never wait. Memory is resident, of all processes of the system together."],
            new Table(["System", "Stage", "Clients", "Accepted/s", "429/s", "Other outcomes", "Most in the first half, MB", "Most, MB"], rows));
    }
}
