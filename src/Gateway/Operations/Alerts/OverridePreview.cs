using Quorate.Gateway.Operations.Health;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Applies an override to the facts of the latest round, to find the alerts that it ends.</summary>
internal sealed class OverridePreview(HealthMonitor health, AlertKeeper keeper)
{
    /// <param name="rule">The rule with the new override among its others.</param>
    public AlertOverrideChange Of(HealthRule rule, AlertOverrideView added, Rights rights)
    {
        var evaluation = health.Latest;
        var facts = evaluation.Answers.GetValueOrDefault(rule.Name)?.Facts?.Whole();
        var answer = facts is null ? RuleAnswer.Unknown : RuleAnswer.Of(rule, facts);
        var findings = answer.Findings.ToLookup(found => found.Target.Subject);

        // A burst has problems without an alert, and an alert can outlast its problem.
        var problems = evaluation.Verdicts.Where(verdict => verdict.Rule == rule.Name && verdict.Fires);
        var alerts = keeper.Open().Where(alert => alert.Rule == rule.Name && alert.State == AlertStates.Firing);
        var firing = problems.Select(verdict => verdict.Problem)
            .UnionBy(alerts.Select(alert => alert.Problem), problem => problem.Subject)
            .Where(problem => IsAffected(problem.Target))
            .ToList();
        var ending = firing.FindAll(Ends);
        var measures = evaluation.Highest.Of(rule.Name).Where(each => IsAffected(each.Target));
        return new(added, [.. ending.Take(Visibility.ShownOfAKind)], ending.Count, firing.Count - ending.Count)
        {
            Highest = measures.Max(each => (double?)each.Value),
        };

        bool IsAffected(ProblemTarget target) =>
            rule.For(target).Applied == added && rights.SeesProblem(rule.Kind, target.Subject);

        bool Ends(HealthProblem problem)
        {
            var applied = rule.For(problem);
            if (!applied.Enabled)
            {
                return true;
            }

            if (answer.IsUnknown(problem) || evaluation.HasWorsened(problem))
            {
                return false;
            }

            return findings[problem.Subject].All(found => facts!.Now - (found.Since ?? problem.Since) < applied.After);
        }
    }
}
