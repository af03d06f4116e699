using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Peers.RaftLibrary;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>Writes through consensus alone, without HTTP and gateway, beside the Raft library that there is for .NET.</summary>
internal static class RaftPart
{
    public const string Title = "Consensus beside a Raft library";

    private static readonly int[] Callers = [1, 64];

    /// <param name="limits">Null: not measured.</param>
    public static async Task<Section> MeasureAsync(Workspace workspace, PhysicalLimits? limits, BenchOptions options, CancellationToken cancel)
    {
        await using var library = new LibraryCluster(workspace, synced: true);
        await using var unsynced = new LibraryCluster(workspace, synced: false);
        await using var quorate = new QuorateCluster(workspace, "raft-");
        await library.StartAsync(cancel);
        await unsynced.StartAsync(cancel);
        await quorate.StartAsync(cancel);

        var rows = new List<Comparison>();
        var details = new List<IReadOnlyList<string>>();
        var cycles = new Cycles(
            [
                Counted(library.Name, library.RunWritesAsync, library.WritesAsync),
                Counted(unsynced.Name, unsynced.RunWritesAsync, unsynced.WritesAsync),
                Counted(EmbeddedClient.Name, new EmbeddedClient(quorate).RunWritesAsync, cancel => quorate.VersionAsync(Workload.Key, cancel)),
            ],
            options.Rounds, options.Seconds);
        foreach (var callers in Callers)
        {
            var results = await cycles.MeasureAsync(callers, cancel);
            foreach (var (name, figures) in results)
            {
                Progress.Say($"    {name}, {callers} callers: {Numbers.Show(figures.PerSecond.Typical)} writes/s{(figures.PerSecond.Invalid is { } invalid ? $", invalid: {invalid}" : "")}");
                details.Add([Numbers.Show(callers), name, Numbers.ShowWithRange(figures.PerSecond), Numbers.ShowWithRange(figures.MedianMs), Numbers.ShowWithRange(figures.P95Ms)]);
            }

            var (peer, ours) = (results[library.Name], results[EmbeddedClient.Name]);
            var what = $"Consensus alone, {Numbers.Show(callers)} caller{(callers == 1 ? "" : "s")}";
            rows.Add(Row(what, "writes/s", peer.PerSecond, ours.PerSecond, false, EmbeddedClient.Name));
            rows.Add(Row($"{what}, median", "ms", peer.MedianMs, ours.MedianMs, true, EmbeddedClient.Name));
        }

        var killed = await Failover.MeasureAsync([library, quorate], options.Failovers, LeaderFailure.Killed, cancel);
        var failovers = killed.ToDictionary(failover => failover.Peer, failover => failover.Times);
        rows.Add(Row("Consensus alone, SIGKILL to next acknowledged write", "ms", failovers[library], failovers[quorate], true, quorate.Name));
        foreach (var (cluster, figures) in failovers)
        {
            details.Add(["failover", cluster.Name, "", Numbers.ShowWithRange(figures), Numbers.Show(figures.Percentile(0.95))]);
        }

        return new Section(
            Title,
            rows,
            [
                "Writes of 256 bytes by callers in this process, one at a time each. The library's nodes keep one value and answer over TCP, a connection per caller, straight at the leader. Quorate's callers share a `ClusterClient`, which also applies the whole log to a state of its own. Each round's writes are counted again by the cluster.",
                "Of the library there are two: one whose followers answer once their disks have the entries, as Quorate's do and Raft asks, and one as it comes, which waits for the leader's disk alone. The rows compare with the first.",
                "Failover: writes go to the two nodes that remain, and through the gateway for Quorate. Election timeouts are the defaults: 150 to 300 ms for the library, 250 to 500 ms for Quorate, whose nodes also stand for election when the leader's connection breaks.",
                .. limits is null ? [] : (string[])[$"The physical limit for one write at a time, one sync and two loopback round trips, is {Numbers.Show(limits.LeastWriteMs)} ms or {Numbers.Show(1000 / limits.LeastWriteMs)} writes/s."],
            ],
            new Table(["Callers", "System", "Writes/s", "Median, ms", "95th percentile, ms"], details));

        Comparison Row(string what, string unit, Figures peer, Figures ours, bool lower, string form) =>
            new(what, form, unit, peer, ours, lower, Target: null) { Peer = library.Name };
    }

    /// <summary>What callers were told is compared with what the cluster has counted, which may be more: a write that a leader lost hold of is sent again.</summary>
    private static Contender Counted(string name, Func<int, TimeSpan, CancellationToken, Task<LoadResult>> runAsync, Func<CancellationToken, Task<long>> countAsync)
    {
        long before = 0;
        return new Contender(
            name,
            async (callers, duration, cancel) =>
            {
                before = await countAsync(cancel);
                return await runAsync(callers, duration, cancel);
            },
            async (done, cancel) => await countAsync(cancel) - before is var counted && counted >= done ? null : $"{done} writes were acknowledged, but the cluster counts {counted}");
    }
}
