using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Health.Resting;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health;

/// <summary>The input of one evaluation.</summary>
/// <param name="Areas">The facts that are available. The rules of every other area are unknown.</param>
internal sealed record HealthFacts(DateTimeOffset Now, params IReadOnlyList<AreaFacts> Areas)
{
    /// <summary>The built-in rules as they were tuned, and the custom rules. Most severe first.</summary>
    public IReadOnlyList<HealthRule> Rules { get; init; } = HealthRules.All;

    /// <summary>The pending and firing alerts of all gateways.</summary>
    public IReadOnlyList<AlertView> Open { get; init; } = [];

    /// <summary>Returns the note of a problem's open alert, or else the problem's own; null if there is none.</summary>
    public Func<ProblemKey, ProblemNote?> NoteOf { get; init; } = _ => null;

    /// <summary>Whether the mirror replays the log. The rules that need it are then unknown.</summary>
    public bool IsLoading { get; init; }

    /// <summary>The time of the mirror's state while it lacks committed entries; otherwise null.</summary>
    public DateTimeOffset? MirrorAt { get; init; }
}

/// <summary>Applies the rules, and remembers when each problem began.</summary>
/// <param name="report">Receives the name and the error of a rule that fails. Without it, the error is thrown.</param>
internal sealed class HealthJudge(Action<string, Exception>? report = null)
{
    /// <summary>The problems without a verdict whose start is remembered while their rule cannot tell.</summary>
    private const int MaxUndecided = 1000;

    /// <summary>A round sees a reading up to this much later than it began.</summary>
    private static readonly TimeSpan ReadingDelay = TimeSpan.FromSeconds(2);

    private readonly WaveReview _waves = new();
    private readonly HighestMeasures _highest = new();
    private readonly DescribedProblems _problems = new();
    private readonly Dictionary<string, RestingArea> _areas = [];
    private RestingVerdicts _resting = RestingVerdicts.None;
    private Dictionary<(string Rule, string? Subject), HealthProblem> _undated = [];
    private Dictionary<string, HealthRule> _rules = [];

    /// <summary>Most severe first. The verdicts of one rule stay together, with the highest value first.</summary>
    public static List<Verdict> WorstFirst(IEnumerable<Verdict> verdicts) =>
    [
        .. verdicts.GroupBy(verdict => verdict.Rule)
            .SelectMany(rule => InOrder([.. rule]))
            .OrderBy(verdict => ProblemGrouping.Order(verdict.Problem.Severity)),
    ];

    /// <summary>Counts the firing problems.</summary>
    public static List<ProblemCount> CountsOf(IEnumerable<Verdict> verdicts) =>
    [
        .. verdicts.Where(verdict => verdict.Fires).CountBy(verdict => (verdict.Problem.Kind, verdict.Problem.Severity))
            .Select(kind => new ProblemCount(kind.Key.Kind, kind.Key.Severity, kind.Value)),
    ];

    public HealthEvaluation Judge(HealthFacts facts)
    {
        var rules = facts.Rules.Where(rule => rule.Enabled).ToList();
        facts = Wake(facts, rules);
        var answers = rules.ToDictionary(rule => rule.Name, rule => Ask(rule, facts));
        var open = facts.Open.ToLookup(alert => alert.Rule);
        _waves.BeginEvaluation();
        _problems.BeginEvaluation();
        var all = WorstFirst(rules.SelectMany(rule => VerdictsOf(rule, answers[rule.Name], open[rule.Name], facts)));
        var judged = Settle(all.FindAll(verdict => verdict.Quiet is null), answers);
        RememberStarts(judged, answers);
        var verdicts = WithResting(judged, _resting);
        var view = new ProblemsView(facts.Now, ProblemsOf(verdicts), CountsOf(judged, _resting))
        {
            IsLoading = facts.IsLoading,
        };
        var earlier = _rules;
        _rules = rules.ToDictionary(rule => rule.Name);
        return new(view, verdicts)
        {
            Judged = judged,
            Resting = _resting,
            Answers = answers,
            Rules = _rules,
            EarlierRules = earlier,
            Highest = _highest,
            Quiet = all.Where(verdict => verdict.Quiet is not null).DistinctBy(verdict => verdict.Key)
                .ToDictionary(verdict => verdict.Key),
            Dormant = [.. all.Where(verdict => verdict.IdleSince is not null).Select(DormantOf)],
        };
    }

    /// <summary>The problems of a burst are often alike, and then need no sorting.</summary>
    private static IEnumerable<Verdict> InOrder(List<Verdict> verdicts)
    {
        var isSorted = verdicts.Zip(verdicts.Skip(1)).All(pair => RankOf(pair.First).CompareTo(RankOf(pair.Second)) <= 0);
        return isSorted ? verdicts : verdicts.OrderBy(RankOf);

        static (double, long) RankOf(Verdict verdict) =>
            (-verdict.Problem.Value ?? double.MaxValue, verdict.Problem.Since.UtcTicks);
    }

    private static IReadOnlyList<Verdict> WithResting(List<Verdict> judged, RestingVerdicts resting) =>
        resting.IsEmpty ? judged : new DeferredList<Verdict>(() => WorstFirst(judged.Concat(resting.All)));

    private static DeferredList<HealthProblem> ProblemsOf(IReadOnlyList<Verdict> verdicts) => new(() =>
        verdicts.Where(verdict => verdict.Fires).Select(verdict => verdict.Problem)
            .GroupBy(problem => (problem.Kind, problem.Severity)).SelectMany(kind => kind));

    private static List<ProblemCount> CountsOf(List<Verdict> judged, RestingVerdicts resting) =>
    [
        .. CountsOf(judged).Concat(resting.Counts).GroupBy(count => (count.Kind, count.Severity))
            .Select(same => same.First() with { Count = same.Sum(count => count.Count) })
            .OrderBy(count => ProblemGrouping.Order(count.Severity)),
    ];

    private static DormantProblem DormantOf(Verdict verdict) =>
        new(verdict.Rule, verdict.Problem, verdict.IdleSince!.Value, IsQuiet: verdict.Quiet is not null);

    /// <summary>Whether a problem that has outlasted its rule's delay must still wait before its alert fires.</summary>
    private static bool Waits(HealthRule rule, Finding found, HealthProblem problem, AreaFacts area, HealthFacts facts)
    {
        // One reading does not show that a condition has lasted until the next poll.
        var seenUntil = new[] { facts.Now, (found.ReadAt ?? area.ReadAt(problem)) + ReadingDelay }.Min();
        if (problem.Info.NeedsMirror)
        {
            seenUntil = new[] { facts.Now, facts.MirrorAt ?? facts.Now }.Min();
        }

        var isUnconfirmed = rule.After > TimeSpan.Zero && seenUntil - problem.Since < rule.After;

        var graceFrom = found.GraceFrom > problem.Since ? found.GraceFrom.Value : problem.Since;
        var isRoutine = found.Grace > TimeSpan.Zero && seenUntil < graceFrom + found.Grace
            && facts.Now < problem.Since + Finding.MaxGrace && (rule.HasGrace || rule.After == found.MaxDelay);

        var stall = facts.Areas.OfType<GatewayFacts>().FirstOrDefault()?.Stall;
        var mayBeOwnStall = facts.Now - stall?.EndedAt < StallWatch.Recovery && rule.Kind != ProblemKinds.GatewayStalled;
        return isUnconfirmed || isRoutine || mayBeOwnStall;
    }

    /// <returns>Null unless a gateway has reported the problem, with an alert or as part of a burst.</returns>
    private static DateTimeOffset? ReportedStartOf(AlertView? alert, ProblemNote? note)
    {
        if (alert?.State == AlertStates.Firing)
        {
            return alert.Problem.Since;
        }

        return note is { IsCovered: true, Since: { } since } ? DateTimeOffset.FromUnixTimeMilliseconds(since) : null;
    }

    /// <summary>A problem fires with the start of its fault. All gateways then keep the start of its alert.</summary>
    private static Verdict WithStart(Verdict verdict, Finding found, AlertView? firing)
    {
        var since = firing?.Problem.Since;
        if (firing is null && !verdict.Note.IsCovered && found.BeganAt < verdict.Problem.Since)
        {
            since = found.BeganAt;
        }

        if (!verdict.Fires || since is null)
        {
            return verdict;
        }

        return verdict with { Problem = verdict.Problem with { Since = since.Value } };
    }

    /// <summary>A gateway that starts while a system is partly unreadable never lists the rows of that part.</summary>
    private static bool IsHidden(HealthProblem problem, RuleAnswer answer, HealthFacts facts)
    {
        var target = problem.Target;
        var system = answer.Facts?.SystemOf(target);
        if (target.Row is null || !(problem.Since < system?.FirstReadAt) || system!.Find(target.Facet!, target.Row) is not null)
        {
            return false;
        }

        return facts.Open.Any(alert => alert.Rule == ProblemKinds.SystemUnreadable && alert.Problem.Subject == target.System);
    }

    private static Verdict Continued(HealthRule rule, AlertView alert)
    {
        var problem = alert.Problem with { Region = null, IncidentId = alert.IncidentId };
        var fires = alert.State == AlertStates.Firing;
        return new(rule.Name, problem, fires, IsDated: false) { IsUnknown = true, HasAlert = true };
    }

    /// <summary>Removes the resting objects from the facts.</summary>
    private HealthFacts Wake(HealthFacts facts, List<HealthRule> rules)
    {
        var available = facts.IsLoading ? [] : facts.Areas.OfType<ObjectFacts>().ToList();
        foreach (var facet in _areas.Keys.Except(available.Select(area => area.Facet)))
        {
            _areas[facet].Clear();
        }

        return facts with { Areas = [.. facts.Areas.Select(Awake)] };

        AreaFacts Awake(AreaFacts area)
        {
            if (facts.IsLoading || area is not ObjectFacts objects)
            {
                return area;
            }

            _areas.TryAdd(objects.Facet, new());
            return _areas[objects.Facet].Wake(objects, rules.FindAll(rule => rule.Reads == area.GetType()), facts);
        }
    }

    /// <returns>The verdicts of the objects that do not rest.</returns>
    private List<Verdict> Settle(List<Verdict> verdicts, Dictionary<string, RuleAnswer> answers)
    {
        foreach (var (facet, area) in _areas)
        {
            verdicts = area.Settle(verdicts, answers);
            _resting = _resting.With(facet, area.Objects);
        }

        return verdicts;
    }

    /// <summary>A delay continues while its rule cannot tell whether the problem persists.</summary>
    private void RememberStarts(List<Verdict> verdicts, Dictionary<string, RuleAnswer> answers)
    {
        var earlier = _undated;
        _undated = [];
        foreach (var verdict in verdicts.Where(verdict => !verdict.IsDated))
        {
            _undated[(verdict.Rule, verdict.Problem.Subject)] = verdict.Problem;
        }

        foreach (var (key, problem) in earlier.Where(each => !_undated.ContainsKey(each.Key)).Take(MaxUndecided))
        {
            if (answers.GetValueOrDefault(key.Rule)?.IsUnknown(problem) == true)
            {
                _undated[key] = problem;
            }
        }
    }

    private RuleAnswer Ask(HealthRule rule, HealthFacts facts)
    {
        var area = facts.Areas.FirstOrDefault(rule.Reads.IsInstanceOfType);
        if (area is null || (facts.IsLoading && ProblemKindInfo.Of(rule.Kind).NeedsMirror))
        {
            return RuleAnswer.Unknown;
        }

        try
        {
            return RuleAnswer.Of(rule, area with { Now = facts.Now, Open = facts.Open.Where(alert => alert.Rule == rule.Name) });
        }
        catch (Exception error) when (report is not null)
        {
            report($"rule {rule.Name}", error);
            return RuleAnswer.Unknown;
        }
    }

    /// <summary>Tells what is new about a problem from what is old.</summary>
    private Verdict Review(
        HealthRule rule, Verdict verdict, Finding found, AlertView? firing, ProblemNote? note, AreaFacts area)
    {
        var readAt = found.ReadAt ?? area.ReadAt(verdict.Problem);
        verdict = verdict with { ReadAt = readAt };
        if (found.Failures is not null)
        {
            verdict = _waves.Apply(verdict, found, note?.Wave, readAt, area.Now);
        }

        // The alert that a wave raises for an old problem begins with that wave. A delay must keep its start.
        var wave = verdict.Problem.Failures?.NewSince;
        if (verdict is { HasAlert: false, IsDated: false } && rule.After == TimeSpan.Zero && wave > verdict.Problem.Since)
        {
            verdict = verdict with { Problem = verdict.Problem with { Since = wave.Value } };
        }

        verdict = NewsReview.Apply(rule, verdict, found, firing, note, area.Now);
        if (area.SystemOf(verdict.Problem.Target) is { } system)
        {
            verdict = DormancyReview.Apply(rule, verdict, found, system, note, readAt);
        }

        return verdict;
    }

    /// <summary>Unknown neither raises an alert, nor lets a pending one fire, nor ends one that is open.</summary>
    private IEnumerable<Verdict> VerdictsOf(HealthRule general, RuleAnswer answer, IEnumerable<AlertView> open, HealthFacts facts)
    {
        var now = facts.Now;
        var alerts = open.ToLookup(alert => alert.Problem.Subject);
        var unconfirmed = alerts.Select(same => same.Key).ToHashSet();
        foreach (var found in answer.Findings.Where(found => !found.IsUnknown || alerts.Contains(found.Target.Subject)))
        {
            var rule = found.Under(general);
            var subject = found.Target.Subject;
            var alert = alerts[subject].FirstOrDefault();
            if (alert is not null && found.Compared.Value < double.MaxValue && Threshold.DefaultOf(rule.Kind) is not null)
            {
                _highest.Observe(rule.Name, found.Target, found.Compared.Value, now);
            }

            var earlier = alert?.Problem ?? _undated.GetValueOrDefault((rule.Name, subject));
            var note = facts.NoteOf(new(rule.Name, subject));

            // A problem that was reported without an alert has already outlasted its delay.
            var coveredSince = note is { IsCovered: true } ? note.At - rule.After : (DateTimeOffset?)null;
            var reportedSince = ReportedStartOf(alert, note);
            var knownSince = reportedSince ?? earlier?.Since ?? coveredSince;
            var datedSince = WrongClock.UnlessAhead(found.Since, now);
            var since = datedSince ?? knownSince ?? found.SuspectedAt ?? now;
            var problem = _problems.Of(rule, found, since);
            if (alert is not null)
            {
                problem = problem with { IncidentId = alert.IncidentId };
            }

            var isFiring = alert?.State == AlertStates.Firing;
            if (isFiring && found is { IsLowerBound: true, Measure: null } && found.Value < alert!.Problem.Value)
            {
                // The alert has a better estimate than this bound.
                unconfirmed.Remove(subject);
                yield return Continued(rule, alert);
                continue;
            }

            // A problem that began while the clock was ahead would otherwise wait until the clock reaches that time.
            var isMisdated = WrongClock.IsAhead(since, now);
            var fires = found.IsUnknown
                ? isFiring
                : isMisdated || (now - since >= rule.After
                    && (reportedSince is not null || !Waits(rule, found, problem, answer.Facts!, facts)));
            unconfirmed.Remove(subject);
            var verdict = new Verdict(rule.Name, problem, fires, IsDated: datedSince is not null)
            {
                IsUnknown = found.IsUnknown,
                HasAlert = alert is not null,
            };
            verdict = Review(rule, verdict, found, isFiring ? alert : null, note, answer.Facts!);
            yield return WithStart(verdict, found, isFiring ? alert : null);
        }

        var kept = unconfirmed.Select(subject => alerts[subject].First()).Where(alert => general.For(alert.Problem).Enabled);
        foreach (var alert in kept.Where(alert => answer.IsUnknown(alert.Problem) || IsHidden(alert.Problem, answer, facts)))
        {
            yield return Continued(general, alert);
        }
    }
}
