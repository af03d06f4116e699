using System.Collections.Concurrent;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Overview;

internal sealed partial class OverviewReading
{
    private readonly ConcurrentDictionary<ViewScope, Lazy<OverviewReading>> _narrowed = new();

    /// <summary>Returns the reading with only the rows that match a view's prefixes. It keeps all problems, so that critical ones remain visible.</summary>
    /// <param name="samples">The view's own samples.</param>
    public OverviewReading Within(ViewScope view, IReadOnlyList<OverviewSample> samples) =>
        view.HasPrefixes ? _narrowed.GetOrAdd(view, _ => new(() => Narrow(view, samples))).Value : this;

    private OverviewReading Narrow(ViewScope view, IReadOnlyList<OverviewSample> samples)
    {
        var narrowed = new OverviewReading(
            at,
            regions,
            [
                .. facets.Select(facet => facet with
                {
                    Rows = facet.Parts.Where((view, nameof(view.Matches)), view.Matches),
                    Problems = [.. facet.Problems.Where(view.Includes)],
                }),
            ],
            new DeferredList<HealthProblem>(() => problems.Concat(RestingProblems.SelectMany(resting => resting))),
            [.. conflictLogs.Select(log => log with { Resolved = [.. log.Resolved.Where(view.Matches)] })],
            hasData: true)
        {
            Elections = Elections,
        };
        var current = OverviewSample.Of(narrowed.SnapshotFor(Rights.All), isContinuous: true);
        narrowed.History = [.. SavedViewHistory.Narrow(History, [.. samples.Where(sample => sample.At < at), current])];
        return narrowed;
    }
}
