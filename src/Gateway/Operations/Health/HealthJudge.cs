namespace Quorate.Gateway.Health;

/// <summary>What a rule finds now.</summary>
/// <param name="Fires">It has lasted as long as the rule asks for.</param>
/// <param name="IsDated">The state says since when it is so; nobody has to remember.</param>
internal sealed record Verdict(string Rule, HealthProblem Problem, bool Fires, bool IsDated);

/// <summary>Applies the rules, and remembers since when each problem is there. Problems and alerts come from this one evaluation.</summary>
internal sealed class HealthJudge
{
    private Dictionary<(string Rule, string? Subject), DateTimeOffset> _since = [];

    /// <summary>All of the last evaluation, the worst first.</summary>
    public IReadOnlyList<Verdict> Verdicts { get; private set; } = [];

    public ProblemsView Judge(HealthFacts facts)
    {
        var since = new Dictionary<(string Rule, string? Subject), DateTimeOffset>();
        Verdicts = [.. facts.Rules.Where(rule => rule.Enabled).SelectMany(rule =>
            from found in rule.Problems(facts)
            let severity = found.IsCritical && rule.Severity == ProblemSeverities.Warning ? ProblemSeverities.Critical : rule.Severity
            let began = found.Since ?? Remember((rule.Name, found.Subject))
            let advice = CauseAdvice.For(rule, found.Cause)
            let problem = new HealthProblem(rule.Kind, severity, found.Subject, began, found.Value, found.Detail, found.Message, advice)
            {
                Cause = found.Cause,
                Facet = ProblemTargets.Of(rule.Kind, found.Subject)?.Facet,
            }
            orderby problem.Value descending, problem.Since
            select new Verdict(rule.Name, problem, facts.Now - problem.Since >= rule.After, found.Since is not null))
            .OrderBy(verdict => ProblemGrouping.Order(verdict.Problem.Severity))];
        _since = since;
        var kinds = Verdicts.Where(verdict => verdict.Fires).Select(verdict => verdict.Problem).GroupBy(problem => (problem.Kind, problem.Severity)).ToList();
        return new ProblemsView(facts.Now, [.. kinds.SelectMany(kind => kind)], kinds.ConvertAll(kind => new ProblemCount(kind.Key.Kind, kind.Key.Severity, kind.Count())));

        DateTimeOffset Remember((string Rule, string? Subject) problem) => since[problem] = facts.Known.GetValueOrDefault(problem, _since.GetValueOrDefault(problem, facts.Now));
    }
}
