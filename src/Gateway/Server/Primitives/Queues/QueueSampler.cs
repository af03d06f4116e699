using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Queues;

/// <summary>Samples the queues that have changed, once a second. Rates, depths and the last five minutes come from it.</summary>
public sealed class QueueSampler(ClusterClient cluster, TimeProvider time) : BackgroundService
{
    private const int Recent = 60;

    private readonly QueueTracks _tracks = new();
    private readonly StateChanges _changes = new(cluster, ObjectTables.Queues.ChangedBy);

    /// <summary>Gives the name of a queue whose rates can have changed. A handler must be quick.</summary>
    internal event Action<string>? RatesChanged;

    /// <summary>A queue as it is now, with its rates. Called while the queue does not change.</summary>
    internal QueueView View(MessageQueue queue, bool recent) =>
        QueueViews.Of(queue, time.GetUtcNow(), _tracks.Rates(queue.Name), recent ? RecentDepths(queue.Name) : null, cluster.Calendar);

    /// <summary>Ready messages in the last minute, second by second.</summary>
    internal IReadOnlyList<long> RecentDepths(string name) => _tracks.Samples(name, Recent).ConvertAll(sample => sample.ReadyByPriority.Sum());

    internal IReadOnlyList<QueueSample> History(string name) => _tracks.Samples(name, QueueTracks.Kept);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var _ in time.EachSecondAsync(stoppingToken).WhileCurrent(cluster, stoppingToken))
        {
            // The clock is read with the counters, however long the state had to be waited for.
            var (now, upTo, changes) = cluster.Peek(state => (time.GetUtcNow(), state.Time, _changes.Take(state, ObjectTables.Queues, QueueLook.At)));
            foreach (var name in _tracks.Add(now, upTo, changes.Present, changes.Gone))
            {
                RatesChanged?.Invoke(name);
            }
        }
    }
}
