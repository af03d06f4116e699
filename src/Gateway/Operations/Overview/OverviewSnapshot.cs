using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Overview;

/// <summary>
/// The totals and worst rows of every source at one time. <see cref="ArchivedOverview"/> stores it as JSON, so members
/// can be added but not renamed.
/// </summary>
internal sealed record OverviewSnapshot(DateTimeOffset At, bool IsEmpty, IReadOnlyList<SourceSummary> Sources, IReadOnlyList<CountedProblem> Problems)
{
    /// <summary>See <see cref="OverviewView.IsNew"/>.</summary>
    public bool IsNew { get; init; }

    /// <summary>From the logs of the regions that the gateway serves. Other sources have only samples.</summary>
    public IReadOnlyList<LeaderChanges> Elections { get; init; } = [];

    /// <summary>Returns a snapshot of bounded size: problems beyond the worst of their kind are only counted.</summary>
    public OverviewSnapshot Compact() => this with { Problems = CountedProblem.Compact(Problems) };

    /// <summary>Removes what the caller may not read from an archived snapshot. Totals cannot be narrowed afterwards, so they become unknown.</summary>
    public OverviewSnapshot Redact(Rights rights) => this with
    {
        Sources =
        [
            .. from source in Sources
               where source.IsVisibleTo(rights)
               select source with { Facets = source.Facets.ToDictionary(facet => facet.Key, facet => Redact(source, facet.Key, rights)) },
        ],
        Problems = [.. Problems.Where(each => each.IsVisibleTo(rights))],
    };

    private static FacetTotals Redact(SourceSummary source, string facet, Rights rights)
    {
        var totals = RedactRows(source, facet, rights);
        if (totals.Elections is null || rights.Reads(AccessAreas.Elections, null))
        {
            return totals;
        }

        return totals with { Elections = FacetTotals.Hidden };
    }

    private static FacetTotals RedactRows(SourceSummary source, string facet, Rights rights) => source.IsWhollyVisibleTo(rights, facet)
        ? source.Facets[facet]
        : FacetTotals.Hidden with
        {
            Unknown = source.System == SystemView.Own ? null : source.Facets[facet].Unknown,
            Rows =
            [
                .. source.Facets[facet].Rows
                    .Where(row => row.System == SystemView.Own && SourceSummary.AreaOf(facet) is { } area && rights.Reads(area, row.Name)),
            ],
        };
}

/// <param name="Count">The number of problems that this one represents.</param>
internal sealed record CountedProblem(HealthProblem Problem, int Count = 1)
{
    /// <summary>Keeps the worst and the newest problems of each kind, and only counts the others.</summary>
    public static List<CountedProblem> Compact(IEnumerable<CountedProblem> problems) =>
    [
        .. problems
            .GroupBy(each => (each.Problem.Region, each.Problem.Target.System, ProblemGrouping.KeyOf(each.Problem)))
            .SelectMany(alike => CompactAlike([.. alike.OrderByDescending(each => each.Problem.Value)])),
    ];

    /// <summary>A placeholder keeps the subject of one object, but counts others. A caller with a part of the system must not see it.</summary>
    public bool IsVisibleTo(Rights rights)
    {
        var isPlaceholder = Count > 1 || Problem is { Value: null, Kind: not ProblemKinds.SystemConflict };
        var system = isPlaceholder ? Problem.Target.System : SystemView.Own;
        return rights.Sees(Problem) && (system == SystemView.Own || rights.ReadsAllOf(system));
    }

    private static List<CountedProblem> CompactAlike(List<CountedProblem> alike)
    {
        var same = alike.FindAll(each => each.Count == 1).ConvertAll(each => each.Problem);
        var worst = same.Take(OverviewComposer.ListedProblems).ToList();
        var newest = same.Count == 0 ? [] : ProblemRecency.Newest(same).Except(worst);
        var listed = worst.Concat(newest).Select(problem => new CountedProblem(problem)).ToList();
        var unlisted = alike.Sum(each => each.Count) - listed.Count;
        if (unlisted > 0)
        {
            var since = alike.Min(each => each.Problem.Since);
            listed.Add(new(ProblemScope.Placeholder(alike[^1].Problem) with { Since = since }, unlisted));
        }

        return listed;
    }
}

/// <summary>A region's cluster or an external system.</summary>
/// <param name="Facets">Has an entry for each of <see cref="SystemFacets"/>.</param>
internal sealed record SourceSummary(string System, string? Region, string Kind, IReadOnlyDictionary<string, FacetTotals> Facets)
{
    /// <summary>See <see cref="SystemView.WouldBeDormant"/>.</summary>
    public int WouldBeDormant { get; init; }

    /// <summary>The area in which the cluster's rows of a facet can be granted by prefix; null if there is none.</summary>
    public static string? AreaOf(string facet) =>
        facet switch { SystemFacets.Locks => AccessAreas.Locks, SystemFacets.Queues => AccessAreas.Queues, _ => null };

    public bool IsVisibleTo(Rights rights) => System == SystemView.Own || rights.ReadsPartOf(System);

    public bool IsWhollyVisibleTo(Rights rights, string facet) => (System, facet) switch
    {
        (not SystemView.Own, _) => rights.ReadsAllOf(System),
        (_, SystemFacets.Conflicts) => rights.Reads(AccessAreas.Documents, null) && rights.Reads(AccessAreas.Blobs, null),
        _ => rights.Reads(AreaOf(facet) ?? AccessAreas.Cluster, null),
    };

    /// <summary>Whether the caller may read some rows of a facet, but not all.</summary>
    public bool IsPartlyVisibleTo(Rights rights, string facet) => !IsWhollyVisibleTo(rights, facet) && (System == SystemView.Own
        ? PartlyGrantedIn(facet) is { } area && rights.PartsOf(area, AccessLevels.Read).Count > 0
        : facet != SystemFacets.Members && rights.ReadsPartOf(System));

    public SourceSummary WithoutHolders() => WithRows((_, rows) => rows.Select(PayloadViews.Hide));

    /// <param name="replace">Takes a facet and its worst rows, among which are the elections.</param>
    public SourceSummary WithRows(Func<string, IEnumerable<SystemRow>, IEnumerable<SystemRow>> replace)
    {
        return this with { Facets = Facets.ToDictionary(facet => facet.Key, facet => Replace(facet.Key, facet.Value)) };

        FacetTotals Replace(string facet, FacetTotals totals)
        {
            var rows = replace(facet, totals.Rows.Concat(totals.Elections?.Rows ?? [])).ToLookup(row => row.IsElection);
            return totals with
            {
                Rows = [.. rows[false]],
                Elections = totals.Elections is null ? null : totals.Elections with { Rows = [.. rows[true]] },
            };
        }
    }

    /// <summary>Removes the count and replaces the causes of unknown states that the caller may not read.</summary>
    public SourceSummary WithCausesFor(Rights rights) => this with
    {
        WouldBeDormant = rights.ReadsAllOf(System) ? WouldBeDormant : 0,
        Facets = Facets.ToDictionary(
            facet => facet.Key, facet => facet.Value.Unknown is { } scope ? facet.Value with { Unknown = rights.Narrow(scope) } : facet.Value),
    };

    private static string? PartlyGrantedIn(string facet) =>
        facet == SystemFacets.Conflicts ? AccessAreas.Documents : AreaOf(facet);
}

/// <summary>One facet of one source. The totals omit rows whose state is unknown.</summary>
/// <param name="Known">The number of rows whose state is known.</param>
/// <param name="Amount">Nodes that are down, leaderless partitions, lock waiters, queue depth, open conflicts, or the worst lag in seconds.</param>
/// <param name="Rows">The worst rows, worst first.</param>
internal sealed record FacetTotals(
    UnknownScope? Unknown, string Severity, int Known, int UnknownRows, int Unhealthy, double Amount,
    IReadOnlyList<SystemRow> Rows)
{
    /// <summary>Replaces the totals that a caller may not read.</summary>
    public static readonly FacetTotals Hidden = new(null, RowSeverities.Healthy, 0, 0, 0, 0, []) { IsHidden = true };

    public bool IsHidden { get; init; }

    /// <summary>Whether the worst lag is only a lower bound.</summary>
    public bool IsAtLeast { get; init; }

    /// <summary>The sum of the known growth of the queues that are not dormant; null if none is known.</summary>
    public double? Growth { get; init; }

    /// <inheritdoc cref="OverviewQueues.InactiveDepth"/>
    public double Inactive { get; init; }

    public long DeadLetters { get; init; }

    public long DormantDeadLetters { get; init; }

    /// <summary>The nodes that do not respond to the gateway, but are not known to be down.</summary>
    public int NotReachable { get; init; }

    /// <summary>The job queues whose number of failed jobs is not available.</summary>
    public int DeadLettersUnavailable { get; init; }

    /// <summary>A hash that changes when any partition gets another leader.</summary>
    public int Leadership { get; init; }

    /// <summary>
    /// The elections of applications; null without any. The other members omit them, because they have permissions of
    /// their own and are no part of the cluster's leadership over time.
    /// </summary>
    public FacetTotals? Elections { get; init; }

    /// <summary>The conflicts detected since the region began; null if this process does not serve the region.</summary>
    public ConflictCounts? Conflicts { get; init; }

    /// <summary>The worst lag. It is unknown if all rows are.</summary>
    public Estimate WorstLag() => new(Amount, IsAtLeast || (Known == 0 && UnknownRows > 0));

    /// <summary>Whether the totals describe at least a part of the source.</summary>
    public bool HasFigures() => !IsHidden && (Known > 0 || Unknown is null or { Reason: UnknownReasons.Partial });
}

/// <param name="Automatic">Those that a strategy resolved.</param>
internal sealed record ConflictCounts(long Detected, long Automatic);

internal static class ProblemScope
{
    /// <summary>Returns a placeholder for each problem that the view counts but does not list.</summary>
    public static IEnumerable<HealthProblem> Unlisted(ProblemsView view) =>
        from count in view.Counts
        let listed = view.Items.Where(item => item.Kind == count.Kind && item.Severity == count.Severity).ToList()
        where listed.Count > 0 && listed.Count < count.Count && !ProblemKindInfo.Of(count.Kind).IsOfProcess
        from placeholder in Enumerable.Repeat(Placeholder(listed[^1]), (int)count.Count - listed.Count)
        select placeholder;

    /// <summary>
    /// Represents an unlisted problem like this one. Without a subject, only callers who may read the whole area see it. A subject that determines the
    /// system or the rule is kept.
    /// </summary>
    public static HealthProblem Placeholder(HealthProblem like)
    {
        var placeholder = like with { Value = null, IncidentId = null };
        if (like.Target is { Rule: not null } or { IsAttached: true })
        {
            return placeholder;
        }

        return placeholder with { Subject = null, Object = ProblemTarget.WholeCluster.For(like.Kind).ToObject() };
    }
}
