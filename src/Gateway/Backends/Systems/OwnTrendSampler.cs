using Quorate.Core.StateMachine.Queues;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Own;

namespace Quorate.Gateway.Systems;

/// <summary>Records the trends of a region's own queues, read replicas and links, also without a viewer.</summary>
internal sealed class OwnTrendSampler(ClusterClient cluster, OwnCluster own, TrendSet trends, TimeProvider time)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2), time.OnSharedTicks());
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (own.Unknown is not null)
            {
                trends.Interrupt();
                continue;
            }

            // Writes wait while the state is read, so the readings are judged afterwards.
            var queues = cluster.Peek(state => state.Queues.Range("").Select(ReadingOf).ToList());
            var now = time.GetUtcNow();
            foreach (var (name, reading) in queues)
            {
                trends.Add(name, null, now, reading);
            }

            foreach (var reader in own.Rows(SystemFacets.Lag).Cast<SystemLag>())
            {
                trends.Add(reader.Name, reader.Reads, now, SystemTrends.ReadingOf(reader, appended: null));
            }

            trends.EndRound(now, isComplete: true);
        }
    }

    private static (string Name, TrendReading Reading) ReadingOf(MessageQueue queue)
    {
        var reading = new TrendReading(queue.Ready, queue.Counters.Enqueued, queue.Counters.Acked);
        return (queue.Name, reading with { Generation = queue.CreatedAt.GetHashCode() });
    }
}
