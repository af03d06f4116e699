using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Queues;

/// <summary>Queues with their depths and rates; a snapshot has their recent depths as well.</summary>
internal sealed class QueueTopic(ClusterClient cluster, QueueSampler sampler, TrendSet trends)
    : KeyedTopic<MessageQueue, QueueView>(Topics.Queues, cluster)
{
    protected override string? KeyOf(StateEvent change) => (change as StateEvent.QueueChanged)?.Name;

    protected override IEnumerable<MessageQueue> All(ClusterState state, string prefix) => state.Queues.Range(prefix);

    protected override MessageQueue? Find(ClusterState state, string key) => state.Queues.Get(key);

    protected override QueueView ViewOf(MessageQueue item, ClusterState state) => View(item, recent: false);

    protected override QueueView FirstViewOf(MessageQueue item, ClusterState state) => View(item, recent: true);

    protected override object Payload(IReadOnlyList<QueueView> items, IReadOnlyList<string> gone, long? total, ClusterState state) => new QueuesPayload(items, gone, total ?? state.Queues.Count);

    /// <summary>What operators are told.</summary>
    public static Notice? Tell(StateEvent item) => item switch
    {
        StateEvent.QueueDeadLetters dead => new(
            "system.queue.dead",
            Notice.Warning,
            dead.Name,
            CodedMessage.Of("queue.first_dead_letter", ("queue", dead.Name), ("message", dead.Message), ("deliveries", dead.Deliveries)),
            dead.Consumer),
        StateEvent.QueuePurged purged => new(
            "system.queue.purged",
            Notice.Warning,
            purged.Name,
            CodedMessage.Of(
                "queue.purged", ("queue", purged.Name), ("count", purged.Count), ("state", QueueViews.Of(purged.State)), ("reason", purged.Reason))),
        _ => null,
    };

    private QueueView View(MessageQueue queue, bool recent) =>
        sampler.View(queue, recent) with { Trend = trends.Of(queue.Name, null) };
}
