using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>Writes, reads, batches and locks at saturation, beside etcd and an earlier version.</summary>
internal sealed class ThroughputPart(Lineup lineup, BenchOptions options)
{
    private const int Many = 64;

    /// <summary>Writes are the first load on a new process. Its rate keeps rising for a minute, too slowly to show from one round to the next.</summary>
    private const int FirstWarmUpRounds = 30;

    private static readonly string[] Columns =
        ["Connections", "System", "Per second", "CPU, µs each", "Allocated, bytes each", "p50, ms", "p99, ms", "p99.9, ms", "Cold, per second", "Warm-up, s"];

    public Task<Section> WritesAsync(CancellationToken cancel) => KeysAsync(Workload.Writes, Targets.Writes, [Many, 1], cancel);

    public async Task<Section> ReadsAsync(CancellationToken cancel)
    {
        await lineup.Etcd.ReleaseBuffersAsync(cancel);
        return WithEtcdNote(await KeysAsync(Workload.Reads, Targets.Reads, [Many], cancel));
    }

    public Task<Section> BatchesAsync(CancellationToken cancel) => KeysAsync(Workload.Batches, Targets.Batches, [Many], cancel);

    public async Task<Section> LocksAsync(CancellationToken cancel)
    {
        await lineup.Etcd.ReleaseBuffersAsync(cancel);
        return WithEtcdNote(await MeasureLocksAsync(cancel));
    }

    private static Section WithEtcdNote(Section section) => Machine.EtcdVersion() is var version && version.StartsWith("etcd 3.4.", StringComparison.Ordinal)
        ? section with { Notes = [$"{version} copies its read buffers for each read and each conditional transaction. etcd 3.5 lets reads share one copy."] }
        : section;

    private Task<Section> MeasureLocksAsync(CancellationToken cancel) => MeasureAsync(
        "Lock acquire and release", "pairs/s", Targets.Locks, [Many],
        [
            PrimitiveParts.EtcdLocks(lineup.Etcd),
            .. lineup.Gateways.Select(peer => PrimitiveParts.QuorateLocks(peer.Name, peer.Gateway) with { Peer = peer }),
            new Contender(EmbeddedClient.Name, new EmbeddedClient(lineup.Clusters[0]).RunLocksAsync, (_, _) => Task.FromResult<string?>(null)),
        ],
        cancel);

    private Task<Section> KeysAsync(Workload workload, double target, int[] connections, CancellationToken cancel) =>
        MeasureAsync(workload.Name, workload.Unit, target, connections, [.. lineup.All.Select(peer => Contender.OfKeys(peer, workload))], cancel);

    /// <param name="target">The multiple of etcd's rate at <see cref="Many"/> connections.</param>
    private async Task<Section> MeasureAsync(string title, string unit, double target, int[] counts, Contender[] contenders, CancellationToken cancel)
    {
        var (rows, details) = (new List<Comparison>(), new List<IReadOnlyList<string>>());
        var cycles = new Cycles(contenders, options.Rounds, options.Seconds, title == Workload.Writes.Name && !options.Quick ? FirstWarmUpRounds : 0);
        foreach (var connections in counts)
        {
            var results = await cycles.MeasureAsync(connections, cancel);
            details.AddRange(results.Select(result => Details(connections, result.Key, result.Value)));
            var what = $"{title}, {connections} connection{(connections == 1 ? "" : "s")}";
            foreach (var (current, earlier) in lineup.Forms)
            {
                var ours = results[current.Name];
                var rate = connections == Many ? target : Targets.SingleConnectionWrites;
                rows.Add(new(what, current.Name, unit, results[lineup.Etcd.Name].PerSecond, ours.PerSecond, LowerIsBetter: false, rate));
                if (earlier is not null && connections == Many)
                {
                    var before = results[earlier.Name];
                    rows.Add(Comparison.WithEarlier($"{what}, CPU", current.Name, "µs", before.CpuMicroseconds, ours.CpuMicroseconds));
                    rows.Add(Comparison.WithEarlier($"{what}, p99", current.Name, "ms", before.LatencyMs(0.99), ours.LatencyMs(0.99)));
                }
            }
        }

        details.ForEach(row => Progress.Say($"    {string.Join(" | ", row)}"));
        return new Section(title, rows, [], new Table(Columns, details));
    }

    private static string[] Details(int connections, string name, CycleFigures figures) =>
    [
        Numbers.Show(connections), name, Numbers.ShowWithRange(figures.PerSecond),
        Numbers.Show(figures.CpuMicroseconds.Typical), Numbers.Show(figures.AllocatedBytes.Typical),
        Numbers.Show(figures.MedianMs.Typical), Numbers.Show(figures.LatencyMs(0.99).Typical), Numbers.Show(figures.LatencyMs(0.999).Typical),
        connections == Many ? Numbers.Show(figures.WarmUp.ColdPerSecond) : "",
        connections == Many ? $"{figures.WarmUp.Seconds}{(figures.WarmUp.IsSteady ? "" : ", not steady")}" : "",
    ];
}
