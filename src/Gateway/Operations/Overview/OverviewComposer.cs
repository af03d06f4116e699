using Quorate.Gateway.Backends.Own;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>Selects sources. A null member selects all.</summary>
internal sealed record OverviewFilter(string? Region, string? System, ViewScope? View = null)
{
    /// <summary>What has no region concerns every region.</summary>
    public bool Includes(string system, string? region) =>
        (System is null || System == system) && (Region is null || region is null || Region == region) && View?.Includes(system, region) != false;

    public bool Includes(HealthProblem problem) =>
        Includes(problem.Target.System, problem.Region) && View?.Includes(problem) != false;
}

/// <summary>Builds the overview from a snapshot and the samples before it. The present and the past both use this pure function.</summary>
internal static class OverviewComposer
{
    public const int ListedProblems = 10;

    /// <param name="snapshot">Contains only what the caller may read.</param>
    public static OverviewView Compose(OverviewSnapshot snapshot, IEnumerable<OverviewSample> history, OverviewFilter filter, Rights rights)
    {
        var sources = snapshot.Sources.Where(source => filter.Includes(source.System, source.Region))
            .Select(source => source.WithCausesFor(rights)).ToList();
        var trends = new OverviewTrends(
            history,
            snapshot.At,
            (system, region) => filter.Includes(system, region)
                && (system == SystemView.Own ? rights.Reads(AccessAreas.Cluster, null) : rights.ReadsAllOf(system)));
        var leadership = sources.ConvertAll(source => trends.Leadership(source.System, source.Region));
        var elected = sources.ConvertAll(ElectionsOf);
        var changes = elected.Zip(leadership, (logged, sampled) => logged ?? sampled.Changes).Sum();
        var selected = snapshot.Problems.ToLookup(each => filter.Includes(each.Problem));
        var problems = GroupProblems(filter.View is { HasPrefixes: true } ? Recount(selected[true], sources) : selected[true]);
        var (nodes, leaders, locks) = (Facet(SystemFacets.Members), Facet(SystemFacets.Leaders), Facet(SystemFacets.Locks));
        var (queues, conflicts, lag) = (Facet(SystemFacets.Queues), Facet(SystemFacets.Conflicts), Facet(SystemFacets.Lag));
        var (down, leaderless) = ((int)(nodes.Sum(each => each.Amount) ?? 0), (int)(leaders.Sum(each => each.Amount) ?? 0));
        var notReachable = (int)(nodes.Sum(each => each.NotReachable) ?? 0);
        var (dead, uncounted) = (queues.Sum(each => each.DeadLetters), (int)(queues.Sum(each => each.DeadLettersUnavailable) ?? 0));
        var isResolved = conflicts.Worst<SystemConflict>().ToLookup(row => row.Status is not null);
        var severities = problems.Select(group => group.Severity).Concat(sources.SelectMany(source => source.Facets.Values, (_, totals) => totals.Severity))
            .Concat(leaders.Elections.Select(totals => totals.Severity));
        return new OverviewView(
            snapshot.At,
            trends.From,
            sources.Count == 0 ? RowSeverities.Unknown : RowSeverities.Worst(severities),
            snapshot.IsEmpty,
            problems,
            [.. sources.Zip(leadership, (source, led) => SourceOf(source, led.Terms))],
            nodes.Fill(new OverviewTopology(nodes.Total, nodes.Known - down - notReachable, down)
            {
                NotReachable = notReachable,
                Rows = nodes.Worst<SystemMember>(),
            }),
            leaders.Fill(new OverviewLeaders(leaders.Total, leaders.Known - leaderless, leaderless, changes)
            {
                IsAtLeast = trends.HasGap && elected.Contains(null),
                Elections = leaders.CountElections(),
                Rows = leaders.Worst<SystemLeader>(),
            }),
            locks.Fill(
                new OverviewLocks(locks.Sum(each => each.Known), locks.Sum(each => each.Amount))
                {
                    Rows = locks.Worst<SystemLock>(),
                },
                trends.Line(each => each.Waiting, Enumerable.Sum)),
            queues.Fill(
                new OverviewQueues(
                    queues.Sum(each => each.Known),
                    queues.Sum(each => each.Amount),
                    dead == 0 && uncounted > 0 ? null : dead,
                    queues.IsRestricted ? null : queues.Growth)
                {
                    Rows = queues.Worst<SystemQueue>(),
                    DeadLettersUnavailable = uncounted,
                    InactiveDepth = queues.Sum(each => each.Inactive) ?? 0,
                    DormantFailedJobs = queues.Sum(each => each.DormantDeadLetters) ?? 0,
                    FailedJobs = sources.Where(source => source.System != SystemView.Own)
                        .Sum(source => source.Facets[SystemFacets.Queues].DeadLetters),
                },
                trends.Line(each => each.Depth, Enumerable.Sum)),
            conflicts.Fill(
                new OverviewConflicts(conflicts.Sum(each => each.Amount), conflicts.IsRestricted ? null : trends.AutomaticConflicts())
                {
                    Rows = [.. isResolved[false]],
                    Resolved = [.. isResolved[true]],
                },
                filter.System is null or SystemView.Own ? trends.ConflictBars() : null),
            lag.Fill(
                lag.WorstLag() with { Rows = lag.Worst<SystemLag>() },
                trends.Line(each => each.Lag, Enumerable.Max, each => each.IsLagAtLeast)))
        {
            Outside = GroupProblems(selected[false]).FindAll(group => group.Severity == ProblemSeverities.Critical),
            IsNew = snapshot.IsNew,
        };

        FacetOfSources Facet(string facet) => new(facet, sources, rights, snapshot.At);

        int? ElectionsOf(SourceSummary source)
        {
            if (source.System != SystemView.Own || !rights.Reads(AccessAreas.Cluster, null))
            {
                return null;
            }

            return snapshot.Elections.FirstOrDefault(each => each.Region == source.Region)?.At.Count(at => at > trends.From);
        }
    }

    /// <summary>The notice about open conflicts counts all collections. A view with prefixes shows only its own conflicts.</summary>
    private static IEnumerable<CountedProblem> Recount(IEnumerable<CountedProblem> problems, List<SourceSummary> sources)
    {
        var open = sources.Where(source => source.System == SystemView.Own)
            .Select(source => source.Facets[SystemFacets.Conflicts].Known).DefaultIfEmpty().Max();
        var evidence = new ProblemEvidence { Replication = new() { Conflicts = open } };
        return from each in problems
               let isNotice = each.Problem.Kind == ProblemKinds.ConflictsOpen
               where !isNotice || open > 0
               select isNotice ? each with { Problem = each.Problem.With(evidence) with { Value = open } } : each;
    }

    private static List<ProblemGroupView> GroupProblems(IEnumerable<CountedProblem> problems) =>
    [
        .. from each in ProblemGrouping.Group(problems.SelectMany(counted => Enumerable.Repeat(counted.Problem, counted.Count)))
           select new ProblemGroupView(
               each.Key,
               each.Severity,
               each.Since,
               each.Message,
               each.Members.Count,
               [.. each.Members.Take(ListedProblems)],
               each.Consequences.Count,
               [.. each.Consequences.OrderBy(problem => problem.Kind != ProblemKinds.NodeAway).ThenBy(problem => problem.Subject is null).Take(ListedProblems)],
               each.Nodes)
           {
               Newest = ProblemRecency.Newest(each.Members) is [_, ..] newest ? newest : null,
               NodeFaults = each.NodeFaults,
           },
    ];

    private static OverviewSource SourceOf(SourceSummary source, List<OverviewTerm> terms)
    {
        var nodes = source.Facets[SystemFacets.Members];
        return new OverviewSource(
            source.System,
            source.Region,
            source.Kind,
            RowSeverities.Worst([nodes.Severity, source.Facets[SystemFacets.Leaders].Severity]),
            nodes.Unknown ?? source.Facets.Values.Select(totals => totals.Unknown).OfType<UnknownScope>().FirstOrDefault(),
            nodes.Known + nodes.UnknownRows,
            [.. nodes.Rows.Cast<SystemMember>().OrderBy(node => node.Name, StringComparer.Ordinal)],
            terms)
        {
            WouldBeDormant = source.WouldBeDormant,
        };
    }

    private sealed class FacetOfSources(string facet, List<SourceSummary> sources, Rights rights, DateTimeOffset at)
    {
        private readonly List<FacetTotals> _counted =
            [.. Counted(facet, sources).Select(source => source.Facets[facet]), .. ElectionsOf(facet, sources)];

        public List<FacetTotals> Elections { get; } = [.. ElectionsOf(facet, sources)];

        public bool IsRestricted => !sources.TrueForAll(source => source.IsWhollyVisibleTo(rights, facet));

        public int Known => _counted.Sum(each => each.Known);

        public int Total => Known + _counted.Sum(each => each.UnknownRows);

        public double? Growth => _counted.Exists(each => each.Growth is not null)
            ? Math.Round(_counted.Sum(each => each.Growth ?? 0), 1)
            : null;

        public long? Sum(Func<FacetTotals, double> read) => _counted.Exists(each => each.HasFigures()) ? (long)_counted.Sum(read) : null;

        public ElectionCounts? CountElections()
        {
            var total = Elections.Sum(each => each.Known + each.UnknownRows);
            var vacant = (int)Elections.Sum(each => each.Amount);
            return total == 0 ? null : new(total, vacant, Elections.Sum(each => each.Unhealthy));
        }

        public OverviewLag WorstLag()
        {
            var lags = _counted.Where(each => each.HasFigures()).Select(each => each.WorstLag()).ToList();
            var worst = lags.Count == 0 ? Estimate.Unknown : Estimate.Max(lags);
            var readers = Sum(each => each.Known);
            return worst.IsUnknown ? new(readers, null) : new(readers, worst.Value) { IsAtLeast = worst.IsAtLeast };
        }

        public List<TRow> Worst<TRow>()
            where TRow : SystemRow =>
        [
            .. FacetSummarizer.Worst(facet, _counted.SelectMany(each => each.Rows))
                .Select(row => (TRow)QueueRows.WithAge(row, at)),
        ];

        public T Fill<T>(T panel, OverviewTrend? trend = null)
            where T : OverviewPanel => (T)((OverviewPanel)panel with
            {
                Severity = sources.Count == 0 ? RowSeverities.Unknown : RowSeverities.Worst(
                    sources.Select(source => source.Facets[facet]).Concat(Elections).Select(each => each.Severity)),
                Unhealthy = _counted.Sum(each => each.Unhealthy),
                UnknownRows = Total - Known,
                Unknown =
                [
                    .. sources.Select(source => source.Facets[facet].Unknown).OfType<UnknownScope>()
                        .Where(scope => scope.Reason != UnknownReasons.NoQuorum || facet is not (SystemFacets.Members or SystemFacets.Leaders)),
                ],
                IsRestricted = IsRestricted,
                Trend = IsRestricted ? null : trend,
            });

        private static IEnumerable<FacetTotals> ElectionsOf(string facet, List<SourceSummary> sources) =>
            sources.Select(source => source.Facets[facet].Elections).OfType<FacetTotals>();

        /// <summary>Every region has a copy of each document conflict, so only the known region with the most conflicts counts.</summary>
        private static IEnumerable<SourceSummary> Counted(string facet, List<SourceSummary> sources) => facet != SystemFacets.Conflicts
            ? sources
            : sources.Where(source => source.System == SystemView.Own)
                .OrderByDescending(source => (source.Facets[facet].HasFigures(), source.Facets[facet].Known)).Take(1)
                .Concat(sources.Where(source => source.System != SystemView.Own));
    }
}
