namespace Quorate.Gateway.Health;

/// <summary>The input of one evaluation.</summary>
/// <param name="Areas">The facts that are available. The rules of every other area are unknown.</param>
internal sealed record HealthFacts(DateTimeOffset Now, params IReadOnlyList<AreaFacts> Areas)
{
    /// <summary>The built-in rules as they were tuned, and the custom rules. Most severe first.</summary>
    public IReadOnlyList<HealthRule> Rules { get; init; } = HealthRules.All;

    /// <summary>The pending and firing alerts of all gateways.</summary>
    public IReadOnlyList<AlertView> Open { get; init; } = [];

    /// <summary>Whether the mirror replays the log. The rules that need it are then unknown.</summary>
    public bool IsLoading { get; init; }
}

/// <summary>A problem that a rule finds now, or whose end the rule cannot confirm.</summary>
/// <param name="Fires">It has lasted as long as the rule asks for.</param>
/// <param name="IsDated">The facts say when it began, so no gateway has to remember that.</param>
internal sealed record Verdict(string Rule, HealthProblem Problem, bool Fires, bool IsDated)
{
    /// <summary>The rule cannot tell whether the problem persists. The verdict continues an open alert.</summary>
    public bool IsUnknown { get; init; }

    public bool HasAlert { get; init; }
}

/// <param name="Verdicts">Most severe first.</param>
internal sealed record HealthEvaluation(ProblemsView View, IReadOnlyList<Verdict> Verdicts)
{
    /// <summary>By the name of each enabled rule.</summary>
    public IReadOnlyDictionary<string, RuleAnswer> Answers { get; init; } = new Dictionary<string, RuleAnswer>();

    /// <summary>The problems that are dormant, and those that would be in a system without that option.</summary>
    public IReadOnlyList<DormantProblem> Dormant { get; init; } = [];

    /// <summary>Whether the rule cannot tell that the problem has ended. A deleted or disabled rule has no problems.</summary>
    public bool IsUnknown(string rule, HealthProblem problem) =>
        Answers.TryGetValue(rule, out var answer) ? answer.IsUnknown(problem) : View.IsLoading;

    /// <summary>The rules whose threshold or delay differs from that of the previous evaluation.</summary>
    public IReadOnlyList<string> Changed { get; init; } = [];

    /// <summary>The expression and the delay of each enabled rule.</summary>
    public IReadOnlyDictionary<string, (string Expression, TimeSpan After)>? Conditions { get; init; }

    /// <summary>Whether a problem is only absent because a worse one of the same object has replaced it.</summary>
    public bool HasWorsened(HealthProblem problem) => problem.Info.WorsensTo.Any(kind =>
        Answers.GetValueOrDefault(kind)?.Findings.Any(found => found.Target.Subject == problem.Subject) == true);

    public AlertEvidence? EvidenceOf(AlertView alert) => Answers.GetValueOrDefault(alert.Rule)?.Facts?.EvidenceOf(alert.Problem);

    /// <summary>Describes the end of an alert whose problem is absent for the first time.</summary>
    public AlertEnding EndingOf(AlertView alert)
    {
        var isEnabled = Answers.TryGetValue(alert.Rule, out var answer);
        if (!isEnabled || Changed.Contains(alert.Rule))
        {
            var change = isEnabled ? "changed" : "disabled or deleted";
            return new(AlertEndings.RuleChanged, $"The rule {alert.Rule} was {change}. Its condition may still hold.");
        }

        return answer!.Facts?.EndingOf(alert.Problem) ?? AlertEndings.Plain;
    }
}

/// <summary>What one rule has found, and what it cannot tell.</summary>
/// <param name="Facts">Null if the rule was not evaluated.</param>
/// <param name="Undecided">The subjects of the findings that are unknown.</param>
internal sealed record RuleAnswer(AreaFacts? Facts, IReadOnlyList<Finding> Findings, HashSet<string?> Undecided)
{
    public static readonly RuleAnswer Unknown = new(null, [], []);

    public static RuleAnswer Of(HealthRule rule, AreaFacts facts)
    {
        var threshold = Threshold.Parse(rule.Expression);
        var meets = rule.Find(facts).ToLookup(found => threshold is null ? true : threshold.Decide(found.Compared));
        var undecided = meets[true].Where(found => found.IsUnknown).Concat(meets[null]);
        return new(facts, [.. meets[true]], [.. undecided.Select(found => found.Target.Subject)]);
    }

    public bool IsUnknown(HealthProblem problem) =>
        Facts is null || Undecided.Contains(problem.Subject) || Facts.IsUnknown(problem);
}

/// <summary>Applies the rules, and remembers when each problem began.</summary>
/// <param name="report">Receives the name and the error of a rule that fails. Without it, the error is thrown.</param>
internal sealed class HealthJudge(Action<string, Exception>? report = null)
{
    /// <summary>The problems without a verdict whose start is remembered while their rule cannot tell.</summary>
    private const int MaxUndecided = 1000;

    /// <summary>A round sees a reading up to this much later than it began.</summary>
    private static readonly TimeSpan ReadingDelay = TimeSpan.FromSeconds(2);

    private Dictionary<(string Rule, string? Subject), HealthProblem> _undated = [];
    private Dictionary<string, (string Expression, TimeSpan After)> _conditions = [];

    public HealthEvaluation Judge(HealthFacts facts)
    {
        var rules = facts.Rules.Where(rule => rule.Enabled).ToList();
        var answers = rules.ToDictionary(rule => rule.Name, rule => Ask(rule, facts));
        var open = facts.Open.ToLookup(alert => alert.Rule);
        var verdicts = rules
            .SelectMany(rule => VerdictsOf(rule, answers[rule.Name], open[rule.Name], facts)
                .OrderByDescending(verdict => verdict.Problem.Value).ThenBy(verdict => verdict.Problem.Since))
            .OrderBy(verdict => ProblemGrouping.Order(verdict.Problem.Severity)).ToList();
        RememberStarts(verdicts, answers);
        var kinds = verdicts.Where(verdict => verdict.Fires).Select(verdict => verdict.Problem)
            .GroupBy(problem => (problem.Kind, problem.Severity)).ToList();
        var counts = kinds.ConvertAll(kind => new ProblemCount(kind.Key.Kind, kind.Key.Severity, kind.Count()));
        var view = new ProblemsView(facts.Now, [.. kinds.SelectMany(kind => kind)], counts) { IsLoading = facts.IsLoading };
        var conditions = rules.ToDictionary(rule => rule.Name, rule => (rule.Expression, rule.After));
        var changed = _conditions.Except(conditions).Select(rule => rule.Key).ToList();
        _conditions = conditions;
        return new(view, verdicts) { Answers = answers, Changed = changed, Conditions = conditions };
    }

    /// <summary>Whether a problem that has outlasted its rule's delay must still wait before its alert fires.</summary>
    private static bool Waits(HealthRule rule, Finding found, HealthProblem problem, AreaFacts area, HealthFacts facts)
    {
        // One reading does not show that a condition has lasted until the next poll.
        var seenUntil = new[] { facts.Now, area.ReadAt(problem) + ReadingDelay }.Min();
        var isUnconfirmed = rule.After > TimeSpan.Zero && seenUntil - problem.Since < rule.After;

        var info = problem.Info;
        var isTuned = rule.After < info.After || rule.Expression != info.Expression;
        var graceFrom = found.GraceFrom > problem.Since ? found.GraceFrom.Value : problem.Since;
        var isRoutine = !isTuned && found.Grace > TimeSpan.Zero && seenUntil < graceFrom + found.Grace
            && facts.Now < problem.Since + Finding.MaxGrace;

        var stall = facts.Areas.OfType<GatewayFacts>().FirstOrDefault()?.Stall;
        var mayBeOwnStall = facts.Now - stall?.EndedAt < StallWatch.Recovery && rule.Kind != ProblemKinds.GatewayStalled;
        return isUnconfirmed || isRoutine || mayBeOwnStall;
    }

    private static Verdict Continued(HealthRule rule, AlertView alert)
    {
        var problem = alert.Problem with { Region = null, IncidentId = alert.IncidentId };
        var fires = alert.State == AlertStates.Firing;
        return new(rule.Name, problem, fires, IsDated: false) { IsUnknown = true, HasAlert = true };
    }

    private static HealthProblem ProblemOf(HealthRule rule, Finding found, DateTimeOffset since)
    {
        var target = found.Target.For(rule.Kind);
        var isRaised = found.IsCritical && rule.Severity == ProblemSeverities.Warning;
        var severity = isRaised ? ProblemSeverities.Critical : rule.Severity;
        var advice = CauseAdvice.For(rule.Kind, rule.Advice, found.Cause);
        return new(rule.Kind, severity, target.Subject, since, found.Value, found.Detail, found.Message, advice)
        {
            Cause = found.Cause,
            Facet = target.Facet,
            Target = target,
        };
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

    /// <summary>Unknown neither raises an alert, nor lets a pending one fire, nor ends one that is open.</summary>
    private IEnumerable<Verdict> VerdictsOf(HealthRule rule, RuleAnswer answer, IEnumerable<AlertView> open, HealthFacts facts)
    {
        var now = facts.Now;
        var alerts = open.ToLookup(alert => alert.Problem.Subject);
        var unconfirmed = alerts.Select(same => same.Key).ToHashSet();
        foreach (var found in answer.Findings.Where(found => !found.IsUnknown || alerts.Contains(found.Target.Subject)))
        {
            var subject = found.Target.Subject;
            var alert = alerts[subject].FirstOrDefault();
            var earlier = alert?.Problem ?? _undated.GetValueOrDefault((rule.Name, subject));
            var since = found.Since ?? earlier?.Since ?? now;
            var problem = ProblemOf(rule, found, since) with { IncidentId = alert?.IncidentId };
            var isFiring = alert?.State == AlertStates.Firing;
            if (isFiring && found is { IsLowerBound: true, Measure: null } && found.Value < alert!.Problem.Value)
            {
                // The alert has a better estimate than this bound.
                unconfirmed.Remove(subject);
                yield return Continued(rule, alert);
                continue;
            }

            var fires = found.IsUnknown
                ? isFiring
                : now - since >= rule.After && (isFiring || !Waits(rule, found, problem, answer.Facts!, facts));
            unconfirmed.Remove(subject);
            yield return new(rule.Name, problem, fires, IsDated: found.Since is not null)
            {
                IsUnknown = found.IsUnknown,
                HasAlert = alert is not null,
            };
        }

        var kept = unconfirmed.Select(subject => alerts[subject].First());
        foreach (var alert in kept.Where(alert => answer.IsUnknown(alert.Problem)))
        {
            yield return Continued(rule, alert);
        }
    }
}
