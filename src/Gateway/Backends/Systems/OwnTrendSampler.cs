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

            var now = cluster.Peek(AddQueues);
            foreach (var reader in own.Rows(SystemFacets.Lag).Cast<SystemLag>())
            {
                trends.Add(reader.Name, reader.Reads, now, SystemTrends.ReadingOf(reader, appended: null));
            }

            trends.EndRound(now, isComplete: true);
        }
    }

    private DateTimeOffset AddQueues(ClusterState state)
    {
        var now = time.GetUtcNow();
        foreach (var queue in state.Queues.Range(""))
        {
            var counters = queue.Counters;
            var reading = new TrendReading(queue.Ready, counters.Enqueued, counters.Acked);
            trends.Add(queue.Name, null, now, reading with { Generation = queue.CreatedAt.GetHashCode() });
        }

        return now;
    }
}
