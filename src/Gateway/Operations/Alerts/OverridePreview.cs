using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Operations.Health;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Applies an override to the facts of the latest round, to find the alerts that it ends.</summary>
internal sealed class OverridePreview(HealthMonitor health, AlertKeeper keeper, SystemSet systems)
{
    /// <summary>The queues whose failed jobs one preview reads. The alerts of further ones count as remaining.</summary>
    private const int MaxQueues = 20;

    /// <param name="rule">The rule with the new override among its others.</param>
    public async Task<AlertOverrideChange> OfAsync(HealthRule rule, AlertOverrideView added, HttpContext context)
    {
        var rights = context.Rights();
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
        foreach (var problem in firing.Except(ending).Where(_ => added.ExpectedErrors is not null).Take(MaxQueues).ToList())
        {
            if (await HasOnlyExpectedErrorsAsync(problem, added.ExpectedErrors!, context))
            {
                ending.Add(problem);
            }
        }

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

            return findings[problem.Subject].All(found => facts!.Now - (found.Since ?? problem.Since) < found.Under(rule).After);
        }
    }

    private async Task<bool> HasOnlyExpectedErrorsAsync(HealthProblem problem, IReadOnlyList<string> errors, HttpContext context)
    {
        var watch = systems.Find(problem.Target.System);
        var queue = watch?.Picture.JobQueues.GetValueOrDefault(problem.Target.Row!)?.Assessment;

        // The errors that already apply end nothing. A system that is down must not prevent the change.
        if (queue is null || queue.Expected?.Errors.SequenceEqual(errors) == true || SystemReach.IsDown(watch!.View))
        {
            return false;
        }

        var expected = new ExpectedFailures(errors, default);
        var retried = queue.Retries.Jobs.Values.Where(job => job.MayWait && job.FirstAt >= queue.Failing?.From);
        if (retried.Count(job => !expected.Includes(job.Job.Error)) >= RetryWave.FewJobs)
        {
            return false;
        }

        var failed = await watch.UseAsync(system => system.Get<IJobCatalog>().ReadErrorsAsync(queue.Queue.Name), context);
        return failed.Jobs.All(job => expected.Includes(job.Error));
    }
}
