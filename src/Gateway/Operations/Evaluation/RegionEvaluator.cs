using Quorate.Gateway.Backends.Own;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Health;
using Quorate.Logs.Connections;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>
/// Applies the verdicts of the health rules to the rows of a region that this process serves. It works only on request, and callers share each result.
/// </summary>
internal sealed class RegionEvaluator(Region region, RegionMonitor regions, OwnCluster own, SystemSet systems, HealthMonitor health, TimeProvider time)
{
    public static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(200);

    /// <summary>The rules run every second. Verdicts of this age no longer show that a row is healthy.</summary>
    private static readonly TimeSpan MaxVerdictAge = TimeSpan.FromSeconds(30);

    private static readonly Memo<string, IReadOnlyList<HealthProblem>> Located = new();

    private readonly Dictionary<string, Cached> _cache = SystemFacets.All.ToDictionary(facet => facet, _ => new Cached());
    private volatile Dormancy? _dormancy;

    /// <summary>The same instance until the rules run again.</summary>
    public Dormancy Dormancy
    {
        get
        {
            var latest = health.Latest;
            var dormancy = _dormancy;
            if (dormancy is null || !ReferenceEquals(dormancy.Evaluation, latest))
            {
                dormancy = new(latest);
                _dormancy = dormancy;
            }

            return dormancy;
        }
    }

    /// <summary>The firing problems that do not rest, without the limit per kind.</summary>
    public IEnumerable<HealthProblem> Problems => ProblemsWhere(health.Latest, _ => true);

    /// <summary>The other firing problems. A list remains the same instance until one of its problems changes.</summary>
    public IEnumerable<IReadOnlyList<HealthProblem>> RestingProblems =>
        SystemFacets.All.Select(facet => RestingProblemsOf(health.Latest, facet));

    /// <summary>Null if there is only one region.</summary>
    public string? Id => regions.IsOn ? region.Id : null;

    /// <param name="facet">One of <see cref="SystemFacets"/>.</param>
    /// <param name="isWatched">Whether a user is waiting. External systems are then polled more often.</param>
    /// <param name="system">The only system that the user waits for; null for all.</param>
    public async Task<FacetState> ReadAsync(string facet, bool isWatched, string? system = null)
    {
        if (isWatched)
        {
            var watched = systems.All.Skip(1).Where(watch => system is null || watch.View.Name == system);
            if (system is null)
            {
                _ = systems.Find(SystemView.Own)?.LookAsync();
            }

            await Task.WhenAll(watched.Select(watch => watch.LookAsync()));
        }

        var cached = _cache[facet];
        lock (cached.Gate)
        {
            // A new reading, or a change to the set of systems, is visible immediately.
            var pictures = systems.Others.ToList();
            if (cached.State is null || time.GetElapsedTime(cached.At) >= MaxAge
                || !pictures.SequenceEqual(cached.Pictures, ReferenceEqualityComparer.Instance))
            {
                (cached.At, cached.Pictures) = (time.GetTimestamp(), pictures);
                cached.State = Evaluate(facet, cached);
            }

            return cached.State;
        }
    }

    /// <summary>Evaluates some lag rows of one attached system.</summary>
    public List<SystemLag> Of(IReadOnlyList<SystemLag> readers)
    {
        var watch = readers is [var first, ..] ? systems.Find(first.System) : null;
        var unknown = watch is null ? null : UnknownOf(watch, SystemFacets.Lag);
        return [.. Evaluate(readers, unknown, VerdictsOf(health.Latest, SystemFacets.Lag), watch?.Picture)
            .Cast<SystemLag>()];
    }

    private FacetState Evaluate(string facet, Cached cached)
    {
        // In this order: if a replay ends in between, its incomplete verdicts are not taken for current ones.
        var unknown = (own.Unknown ?? Unevaluated()) is { } scope ? scope with { Region = Id } : null;
        var latest = health.Latest;
        var verdicts = VerdictsOf(latest, facet);
        var watches = systems.All;

        // The states of nodes and leaders come from the nodes themselves, and need neither a quorum nor the mirror.
        var isObserved =
            facet is SystemFacets.Members or SystemFacets.Leaders && (own.Unknown is not null || unknown is null);
        var rows = Evaluate(own.Rows(facet).Select(row => row with { System = SystemView.Own }), isObserved ? null : unknown, verdicts).ToList();

        // Objects are replicated state, so they are only the last known ones without a quorum.
        var isCurrent = unknown is null or { Reason: UnknownReasons.Partial };
        var objects = cached.Objects.Update(own.Objects(facet), verdicts, latest.Resting.Of(facet), Id, isCurrent);
        var scopes = new List<UnknownScope?> { unknown ?? FailedRule(facet) };
        if (isObserved && unknown?.Reason == UnknownReasons.Stale)
        {
            // Only the mirror is stale while the gateway does not reach the leader.
            scopes.Clear();
        }

        foreach (var watch in watches.Skip(1))
        {
            scopes.Add(UnknownOf(watch, facet));
            var picture = watch.Picture;
            rows.AddRange(Evaluate(Dormancy.WithoutDormantGroups(picture.Rows[facet], picture), scopes[^1], verdicts, picture));
        }

        return new FacetState(
            facet,
            new FacetRows([.. rows.OrderBy(FacetState.KeyOf, StringComparer.Ordinal)], [objects]),
            [.. scopes.OfType<UnknownScope>()],
            [.. ProblemsWhere(latest, problem => FacetOf(problem) == facet)],
            [.. watches.Select(watch => Dormancy.ViewOf(watch.Picture) with { Region = Id })])
        {
            RestingProblems = RestingProblemsOf(latest, facet),
        };

        static string? FacetOf(HealthProblem problem) =>
            SystemCauses.IsOfServer(problem.Cause) ? SystemFacets.Members : problem.Facet;
    }

    private IEnumerable<SystemRow> Evaluate(
        IEnumerable<SystemRow> rows, UnknownScope? unknown, ILookup<string?, Verdict> verdicts, SystemPicture? system = null)
    {
        foreach (var read in rows.Select(Dormancy.Mark))
        {
            var link = read is SystemLag { System: SystemView.Own, Type: OwnCluster.Link } lag ? lag : null;
            var ofRegions = link is null ? [] : verdicts[null].Where(verdict => Affects(verdict.Problem, link));
            var isKnown = link is null
                ? unknown is null or { Reason: UnknownReasons.Partial }
                : link.State == SystemStates.Stopped || (HasQuorum(link.Name) && HasQuorum(link.Reads));

            // The nodes report their lag themselves, so it needs neither a quorum nor the mirror.
            isKnown |= read is SystemLag { Node: not null } && own.Unknown is not null;
            var row = read.Region is null && Id is not null ? read with { Region = Id } : read;
            yield return RowProjector.Project(row, verdicts[read.Id].Concat(ofRegions), isKnown, system);
        }
    }

    /// <summary>Whether a problem of a whole region affects one of the links between regions.</summary>
    private static bool Affects(HealthProblem problem, SystemLag link) => problem.Kind switch
    {
        ProblemKinds.RegionAway => problem.Subject == link.Name || problem.Subject == link.Reads,
        ProblemKinds.RegionBehind => problem.Subject == link.Name && problem.Evidence.Replication?.From == link.Reads,
        _ => false,
    };

    private IEnumerable<HealthProblem> ProblemsWhere(HealthEvaluation latest, Func<HealthProblem, bool> selects) =>
        latest.Firing().Where(selects).Select(InRegion);

    private IReadOnlyList<HealthProblem> RestingProblemsOf(HealthEvaluation latest, string facet)
    {
        var objects = latest.Resting.Of(facet);
        if (objects.Values.Count == 0)
        {
            return [];
        }

        var firing = objects.Values.SelectMany(each => each.Verdicts).Where(verdict => verdict.Fires);
        return Located.Of(objects, facet, () => new DeferredList<HealthProblem>(
            () => HealthJudge.WorstFirst(firing).Select(verdict => InRegion(verdict.Problem))));
    }

    private HealthProblem InRegion(HealthProblem problem) =>
        problem.Region == Id ? problem : problem with { Region = Id };

    private bool HasQuorum(string id) => regions.Current.Regions.Any(each => each.Id == id && each.Quorum is { Leader: not null });

    /// <summary>The firing and pending alerts of a facet by row id, most severe first.</summary>
    private ILookup<string?, Verdict> VerdictsOf(HealthEvaluation latest, string facet)
    {
        var now = time.GetUtcNow();

        // A lock with two owners has the same id as its conflict.
        return latest.Judged
            .Where(verdict => verdict.Problem.Facet == facet || SourceOf(verdict) is not null
                || (facet, verdict.Problem.Kind) is (SystemFacets.Locks, ProblemKinds.SystemConflict))
            .Where(verdict => verdict.Fires || now - verdict.Problem.Since >= Verdict.Noteworthy)
            .ToLookup(verdict => SourceOf(verdict) ?? verdict.Problem.Target.Row);

        // A stream or topic has the problems of the groups that read it.
        string? SourceOf(Verdict verdict) =>
            facet == SystemFacets.Queues && verdict.Problem.Target.Rule is null ? verdict.Problem.Target.SourceRow : null;
    }

    private UnknownScope? Unevaluated() => health.Current.At is var at && time.GetUtcNow() - at > MaxVerdictAge
        ? new(SystemView.Own, Id, UnknownReasons.Stale, "The health rules have not been evaluated recently.", at == ProblemsView.None.At ? null : at)
        : null;

    private UnknownScope? FailedRule(string facet) => health.Latest is { View.IsLoading: false } latest
        && latest.Answers.Any(rule => rule.Value.Facts is null && ProblemKindInfo.Of(rule.Key).Facet == facet)
            ? new(SystemView.Own, Id, UnknownReasons.Partial, "A health rule could not be evaluated.", latest.View.At)
            : null;

    private UnknownScope? UnknownOf(SystemWatch watch, string facet)
    {
        var view = watch.View;
        var gap = view.Gaps.FirstOrDefault(each => each.Request == facet || !SystemFacets.All.Contains(each.Request));
        var reason = view.Freshness switch
        {
            SystemFreshness.Connecting => UnknownReasons.Connecting,
            SystemFreshness.Denied => UnknownReasons.Denied,
            SystemFreshness.Down => UnknownReasons.Unreachable,
            _ when facet is SystemFacets.Lag or SystemFacets.Queues && !Dormancy.Covers(view) =>
                UnknownReasons.Connecting,
            _ when watch.IsStaleAt(time.GetUtcNow()) => UnknownReasons.Stale,

            // Kafka has neither locks nor conflicts, so a failed request cannot hide any.
            _ when view.Kind == ConnectionString.Kafka && (facet is SystemFacets.Locks or SystemFacets.Conflicts) => null,
            _ => gap is null ? null : UnknownReasons.Partial,
        };
        var detail = reason == UnknownReasons.Stale ? "A reading is overdue."
            : gap is null ? "The first reading has not finished." : $"{gap.Request}: {gap.Why}";
        return reason is null ? null : new UnknownScope(view.Name, Id, reason, detail, view.ReadAt);
    }

    private sealed class Cached
    {
        public Lock Gate { get; } = new();

        public ProjectedRows Objects { get; } = new();

        public long At { get; set; }

        public List<SystemPicture> Pictures { get; set; } = [];

        public FacetState? State { get; set; }
    }
}
