using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>The evaluated state of one facet in one or more regions.</summary>
/// <param name="Rows">In the order of <see cref="KeyOf"/>.</param>
/// <param name="Problems">The firing problems that concern the facet.</param>
/// <param name="Systems">Each region's own cluster, then the external systems.</param>
internal sealed record FacetState(
    string Facet, IReadOnlyList<SystemRow> Rows, IReadOnlyList<UnknownScope> Unknown, IReadOnlyList<HealthProblem> Problems, IReadOnlyList<SystemView> Systems)
{
    private const int SummarizedProblems = 5;
    private const int SizeBits = 55;

    /// <summary>Null for the present.</summary>
    public DateTimeOffset? RecordedAt { get; init; }

    /// <summary>The topologies that were archived with the members.</summary>
    public IReadOnlyList<Topology>? Topologies { get; init; }

    /// <summary>The firing problems of resting objects, worst first. <see cref="Problems"/> omits them.</summary>
    public IEnumerable<HealthProblem> RestingProblems { get; init; } = [];

    public FacetRows Parts => FacetRows.Of(Rows);

    /// <summary>Identifies a row among those of all regions.</summary>
    /// <remarks>A region's nodes stay together, and partitions follow their topic in the order of their numbers.
    /// Elections follow the logs.</remarks>
    public static string KeyOf(SystemRow row) => row switch
    {
        SystemLeader part when TopicLeaders.TopicOf(part) is { } topic => $"{KeyOf(topic)}\0{row.Name[(topic.Name.Length + 1)..].PadLeft(10, '0')}",
        { IsElection: true } => $"{row.System}/~{row.Name}\0{row.Region}",
        { Region: null } => row.Id,
        SystemMember { System: SystemView.Own } => $"{row.System}/{row.Region}\0{row.Name}",
        _ => $"{row.Id}\0{row.Region}",
    };

    /// <summary>Equal for callers that may read the same.</summary>
    public static string GrantsOf(Rights rights) =>
        JsonSerializer.Serialize(rights.View.Grants.Select(Rights.Text).Order(StringComparer.Ordinal));

    /// <summary>Orders rows by severity. Among equals, a wave of failures comes first, and then the largest.</summary>
    public static long Weight(SystemRow row)
    {
        var size = row switch { SystemQueue queue => queue.Waiting, SystemLock held => held.Waiters, SystemLag lag => lag.Behind, _ => 0 };
        var rank = RankOf(row.Severity, (row as SystemQueue)?.Failures);
        return ((long)rank << SizeBits) + Math.Clamp(size ?? 0, 0, (1L << SizeBits) - 1);
    }

    public static int RankOf(string severity, RecentFailures? failures) =>
        (2 * RowSeverities.Rank(severity)) + (failures is { IsWave: true } ? 1 : 0);

    /// <summary>Combines regions. An external system, a link or a document conflict that several regions report is listed once, in its worst state.</summary>
    public static FacetState Merge(IReadOnlyList<FacetState> regions)
    {
        var scopes = regions.SelectMany(region => region.Unknown).ToList();
        var unreachable = scopes.Where(scope => scope is { System: SystemView.Own, Reason: UnknownReasons.Unreachable }).Select(scope => scope.Region).ToList();
        var systems = regions.SelectMany(region => region.Systems).DistinctBy(system => (system.Region, system.Name)).ToList();

        // An external system, its rows and its unknown scope are all listed under the first reachable region that monitors it.
        var homes = systems.Where(system => system.Name != SystemView.Own).GroupBy(system => (system.Name, system.Address))
            .SelectMany(same => same, (same, system) => (Key: (system.Region, system.Name), Home: same.MinBy(each => unreachable.Contains(each.Region))!))
            .ToDictionary(each => each.Key, each => each.Home.Region);
        // Only conflicts are objects that several regions have.
        var isCommon = regions[0].Facet == SystemFacets.Conflicts;
        var rows = regions.SelectMany(region => isCommon ? region.Rows : region.Parts.Others).ToLookup(IsShared);
        var objects = regions.Where(_ => !isCommon).SelectMany(region => region.Parts.Objects);
        var shared = rows[true].Where(row => !IsSuperseded(row.Region, row.System))
            .Select(row => Home(row.Region, row.System) is var home && home != row.Region ? row with { Region = home } : row)
            .GroupBy(row => (row.Id, row.System == SystemView.Own ? null : row.Region), (_, same) => same.MaxBy(row => RowSeverities.Rank(row.Severity))!);
        return new FacetState(
            regions[0].Facet,
            new FacetRows([.. rows[false].Concat(shared).OrderBy(KeyOf, StringComparer.Ordinal)], objects),
            [.. scopes.Select(scope => scope with { Region = Home(scope.Region, scope.System) }).DistinctBy(scope => (scope.System, scope.Region))],
            MergeProblems(regions.SelectMany(region => region.Problems)),
            [.. systems.Where(system => Home(system.Region, system.Name) == system.Region).OrderBy(system => system.Name != SystemView.Own)])
        {
            RestingProblems = regions.SelectMany(region => region.RestingProblems),
        };

        static bool IsShared(SystemRow row) => row is { System: not SystemView.Own } or SystemConflict or { IsRegionLink: true };
        string? Home(string? region, string system) => homes.GetValueOrDefault((region, system), region);
        bool IsSuperseded(string? region, string system) => unreachable.Contains(region) && Home(region, system) != region;
    }

    /// <summary>Orders problems by severity, and lists those that every region detects once.</summary>
    public static List<HealthProblem> MergeProblems(IEnumerable<HealthProblem> problems) =>
    [
        .. problems.Select(problem => problem.Info.IsOfProcess ? problem with { Region = null } : problem)
            .DistinctBy(problem => (problem.Region, problem.Kind, problem.Kind == ProblemKinds.ConflictsOpen ? null : problem.Subject))
            .OrderByDescending(problem => RowSeverities.Rank(problem.Severity)),
    ];

    /// <summary>Keeps what the caller may read and, unless <paramref name="system"/> is null, what belongs to that system.</summary>
    public FacetState Narrow(Rights rights, string? system = null) => new(
        Facet,
        Parts.In(system).Where(GrantsOf(rights), rights.Sees),
        [
            .. Unknown.Where(scope => IsVisible(rights, scope.System) && (system is null || scope.System == system || Hides(scope, system)))
                .Select(scope => rights.Narrow(scope)),
        ],
        [.. Problems.Where(problem => rights.Sees(problem) && (system is null || problem.Target.System == system))],
        rights.Narrow(Systems, Rows))
    {
        RestingProblems = system is null or SystemView.Own ? RestingProblems.Where(rights.Sees) : [],
        RecordedAt = RecordedAt,
        Topologies = rights.Reads(AccessAreas.Cluster, null) ? Topologies : null,
    };

    /// <summary>Keeps what a saved view selects. Every region has the document conflicts, whichever region's copy is listed.</summary>
    /// <param name="view">Null selects everything.</param>
    public FacetState Within(ViewScope? view) => view is null ? this : this with
    {
        Rows = Parts.Where(view, row => view.Includes(row.System, RegionOf(row)) && view.Matches(row)),
        RestingProblems = RestingProblems.Where(view.Includes),
        Unknown =
        [
            .. Unknown.Where(scope => view.Includes(scope.System, scope.Region)
                || Systems.Any(each => Hides(scope, each.Name) && view.Includes(each.Name, scope.Region))),
        ],
        Problems = [.. Problems.Where(view.Includes)],
    };

    public FacetSummary Summary() => new(
        Facet,
        RowSeverities.Worst(Rows.Select(row => row.Severity).Concat(Problems.Select(each => each.Severity)).Concat(Unknown.Select(_ => RowSeverities.Unknown))),
        Rows.Count,
        Rows.Count(row => RowSeverities.IsTroubled(row.Severity)),
        Rows.CountBy(row => row.State).ToDictionary(),
        [
            .. Problems.Concat(RestingProblems.Take(SummarizedProblems))
                .OrderByDescending(problem => RowSeverities.Rank(problem.Severity)).Take(SummarizedProblems),
        ],
        [.. Unknown.OrderBy(scope => scope.Reason == UnknownReasons.Partial)],
        Systems)
    {
        RecordedAt = RecordedAt,
        Topologies = Topologies,
        Dormant = Dormancy.Summarize(Rows),
        NotReachable = Rows.Count(row => row.State == SystemStates.NotReachable),
        Elections = CountElections(),
    };

    private ElectionCounts? CountElections()
    {
        var elections = Rows.Where(row => row.IsElection).ToList();
        var vacant = elections.Count(row => row.State == SystemStates.Leaderless);
        var troubled = elections.Count(row => RowSeverities.IsTroubled(row.Severity));
        return elections.Count == 0 ? null : new(elections.Count, vacant, troubled);
    }

    private static string? RegionOf(SystemRow row) => row is SystemConflict { System: SystemView.Own } ? null : row.Region;

    private static bool IsVisible(Rights rights, string system) => system == SystemView.Own || rights.ReadsPartOf(system);

    /// <summary>An unreachable region also hides the external systems that it monitors.</summary>
    private bool Hides(UnknownScope scope, string system) =>
        scope is { System: SystemView.Own, Reason: UnknownReasons.Unreachable } && Systems.Any(each => each.Name == system && each.Region == scope.Region);
}
