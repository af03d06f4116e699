using Quorate.Core.StateMachine.Queues;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Queues;

/// <summary>Looks at every queue once a second: what rates, depths and the last five minutes come from.</summary>
public sealed class QueueSampler(ClusterClient cluster, TimeProvider time) : BackgroundService
{
    private const int Recent = 60;

    private readonly QueueTracks _tracks = new();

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
            var (now, upTo, looks) = cluster.Peek(state => (time.GetUtcNow(), state.Time, state.Queues.Range("").Select(QueueLook.At).ToList()));
            _tracks.Add(now, upTo, looks);
        }
    }
}
