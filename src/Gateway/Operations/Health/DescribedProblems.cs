using Quorate.Gateway.Operations.Health.Recency;

namespace Quorate.Gateway.Operations.Health;

/// <summary>
/// Turns findings into problems. A problem remains the same instance while its finding and its rule are unchanged.
/// </summary>
internal sealed class DescribedProblems
{
    private readonly Dictionary<ProblemKey, Described> _known = [];
    private long _evaluation;

    /// <summary>Forgets the problems that the previous evaluation did not have.</summary>
    public void BeginEvaluation()
    {
        foreach (var (key, described) in _known)
        {
            if (described.Evaluation != _evaluation)
            {
                _known.Remove(key);
            }
        }

        if (_known.Capacity > 4 * Math.Max(_known.Count, 100))
        {
            _known.TrimExcess();
        }

        _evaluation++;
    }

    public HealthProblem Of(HealthRule rule, Finding found, DateTimeOffset since)
    {
        var isRaised = found.IsCritical && rule.Severity == ProblemSeverities.Warning;
        var severity = isRaised ? ProblemSeverities.Critical : rule.Severity;
        var key = new ProblemKey(rule.Name, found.Target.Subject);
        if (!_known.TryGetValue(key, out var known) || !known.Is(rule, found, severity, since))
        {
            known = new(found.Target, rule.Advice, Describe(rule, found, severity, since));
            _known[key] = known;
        }

        known.Evaluation = _evaluation;
        return known.Problem;
    }

    private static HealthProblem Describe(HealthRule rule, Finding found, string severity, DateTimeOffset since)
    {
        var problem = HealthProblems.Of(rule.Kind, severity, found.Target, since).With(found.Evidence) with
        {
            Value = found.Value,
            Cause = found.Cause,
            IsAtLeast = found.IsValueAtLeast,
            Unreadable = found.Unreadable,
        };
        return problem with { Advice = CauseAdvice.For(rule.Kind, rule.Advice, problem.SpecificCause) };
    }

    private sealed class Described(ProblemTarget target, string advice, HealthProblem problem)
    {
        public HealthProblem Problem => problem;

        /// <summary>The last evaluation that had the problem.</summary>
        public long Evaluation { get; set; }

        public bool Is(HealthRule rule, Finding found, string severity, DateTimeOffset since) =>
            problem.Since == since && problem.Value == found.Value && problem.Severity == severity && problem.Kind == rule.Kind
            && problem.Cause == found.Cause && problem.IsAtLeast == found.IsValueAtLeast && problem.Unreadable == found.Unreadable
            && advice == rule.Advice && target == found.Target && problem.Evidence == found.Evidence;
    }
}
