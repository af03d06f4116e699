using System.Diagnostics.Metrics;
using Quorate.Core.StateMachine.Locks;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Locks;

/// <summary>
/// The per-lock metrics. Lock names are often unique, and each name adds series. So <c>/metrics</c> has only the pinned locks, and the archive also has a
/// bounded number of contended or long-held locks.
/// </summary>
internal sealed class LockMeter(ClusterClient cluster, PinnedObjects pinned, TimeProvider time) : IObjectInstruments
{
    private const string Label = "lock";
    private const double LongHoldSeconds = 5;

    private readonly TopObjects _busiest = new(Ranking(cluster, time), maxEvictions: 1, time);

    public IEnumerable<ObjectMetric> Metrics =>
    [
        Metric("quorate_lock_waiting_requests", "Requests waiting for a lock.", item => item.Waits.Count),
        Metric("quorate_lock_wait_seconds", "Waiting time of the oldest request for a lock.",
            item => item.Waits.Count == 0 ? 0 : SecondsSince(item.Waits.Min(wait => wait.Since.UnixMs), time)),
        Metric("quorate_lock_held_seconds", "Time for which the oldest holder has held a lock; 0 if the lock is free.", item => HeldSeconds(item, time)),
    ];

    public void Register(GatedMeter meter)
    {
        foreach (var metric in Metrics)
        {
            metric.Register(meter);
        }
    }

    /// <summary>The order does not depend on the present time, so it lasts until a lock changes.</summary>
    private static Func<IEnumerable<string>> Ranking(ClusterClient cluster, TimeProvider time)
    {
        var locks = new StateIndex<LockState, LockState>(cluster, ObjectTables.Locks, item => item.Name);
        var top = new Derived<SortedByName<LockState>, List<LockState>>(all =>
        [
            .. all.Values.OrderByDescending(item => item.Waits.Count)
                .ThenBy(item => item.Holds.Min(hold => (long?)hold.AcquiredAt.UnixMs) ?? long.MaxValue)
                    .Take(TopObjects.Count),
        ]);
        return () => top.Of(locks.Read((item, _) => item))
            .Where(item => item.Waits.Count > 0 || HeldSeconds(item, time) >= LongHoldSeconds).Select(item => item.Name);
    }

    private static IEnumerable<LockState> All(ClusterClient cluster) =>
        ObjectMetric.Scan(cluster, (state, after) => state.Locks.Range("", after), item => item.Name);

    private static double HeldSeconds(LockState item, TimeProvider time) =>
        item.Holds.Count == 0 ? 0 : SecondsSince(item.Holds.Min(hold => hold.AcquiredAt.UnixMs), time);

    private static double SecondsSince(long unixMs, TimeProvider time) => Math.Max(1, time.GetUtcNow().ToUnixTimeMilliseconds() - unixMs) / 1000.0;

    private ObjectMetric Metric(string name, string description, Func<LockState, double> value)
    {
        return new(
            name,
            description,
            [Label],
            () => Named(_busiest.Current().Union(pinned[Label])).Select(Measure),
            selector => (selector.Labels.TryGetValue(Label, out var only) ? Named([only]) : All(cluster)).Select(Measure))
        {
            Exported = () => Named(pinned[Label]).Select(Measure),
        };

        Measurement<double> Measure(LockState item) => new(value(item), new KeyValuePair<string, object?>(Label, item.Name));
    }

    /// <summary>A free lock is not stored. It has the value 0, so that a rule can detect that a lock has no holder.</summary>
    private List<LockState> Named(IEnumerable<string> names) =>
        cluster.Peek(state => names.Select(name => state.Locks.Get(name) ?? LockState.Free(name)).ToList());
}
