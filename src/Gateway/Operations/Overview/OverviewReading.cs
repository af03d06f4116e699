using System.Collections.Concurrent;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>One evaluation of everything. Each view of it is computed once, for all callers with the same permissions and filter.</summary>
/// <param name="regions">The ids of all regions; one null if there are no regions.</param>
/// <param name="conflictLogs">The logs of the regions that this process serves.</param>
internal sealed partial class OverviewReading(
    DateTimeOffset at,
    IReadOnlyList<string?> regions,
    IReadOnlyList<FacetState> facets,
    IReadOnlyList<HealthProblem> problems,
    IReadOnlyList<ConflictLog> conflictLogs,
    bool hasData)
{
    private static readonly Memo<string, List<CountedProblem>> Counted = new();

    private readonly ConcurrentDictionary<string, Lazy<OverviewSnapshot>> _snapshots = new();
    private readonly ConcurrentDictionary<(string Rights, OverviewFilter Filter), Lazy<OverviewView>> _views = new();

    public DateTimeOffset At => at;

    /// <summary>The samples up to and including this reading, oldest first. Set before the reading is published.</summary>
    public IReadOnlyList<OverviewSample> History { get; set; } = [];

    /// <inheritdoc cref="OverviewSnapshot.Elections"/>
    public IReadOnlyList<LeaderChanges> Elections { get; init; } = [];

    /// <inheritdoc cref="RegionEvaluator.RestingProblems"/>
    public IReadOnlyList<IReadOnlyList<HealthProblem>> RestingProblems { get; init; } = [];

    /// <summary>The reading before the first evaluation, in which every region is unknown.</summary>
    public static OverviewReading Pending(IReadOnlyList<string?> regions, DateTimeOffset at)
    {
        var unknown = regions.Select(region => new UnknownScope(SystemView.Own, region, UnknownReasons.Connecting, "The gateway is starting.", null)).ToList();
        return new(at, regions, [.. SystemFacets.All.Select(facet => new FacetState(facet, [], unknown, [], []))], [], [], hasData: true);
    }

    public OverviewSnapshot SnapshotFor(Rights rights) =>
        _snapshots.GetOrAdd(FacetState.GrantsOf(rights), _ => new(() => Summarize(rights))).Value;

    public OverviewView ViewFor(Rights rights, OverviewFilter filter) =>
        _views.GetOrAdd((FacetState.GrantsOf(rights), filter),
            _ => new(() => OverviewComposer.Compose(SnapshotFor(rights), History, filter, rights))).Value;

    /// <summary>An unreachable region also hides the external systems that it monitors.</summary>
    private static UnknownScope? UnknownOf(FacetState facet, SourceSummary source) =>
        facet.Unknown.FirstOrDefault(scope => scope.System == source.System && scope.Region == source.Region)
        ?? facet.Unknown.Where(scope => scope is { System: SystemView.Own, Reason: UnknownReasons.Unreachable } && scope.Region == source.Region)
            .Select(scope => scope with { System = source.System }).FirstOrDefault();

    private OverviewSnapshot Summarize(Rights rights)
    {
        var none = new Dictionary<string, FacetTotals>();
        var external = facets[0].Systems.Where(system => system.Name != SystemView.Own).ToList();
        var sources = regions.Select(region => new SourceSummary(SystemView.Own, region, SystemView.Own, none))
            .Concat(external.Select(system => new SourceSummary(system.Name, system.Region, system.Kind, none)
            {
                WouldBeDormant = system.WouldBeDormant,
            }));
        var key = FacetState.GrantsOf(rights);
        var rows = facets.ToDictionary(
            facet => facet.Facet, facet => new RowTotals(facet.Facet, facet.Parts.Where(key, rights.Sees)));
        var firing = facets.ToDictionary(
            facet => facet.Facet, facet => facet.Problems.Where(each => rights.Sees(each)).ToLookup(each => each.Target.System));
        var isEmpty = !hasData && external.Count == 0 && facets.All(facet => facet.Unknown.Count == 0)
            && facets.All(facet => facet.Facet is not (SystemFacets.Locks or SystemFacets.Queues) || facet.Rows.Count == 0)
            && !rows[SystemFacets.Leaders].HasElections;
        return new OverviewSnapshot(
            at,
            isEmpty,
            [
                .. from source in sources
                   where source.IsVisibleTo(rights)
                   select source with
                   {
                       Facets = facets.ToDictionary(each => each.Facet, each => Total(
                           each, source, rows[each.Facet], firing[each.Facet][source.System], rights)),
                   },
            ],
            new DeferredList<CountedProblem>(() => Visible(problems).Concat(RestingProblems.SelectMany(Compacted))))
        {
            Elections = Elections,
            IsNew = !hasData && facets.All(facet => facet.Unknown.All(scope => scope.System != SystemView.Own))
                && !facets.Any(facet => facet.Facet == SystemFacets.Queues && facet.Parts.In(SystemView.Own).Count > 0),
        };

        IEnumerable<CountedProblem> Visible(IEnumerable<HealthProblem> all) =>
            all.Select(problem => new CountedProblem(problem)).Where(problem => problem.IsVisibleTo(rights));

        List<CountedProblem> Compacted(IReadOnlyList<HealthProblem> resting) =>
            resting.Count == 0 ? [] : Counted.Of(resting, key, () => CountedProblem.Compact(Visible(resting)));
    }

    private FacetTotals Total(FacetState facet, SourceSummary source, RowTotals rows,
        IEnumerable<HealthProblem> firing, Rights rights)
    {
        var totals = rows.Of(source, UnknownOf(facet, source));
        if (!source.IsWhollyVisibleTo(rights, facet.Facet) && !source.IsPartlyVisibleTo(rights, facet.Facet))
        {
            return FacetTotals.Hidden with { Elections = totals.Elections };
        }

        // Some problems concern no single row, such as a full quota.
        var own = firing.Where(problem => source.System != SystemView.Own || problem.Region is null || problem.Region == source.Region)
            .Where(problem => problem.Kind != ProblemKinds.ElectionVacant);
        totals = totals with { Severity = RowSeverities.Worst(own.Select(problem => problem.Severity).Append(totals.Severity)) };
        return (facet.Facet, source.System, totals.Unknown) is (SystemFacets.Conflicts, SystemView.Own, null)
            && conflictLogs.FirstOrDefault(each => each.Region == source.Region) is { } log
            ? totals with
            {
                Conflicts = log.Counts,
                Rows = FacetSummarizer.Worst(facet.Facet, totals.Rows.Concat(log.Resolved.Where(rights.Sees))),
            }
            : totals;
    }
}
