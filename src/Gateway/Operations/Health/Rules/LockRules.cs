using Quorate.Core.StateMachine.Locks;
using Quorate.Gateway.Operations.Health.Resting;
using Quorate.Server.Platform.Hosting;
using static Quorate.Common.Problems.ProblemTarget;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <param name="Since">When the first waiter arrived.</param>
/// <param name="Holder">The holder since <see cref="HeldSince"/>; null if there is none.</param>
/// <param name="UsualWait">Null if too few clients have waited recently.</param>
internal sealed record LockFacts(string Name, int Waiters, DateTimeOffset Since, string? Holder, TimeSpan? UsualWait = null)
{
    private const int Enough = 3;

    public IReadOnlyList<string> Holders { get; init; } = Holder is null ? [] : [Holder];

    public DateTimeOffset? HeldSince { get; init; }

    public TimeSpan? UsualHold { get; init; }

    /// <summary>The clients that stopped waiting during the present hold, and have not returned.</summary>
    public int GaveUp { get; init; }

    /// <summary>Whether a client whose wait ended during the present hold has returned.</summary>
    public bool IsRetried { get; init; }

    /// <summary>The last step that ended a hold; null if the history has none.</summary>
    public LockTransition? Freed { get; init; }

    /// <summary>The median time from one step of an owner to another, which one bad hour does not distort.</summary>
    public static TimeSpan? Usual(LockTransitionKind from, LockTransitionKind to, ReadOnlySpan<LockTransition> history)
    {
        var (begun, times) = (new Dictionary<string, long>(), new List<long>());
        foreach (var step in history)
        {
            if (step.Kind == from)
            {
                begun[step.Owner] = step.Time.UnixMs;
            }
            else if (step.Kind != LockTransitionKind.Renewed && begun.Remove(step.Owner, out var since) && step.Kind == to)
            {
                times.Add(step.Time.UnixMs - since);
            }
        }

        return times.Count < Enough ? null : TimeSpan.FromMilliseconds(times.Order().ElementAt(times.Count / 2));
    }
}

/// <summary>The locks of the cluster.</summary>
internal sealed class LockRules(ClusterClient cluster) : IRuleArea
{
    /// <summary>The usual wait for a lock without a history.</summary>
    private static readonly TimeSpan DefaultWait = TimeSpan.FromSeconds(10);

    private readonly StateIndex<LockState, LockFacts> _awaited = new(cluster, ObjectTables.Locks, item => item.Name);

    public AreaFacts? Read(DateTimeOffset now)
    {
        if (cluster.IsReplaying)
        {
            return null;
        }

        var locks = _awaited.Read((item, state) => item.Waits.Count == 0 ? null : Of(item.Name, state));
        return new Facts(locks) { Find = name => cluster.Peek(state => Of(name, state)) };
    }

    /// <summary>An alert lasts as long as the hold that caused it. A waiter that gives up does not free the lock.</summary>
    [Finds(ProblemKinds.LockAwaited)]
    public static IEnumerable<Finding> Awaited(Facts facts)
    {
        var stillHeld =
            from alert in facts.Open
            where alert.State == AlertStates.Firing
            let item = facts.Find(alert.Problem.Subject!)
            where item is { Holder: not null }
            where item.GaveUp > 0 || item.IsRetried
                || (alert.Peak?.Evidence.Lock?.Holders?.Contains(item.Holder) == true && item.HeldSince <= alert.Peak.At)

            // A threshold for this very lock also decides about an alert that fires already.
            let hasThreshold = OverrideScope.MostSpecific(facts.Overrides, Named(item.Name))?.Threshold is not null
            let times = hasThreshold ? TimesUsual(item, alert.Problem.Since, facts.Now) : double.MaxValue
            select FindingOf(item, alert.Problem.Since, times);
        var awaited = facts.Judged.Select(item => FindingOf(item, item.Since, TimesUsual(item, item.Since, facts.Now)));
        return stillHeld.UnionBy(awaited, found => found.Target.Subject);
    }

    private static double TimesUsual(LockFacts item, DateTimeOffset since, DateTimeOffset now)
    {
        var waited = now - since;
        return new[] { waited / item.UsualWait, (now - item.HeldSince) / item.UsualHold }.Max() ?? waited / DefaultWait;
    }

    private static Finding FindingOf(LockFacts item, DateTimeOffset since, double times)
    {
        var evidence = new LockEvidence
        {
            Waiters = item.Waiters,
            Holders = [.. item.Holders.Take(JoinedNames.MaxNamed)],
            HolderCount = item.Holders.Count,
        };
        return new(Named(item.Name), new() { Lock = evidence }, item.Waiters, since, times);
    }

    private static LockFacts Of(string name, ClusterState state)
    {
        var item = state.Locks.Get(name);
        var waits = item?.Waits ?? [];
        var hold = item?.Holds is [var first, ..] ? first : null;
        var steps = state.Locks.History(name) is { } history ? history.Transitions.ToArray() : [];
        var duringHold = Array.FindAll(steps, step => step.Time > hold?.AcquiredAt);
        var ended = duringHold.Where(step => step.Kind is LockTransitionKind.GaveUp or LockTransitionKind.Withdrawn)
            .Select(step => step.Owner).ToList();
        var present = waits.Select(wait => wait.Owner).Concat(item?.Holds.Select(each => each.Owner) ?? []).ToHashSet();

        // Clients that time out and retry have been waiting since their first attempt.
        var attempts = duringHold.Where(step => ended.Count > 1 && step.Kind == LockTransitionKind.Waiting).Select(step => step.Time);
        var since = waits.Count == 0 ? default : Times.Of(waits.Select(wait => wait.Since).Concat(attempts).Min());
        return new(name, waits.Count, since, hold?.Owner)
        {
            Holders = [.. item?.Holds.Select(each => each.Owner) ?? []],
            HeldSince = Times.Of(hold?.AcquiredAt),
            UsualWait = LockFacts.Usual(LockTransitionKind.Waiting, LockTransitionKind.Granted, steps),
            UsualHold = LockFacts.Usual(LockTransitionKind.Granted, LockTransitionKind.Released, steps),
            GaveUp = ended.Except(present).Count(),
            IsRetried = ended.Exists(present.Contains),
            Freed = steps.LastOrDefault(step => step.Token != 0 && step.Kind
                is LockTransitionKind.Released or LockTransitionKind.Forced or LockTransitionKind.Expired
                    or LockTransitionKind.SessionEnded),
        };
    }

    /// <param name="All">The locks that have waiters.</param>
    public sealed record Facts(SortedByName<LockFacts> All) : ObjectFacts<LockFacts>(All)
    {
        public Facts(params IEnumerable<LockFacts> locks)
            : this(SortedByName<LockFacts>.Of(locks, item => item.Name))
        {
        }

        public override string Facet => SystemFacets.Locks;

        /// <summary>Reads any lock, also one without waiters.</summary>
        public Func<string, LockFacts?> Find { get; init; } = _ => null;

        /// <summary>A wait only grows, so it can reach its threshold at any time, and then stays above it.</summary>
        public override DateTimeOffset DueAt(string name, bool hasVerdict, DateTimeOffset now) =>
            hasVerdict ? DateTimeOffset.MaxValue : now;

        public override AlertEvidence? EvidenceOf(HealthProblem problem) =>
            Find(problem.Subject!) is not { } item ? null : AlertFigures.Of(
            Now,
            AlertFigures.Text("holder", JoinedNames.Of(item.Holders)),
            AlertFigures.Time("held_since", item.HeldSince),
            AlertFigures.Value("waiters", item.Waiters, "clients"),
            AlertFigures.Value("gave_up", item.GaveUp, "clients"));

        public override AlertEnding? EndingOf(HealthProblem problem) => Find(problem.Subject!)?.Freed switch
        {
            null => null,
            { } step when Times.Of(step.Time) < problem.Since => null,
            { Kind: LockTransitionKind.Released } step => new(AlertEndings.Released, $"{step.Owner} released the lock."),
            { Kind: LockTransitionKind.Forced } step =>
                new(AlertEndings.ForceReleased, $"An operator took the lock from {step.Owner}."),
            var step => new(AlertEndings.Expired, $"The lease or the session of {step.Owner} ended."),
        };
    }
}
