using System.Collections.Immutable;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>
/// Samples the totals of each view that has prefixes, because the overview's own samples cannot be narrowed by name. It keeps the last hour in memory.
/// </summary>
internal sealed class SavedViewHistory(SavedViewStore views, OverviewMonitor monitor, MonitoringFaults faults) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Without viewers, the overview is read every 10 seconds.</summary>
    private static readonly TimeSpan MaxSampleAge = TimeSpan.FromSeconds(30);

    private volatile Dictionary<ViewScope, ImmutableList<OverviewSample>> _samples = [];
    private long _version;

    /// <summary>Replaces the totals in the overview's samples with the view's. Where the view has none, the result is a gap.</summary>
    /// <param name="own">The view's samples, oldest first.</param>
    public static IEnumerable<OverviewSample> Narrow(IEnumerable<OverviewSample> all, IReadOnlyList<OverviewSample> own)
    {
        var next = 0;
        foreach (var sample in all)
        {
            while (next < own.Count && own[next].At <= sample.At)
            {
                next++;
            }

            var totals = next > 0 && sample.At - own[next - 1].At <= MaxSampleAge ? own[next - 1].Sources : [];
            yield return sample with
            {
                Sources =
                [
                    .. from source in sample.Sources
                       let narrow = totals.FirstOrDefault(each => each.System == source.System && each.Region == source.Region)
                       select source with { Waiting = narrow?.Waiting, Depth = narrow?.Depth, Lag = narrow?.Lag, Conflicts = null },
                ],
            };
        }
    }

    public IReadOnlyList<OverviewSample> Of(ViewScope view) => _samples.GetValueOrDefault(view, []);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        faults.RepeatAsync("saved views", Interval, Sample, stoppingToken);

    private void Sample()
    {
        var (version, reading) = monitor.Current;
        if (version != _version)
        {
            _version = version;
            _samples = views.All.Values.Where(view => view.HasPrefixes).ToDictionary(
                view => view,
                view => _samples.GetValueOrDefault(view, [])
                    .RemoveAll(each => each.At >= reading.At || reading.At - each.At > OverviewTrends.Longest + MaxSampleAge)
                    .Add(OverviewSample.Of(reading.Within(view, Of(view)).SnapshotFor(Rights.All), isContinuous: true)));
        }
    }
}
