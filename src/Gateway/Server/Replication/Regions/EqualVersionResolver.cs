using Quorate.Core.Codec;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Replication.Regions;

/// <summary>
/// Resolves open conflicts whose versions have the same JSON value. The state machine compares documents by their bytes, because regions on different
/// releases must detect the same conflicts. Only the region that wrote the latest version resolves, so that two resolutions cannot race.
/// </summary>
internal sealed class EqualVersionResolver(RegionSet regions, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly WriteOptions Because = new(Reason: "All versions have the same JSON value.");

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => regions.Options.AreOff
        ? Task.CompletedTask
        : Task.WhenAll(regions.Served.Select(region => WatchAsync(region, stoppingToken)));

    private static bool AreEqual(VersionSet set) => set.Latest.Value is { } latest
        && set.Versions.All(version => version.Value is { } value && JsonValues.Equal(value.Span, latest.Span));

    private static async Task ResolveAsync(ClusterClient cluster, Conflict conflict, CancellationToken cancel)
    {
        var resolve = new ConflictResolve(conflict.Id, ConflictChoice.Latest, Region: null, Value: null, conflict.Versions.Latest.Rev);
        await cluster.ExecuteAsync(resolve, Because, cancel);

        // A third version may have arrived just before the resolution.
        if (cluster.Peek(state => state.Regions.Conflicts.Get(conflict.Id)) is { Last: { } last } resolved
            && last.Settlement.Reason == Because.Reason
            && !AreEqual(resolved.Versions))
        {
            await cluster.ExecuteAsync(new ConflictUndo(conflict.Id, Force: false), new WriteOptions(Reason: "Another version has a different value."), cancel);
        }
    }

    private async Task WatchAsync(Region region, CancellationToken cancel)
    {
        HashSet<VersionSet> compared = [];
        using var timer = new PeriodicTimer(Interval, time.OnSharedTicks());
        while (await timer.WaitForNextTickAsync(cancel))
        {
            var open = region.Cluster.Peek(state => state.Regions.Conflicts.Open == 0
                ? []
                : state.Regions.Conflicts.All().Where(conflict => conflict is { Live: not null, Status: ConflictStatus.Open, Last: null }).ToList());
            try
            {
                foreach (var conflict in open.Where(each => !compared.Contains(each.Versions) && WriterId.RegionOf(each.Versions.Latest.Region) == region.Id))
                {
                    await (AreEqual(conflict.Versions) ? ResolveAsync(region.Cluster, conflict, cancel) : Task.CompletedTask);
                }

                compared = [.. open.Select(conflict => conflict.Versions)];
            }
            catch (ClusterUnavailableException)
            {
                // The next tick tries again.
            }
        }
    }
}
