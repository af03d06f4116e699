using System.Diagnostics.Metrics;
using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Queues;

/// <summary>The per-queue metrics. Tracked are the first <see cref="FirstByName"/> queues by name, the largest queues and the pinned queues.</summary>
internal sealed class QueueMeter(ClusterClient cluster, PinnedObjects pinned, TimeProvider time) : IObjectInstruments
{
    private const int FirstByName = 200;
    private const string Label = "queue";

    private readonly TopObjects _largest = new(Ranking(cluster), maxEvictions: TopObjects.Count, time);

    public IEnumerable<ObjectMetric> Metrics =>
    [
        Metric("quorate_queue_messages", "Messages in a queue by state: ready, delayed, inflight or dead.", [Label, "state"], queue =>
        [
            InState(queue, "ready", queue.Ready), InState(queue, "delayed", queue.Delayed),
            InState(queue, "inflight", queue.InFlight), InState(queue, "dead", queue.Dead),
        ]),
        Each("quorate_queue_waiting_consumers", "Consumers waiting for a message.", queue => queue.Waiting),
        Each("quorate_queue_oldest_age_seconds", "Age of the oldest message that is next for delivery.",
            queue => queue.OldestMs is { } at ? Math.Max(0, (time.GetUtcNow().ToUnixTimeMilliseconds() - at) / 1000.0) : 0),
        Each("quorate_queue_enqueued_total", "Messages enqueued.", queue => queue.Counters.Enqueued),
        Each("quorate_queue_delivered_total", "Deliveries, including redeliveries.", queue => queue.Counters.Delivered),
        Each("quorate_queue_acked_total", "Messages acknowledged.", queue => queue.Counters.Acked),
        Each("quorate_queue_redelivered_total", "Deliveries of a message after its first.", queue => queue.Counters.Redelivered),
        Each("quorate_queue_dead_lettered_total", "Times that a message became a dead letter.", queue => queue.Counters.DeadLettered),
        Each("quorate_queue_purged_total", "Messages purged.", queue => queue.Counters.Purged),
        Each("quorate_queue_dropped_total", "Messages dropped from a full queue by dropOldest.", queue => queue.Counters.Dropped),
    ];

    public void Register(GatedMeter meter)
    {
        foreach (var metric in Metrics)
        {
            metric.Register(meter);
        }

        meter.CreateObservableGauge(
            "quorate_queues_untracked",
            () => Math.Max(0, cluster.Peek(state => state.Queues.Count) - Tracked().Count),
            description: "Queues that have no series in /metrics and no history. Alert rules still cover them.");
    }

    private static Func<IEnumerable<string>> Ranking(ClusterClient cluster)
    {
        var sizes = new StateIndex<MessageQueue, Size>(cluster, ObjectTables.Queues, size => size.Name);
        var top = new Derived<SortedByName<Size>, List<string>>(
            all => [.. all.Values.OrderByDescending(size => size.Messages).Take(TopObjects.Count)
                .Select(size => size.Name)]);
        return () => top.Of(sizes.Read((queue, _) => SizeOf(queue)));
    }

    private static Size? SizeOf(MessageQueue queue)
    {
        var messages = queue.Length + queue.InFlight + queue.Dead;
        return messages == 0 ? null : new(queue.Name, messages);
    }

    private static IEnumerable<Reading> All(ClusterClient cluster) =>
        ObjectMetric.Scan(cluster, (state, after) => state.Queues.Range("", after).Select(Reading.Of), queue => queue.Name);

    private static Measurement<double> InState(Reading queue, string state, long count) => new(count, new(Label, queue.Name), new("state", state));

    private ObjectMetric Each(string name, string description, Func<Reading, double> value) =>
        Metric(name, description, [Label], queue => [new Measurement<double>(value(queue), new KeyValuePair<string, object?>(Label, queue.Name))]);

    private ObjectMetric Metric(string name, string description, string[] labels, Func<Reading, IEnumerable<Measurement<double>>> measure) =>
        new(name, description, labels, () => Tracked().SelectMany(measure), selector => Select(selector).SelectMany(measure))
        {
            CreatedAtMs = series => cluster.Peek(state => state.Queues.Get(series.Labels[Label])?.CreatedAt.UnixMs),
        };

    private List<Reading> Tracked()
    {
        var others = _largest.Current().Concat(pinned[Label]);
        return cluster.Peek(state => state.Queues.Range("").Take(FirstByName)
            .UnionBy(others.Select(state.Queues.Get).OfType<MessageQueue>(), queue => queue.Name).Select(Reading.Of).ToList());
    }

    private IEnumerable<Reading> Select(SeriesSelector selector) => selector.Labels.TryGetValue(Label, out var name)
        ? cluster.Peek<Reading[]>(state => state.Queues.Get(name) is { } queue ? [Reading.Of(queue)] : [])
        : All(cluster);

    private sealed record Size(string Name, long Messages);

    private sealed record Reading(string Name, long Ready, long Delayed, long InFlight, long Dead, long Waiting, long? OldestMs, QueueCounters Counters)
    {
        public static Reading Of(MessageQueue queue) =>
            new(queue.Name, queue.Ready, queue.Delayed, queue.InFlight, queue.Dead, queue.Waiting, queue.OldestEnqueuedAt?.UnixMs, queue.Counters);
    }
}
