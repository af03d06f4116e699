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
        var changes = ObjectTables.ChangesOfConflicts(region.Cluster);
        using var timer = new PeriodicTimer(Interval, time.OnSharedTicks());
        while (await timer.WaitForNextTickAsync(cancel))
        {
            var changed = region.Cluster.Peek(state => Changed(state.Regions.Conflicts, changes.Take()));
            var equal = changed.FindAll(conflict => conflict is { Live: not null, Status: ConflictStatus.Open, Last: null }
                && WriterId.RegionOf(conflict.Versions.Latest.Region) == region.Id
                && AreEqual(conflict.Versions));
            try
            {
                foreach (var conflict in equal)
                {
                    await ResolveAsync(region.Cluster, conflict, cancel);
                }
            }
            catch (ClusterUnavailableException)
            {
                // The next tick tries again.
                equal.ForEach(conflict => changes.Add(conflict.Id));
            }
        }

        static List<Conflict> Changed(ConflictTable table, HashSet<string>? ids) =>
            [.. ids?.Select(table.Get).OfType<Conflict>() ?? table.All()];
    }
}
