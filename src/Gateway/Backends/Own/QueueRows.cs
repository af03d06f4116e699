using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Primitives.Queues;

namespace Quorate.Gateway.Backends.Own;

/// <summary>Keeps the rows of the cluster's queues. A row is built again when its queue, rates or trend change.</summary>
internal sealed class QueueRows
{
    private readonly StateIndex<MessageQueue, SystemRow> _rows;
    private readonly QueueSampler _sampler;
    private readonly TrendSet _trends;

    public QueueRows(ClusterClient cluster, QueueSampler sampler, TrendSet trends)
    {
        _rows = new(cluster, ObjectTables.Queues, row => row.Name) { Changes = { FollowsCalendar = true } };
        _sampler = sampler;
        _trends = trends;
        sampler.RatesChanged += _rows.Changes.Add;
        trends.QueueChanged += _rows.Changes.Add;
    }

    /// <summary>Adds the age of the oldest message, which a kept row lacks because it changes all the time.</summary>
    public static SystemRow WithAge(SystemRow row, DateTimeOffset now) =>
        row is SystemQueue { Queue: { OldestEnqueuedAt: { } oldest } view } queue
            ? queue with { Queue = view with { OldestAgeMs = QueueViews.AgeMs(oldest, now) } }
            : row;

    /// <returns>In the order of the names. It is the same instance until a row changes.</returns>
    public IReadOnlyList<SystemRow> Read() => _rows.Read((queue, _) => RowOf(queue)).Values;

    private SystemQueue RowOf(MessageQueue queue)
    {
        var view = _sampler.View(queue, recent: false) with { OldestAgeMs = null };
        return new(view.Name, "queue", SystemStates.Ok, view.Ready, view.OldestEnqueuedAt)
        {
            System = SystemView.Own,
            Queue = view,
            Trend = _trends.Of(view.Name, null),
        };
    }
}
