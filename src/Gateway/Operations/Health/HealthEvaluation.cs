using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Health.Resting;

namespace Quorate.Gateway.Operations.Health;

/// <summary>A problem that a rule finds now, or whose end the rule cannot confirm.</summary>
/// <param name="Fires">It has lasted as long as the rule asks for.</param>
/// <param name="IsDated">The facts say when it began, so no gateway has to remember that.</param>
internal sealed record Verdict(string Rule, HealthProblem Problem, bool Fires, bool IsDated)
{
    /// <summary>What ends sooner is not worth calling pending.</summary>
    public static readonly TimeSpan Noteworthy = TimeSpan.FromSeconds(10);

    /// <summary>The rule cannot tell whether the problem persists. The verdict continues an open alert.</summary>
    public bool IsUnknown { get; init; }

    public bool HasAlert { get; init; }

    public ProblemKey Key => new(Rule, Problem.Subject);

    /// <summary>When its object was read.</summary>
    public DateTimeOffset? ReadAt { get; init; }

    /// <summary>As <see cref="ReadAt"/>, but not before the round that dated the problem by that reading.</summary>
    public DateTimeOffset? MeasuredAt => ReadAt < Problem.Since ? Problem.Since : ReadAt;

    /// <summary>What to remember about the problem once it has been reported.</summary>
    public ProblemNote Note { get; init; } = new(Problem.Since);

    /// <summary>Null unless the problem is dormant, or would be with that option.</summary>
    public DateTimeOffset? IdleSince { get; init; }

    /// <summary>Whether it is idle, and was there before the gateway watched its object.</summary>
    public bool IsOld { get; init; }

    /// <summary>Why the option <c>dormant</c> keeps the problem quiet; otherwise null.</summary>
    public AlertEnding? Quiet { get; init; }
}

/// <param name="Verdicts">Most severe first. Work that is done in every round reads <see cref="Judged"/> instead.</param>
internal sealed record HealthEvaluation(ProblemsView View, IReadOnlyList<Verdict> Verdicts)
{
    /// <summary>The verdicts that do not rest, most severe first. They include all that have an alert.</summary>
    public IReadOnlyList<Verdict> Judged { get; init; } = Verdicts;

    public RestingVerdicts Resting { get; init; } = RestingVerdicts.None;

    /// <summary>By the name of each enabled rule. The answers omit the resting objects.</summary>
    public IReadOnlyDictionary<string, RuleAnswer> Answers { get; init; } = new Dictionary<string, RuleAnswer>();

    /// <summary>The problems that are dormant, and those that would be in a system without that option.</summary>
    public IReadOnlyList<DormantProblem> Dormant { get; init; } = [];

    /// <summary>
    /// The problems that are not among the verdicts, because they are dormant or their failures have stopped.
    /// </summary>
    public IReadOnlyDictionary<ProblemKey, Verdict> Quiet { get; init; } = new Dictionary<ProblemKey, Verdict>();

    /// <summary>
    /// Whether the rule cannot tell that the problem has ended. A deleted or disabled rule has no problems.
    /// </summary>
    public bool IsUnknown(string rule, HealthProblem problem)
    {
        if (!Answers.TryGetValue(rule, out var answer))
        {
            return View.IsLoading;
        }

        return !Quiet.ContainsKey(new(rule, problem.Subject)) && !IsOff(rule, problem) && answer.IsUnknown(problem);
    }

    /// <summary>Whether an override turns a rule off for the object of a problem.</summary>
    public bool IsOff(string rule, HealthProblem problem) => RuleOf(rule, problem) is { Enabled: false };

    /// <summary>A rule as it applies to the object of a problem; null if the rule is disabled or deleted.</summary>
    public HealthRule? RuleOf(string rule, HealthProblem problem) => Rules.GetValueOrDefault(rule)?.For(problem);

    /// <summary>Whether a reading after some time shows the end of a problem that has no verdict.</summary>
    public bool HasEnded(ProblemKey key, DateTimeOffset after)
    {
        if (!Answers.TryGetValue(key.Rule, out var answer))
        {
            return !View.IsLoading;
        }

        if (answer.Tolerated.Contains(key.Subject))
        {
            return false;
        }

        var problem = HealthProblems.Of(answer.Kind, "", ProblemTarget.OfSubject(answer.Kind, key.Subject), after);
        return !answer.IsUnknown(problem) && answer.Facts!.ReadAt(problem) > after;
    }

    /// <summary>The enabled rules by name.</summary>
    public IReadOnlyDictionary<string, HealthRule> Rules { get; init; } = new Dictionary<string, HealthRule>();

    /// <summary>The <see cref="Rules"/> of the previous evaluation.</summary>
    public IReadOnlyDictionary<string, HealthRule> EarlierRules { get; init; } = new Dictionary<string, HealthRule>();

    public HighestMeasures Highest { get; init; } = new();

    /// <summary>The ending of an alert that a change of its rule or of an override has ended.</summary>
    /// <param name="rule">As it now applies to the alert's object.</param>
    public static AlertEnding EndingByChange(HealthRule rule)
    {
        var change = rule.Applied switch
        {
            null => "changed",
            { Enabled: false } => "turned off for this object by an override",
            _ => "adjusted for this object by an override",
        };
        return new(AlertEndings.RuleChanged, $"The rule {rule.Name} was {change}. Its condition may still hold.");
    }

    /// <summary>Whether a problem is only absent because a worse one of the same object has replaced it.</summary>
    public bool HasWorsened(HealthProblem problem) => problem.Info.WorsensTo.Any(kind =>
        !Quiet.ContainsKey(new(kind, problem.Subject))
        && Answers.TryGetValue(kind, out var worse)
        && (worse.Findings.Any(found => found.Target.Subject == problem.Subject)

            // An override of the worse rule is no recovery.
            || (worse.Tolerated.Contains(problem.Subject) && RuleOf(kind, problem)?.Applied is not null)));

    public bool HasSameProblems(HealthEvaluation other) =>
        Resting == other.Resting && View.IsLoading == other.View.IsLoading && Firing().SequenceEqual(other.Firing());

    /// <summary>The firing problems that do not rest.</summary>
    public IEnumerable<HealthProblem> Firing() =>
        Judged.Where(verdict => verdict.Fires).Select(verdict => verdict.Problem);

    public AlertEvidence? EvidenceOf(AlertView alert) => Answers.GetValueOrDefault(alert.Rule)?.Facts?.EvidenceOf(alert.Problem);

    /// <summary>Describes the end of an alert whose problem is absent for the first time.</summary>
    public AlertEnding EndingOf(AlertView alert)
    {
        if (!Answers.TryGetValue(alert.Rule, out var answer) || RuleOf(alert.Rule, alert.Problem) is not { } rule)
        {
            var message = $"The rule {alert.Rule} was disabled or deleted. Its condition may still hold.";
            return new(AlertEndings.RuleChanged, message);
        }

        var earlier = EarlierRules.GetValueOrDefault(alert.Rule)?.For(alert.Problem) ?? rule;
        if (!rule.Enabled || rule.Condition != earlier.Condition)
        {
            return EndingByChange(rule);
        }

        // If an operator has removed a wave, the older failures that remain are not why its alert ends.
        var quiet = Quiet.GetValueOrDefault(ProblemKey.Of(alert));
        var wasRemoved = quiet?.Problem.Failures?.LastAt < alert.Problem.Failures?.NewSince;
        if (quiet is not null && !wasRemoved)
        {
            return quiet.Quiet!;
        }

        return answer.Facts?.EndingOf(alert.Problem) ?? AlertEndings.Plain;
    }
}

/// <summary>What one rule has found, and what it cannot tell.</summary>
/// <param name="Facts">Null if the rule was not evaluated.</param>
/// <param name="Undecided">The subjects of the findings that are unknown.</param>
internal sealed record RuleAnswer(AreaFacts? Facts, IReadOnlyList<Finding> Findings, HashSet<string?> Undecided)
{
    public static readonly RuleAnswer Unknown = new(null, [], []);

    /// <summary>The kind of the rule's problems.</summary>
    public string Kind { get; private init; } = "";

    /// <summary>The subjects of the findings that only a raised threshold or an override leaves out.</summary>
    public HashSet<string?> Tolerated { get; private init; } = [];

    public static RuleAnswer Of(HealthRule rule, AreaFacts facts)
    {
        facts = facts with { Overrides = rule.Overrides };
        var threshold = Threshold.Parse(rule.Expression);
        var meets = rule.Find(facts).ToLookup(Meets);
        var undecided = meets[true].Where(found => found.IsUnknown).Concat(meets[null]);
        var preset = Threshold.DefaultOf(rule.Kind);
        var tolerated = meets[false].Where(found => !found.IsAllowed && preset?.Decide(found.Compared) == true);
        return new(facts, [.. meets[true]], [.. undecided.Select(found => found.Target.Subject)])
        {
            Kind = rule.Kind,
            Tolerated = [.. tolerated.Select(found => found.Target.Subject)],
        };

        bool? Meets(Finding found)
        {
            var applied = rule.For(found.Target);
            if (!applied.Enabled || found.Compared.Value <= applied.Floor || (found.IsAllowed && applied.HasGrace))
            {
                return false;
            }

            var own = applied.Expression == rule.Expression ? threshold : Threshold.Parse(applied.Expression);
            return own is null ? true : own.Decide(found.Compared);
        }
    }

    public bool IsUnknown(HealthProblem problem) =>
        Facts is null || Undecided.Contains(problem.Subject) || Facts.IsUnknown(problem);
}
