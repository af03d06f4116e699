using Quorate.Server.Platform.Live;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>Notes once a second how far the log and its followers are.</summary>
public sealed class LagSampler(SyncMonitor sync, ChangeFeed feed, TimeProvider time) : BackgroundService
{
    /// <summary>Replaces the sample during a replay, because the topic also reports each region's quorum. Subscribers do not receive it.</summary>
    internal static readonly SyncSample Tick = new(default, 0, []);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time.OnSharedTicks());
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var (isReplaying, status) = (sync.IsReplaying, sync.Status());
            feed.Publish(isReplaying ? Tick : new SyncSample(
                status.At,
                status.LastSequence,
                [.. status.Followers.Select(
                    each => new FollowerSample(each.Id, each.Sequence, each.LagOperations, each.LagSeconds)
                {
                    IsAtLeast = each.IsAtLeast,
                })]));
        }
    }
}
