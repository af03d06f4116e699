using Quorate.Gateway.Systems;
using static Quorate.Contracts.ProblemTarget;
using static Quorate.Gateway.Health.Finding;

namespace Quorate.Gateway.Health;

/// <summary>Job queues. A value that is not available raises no problem.</summary>
internal sealed class JobRules(SystemRules systems) : IRuleArea
{
    private readonly JobWaits _waits = new();

    public AreaFacts Read(DateTimeOffset now)
    {
        var facts = systems.Read(now);
        return new Facts(_waits.Observe(facts.Systems), facts);
    }

    [Finds(ProblemKinds.JobsUnattended)]
    public static IEnumerable<Finding> Unattended(Facts facts) =>
        from queue in facts.Queues
        where IsUnattended(queue.Jobs)
        select new Finding(Of(queue.Row), $"{NameOf(queue)} has {ReadyOf(queue)} but no worker.", queue.Jobs.Ready)
        {
            Activity = queue.Activity,
            ReadAt = queue.ReadAt,
        };

    /// <summary>A paused queue that keeps growing still fills the memory of Redis.</summary>
    [Finds(ProblemKinds.JobsGrowing)]
    public static IEnumerable<Finding> Growing(Facts facts) =>
        from queue in facts.Queues
        where queue.Row.Trend?.GrowthPerSecond is null or > 0 && !IsUnattended(queue.Jobs)
        let message =
            $"{NameOf(queue)}{(queue.Jobs.IsPaused == true ? " is paused and" : "")} keeps growing: it has {ReadyOf(queue)}."
        select OfGrowth(Of(queue.Row), message, queue.Jobs.Ready, queue.Row.Trend, queue.ReadAt);

    /// <summary>Without enqueue times, the wait is the time since the ready jobs last decreased.</summary>
    [Finds(ProblemKinds.JobsBehind)]
    public static IEnumerable<Finding> Behind(Facts facts) =>
        from queue in facts.Queues
        where queue.Jobs is { Ready: > 0, IsPaused: not true, Workers: not 0 }
        let wait = queue.ReadAt - (queue.EmptyAt > queue.Row.OldestAt ? queue.EmptyAt.Value : queue.Row.OldestAt ?? queue.FellAt)
        let evidence = queue.Row.OldestAt is null ? "Their number has not decreased for" : "The oldest has waited"
        let workers = queue.Jobs.Workers is null ? " The number of workers is not available." : ""
        let isBound = queue.Row.OldestAt is null && (queue.IsFirstWait || queue.HadTimes)
        let minutes = new Estimate(wait.TotalSeconds, isBound).Qualifier + Many((long)wait.TotalMinutes, "minute")
        let message = $"{NameOf(queue)} is backlogged: it has {ReadyOf(queue)}. {evidence} {minutes}.{workers}"
        select new Finding(Of(queue.Row), message, queue.Jobs.Ready, Measure: wait.TotalSeconds)
        {
            IsLowerBound = isBound,
            Activity = queue.Activity,
            ReadAt = queue.ReadAt,
            Grace = WhileDraining(queue.Row.Trend),
        };

    [Finds(ProblemKinds.JobsFailed)]
    public static IEnumerable<Finding> Failed(Facts facts)
    {
        var retried = facts.Open.Select(alert => alert.Problem).Where(RetryWave.IsIn)
            .Select(problem => problem.Subject).ToHashSet();
        foreach (var queue in facts.Queues)
        {
            var jobs = queue.Jobs;
            if (jobs.RetryWave is { } wave && !AreDying(queue, wave))
            {
                yield return OfRetries(queue, wave);
            }
            else if (jobs.Failed is > 0 and { } failed && !(jobs.AreRetriesUnknown && retried.Contains(queue.Row.Id)))
            {
                yield return new(Of(queue.Row), $"{NameOf(queue)} has {Many(failed, "failed job")}.", failed)
                {
                    Failures = jobs.FailureTimes,
                    ReadAt = jobs.FailuresReadAt ?? queue.ReadAt,
                };
            }
        }
    }

    [Finds(ProblemKinds.JobsPaused)]
    public static IEnumerable<Finding> Paused(Facts facts) =>
        from queue in facts.Queues
        where queue.Jobs is { Ready: > 0, IsPaused: true }
        select new Finding(Of(queue.Row), $"{NameOf(queue)} is paused and has {ReadyOf(queue)}.", queue.Jobs.Ready)
        {
            Activity = queue.Activity,
            ReadAt = queue.ReadAt,
        };

    /// <summary>Whether many jobs have just run out of retries. Their wave is then the more important one.</summary>
    private static bool AreDying(JobQueueFacts queue, RetryWave wave)
    {
        var from = Math.Max(wave.Since.ToUnixTimeSeconds(), queue.ReadAt.ToUnixTimeSeconds() - FailureWave.MinQuiet);
        return queue.Jobs.FailureTimes?.CountSince(from) >= Math.Max(FailureSurge.MinCount, wave.Count / 4);
    }

    /// <summary>The two counts are not added, so each must meet a raised threshold by itself.</summary>
    private static Finding OfRetries(JobQueueFacts queue, RetryWave wave)
    {
        var failed = queue.Jobs.Failed ?? 0;
        var count = (wave.IsAtLeast ? "at least " : "") + Many(wave.Count, "failing job");
        var others = failed > 0 ? $", and {Many(failed, "failed job")} with none" : "";
        var message = $"{NameOf(queue)} has {count} with retries left{others}.";
        return new(Of(queue.Row), message, wave.Count, wave.State, Measure: Math.Max(wave.Count, failed))
        {
            Failures = FailureTimes.Of([wave.Since, wave.LastAt], wave.IsAtLeast),
            ReadAt = queue.ReadAt,
        };
    }

    private static bool IsUnattended(JobQueueView jobs) => jobs is { Ready: > 0, Workers: 0, IsPaused: not true };

    /// <summary>A Celery queue has the state <c>failed</c> only while the gateway may watch it.</summary>
    private static bool IsNoLongerWatched(HealthProblem problem, JobQueueView? jobs) =>
        problem.Kind == ProblemKinds.JobsFailed && jobs is { States: [_, ..] }
        && !jobs.States.Contains(JobStates.Failed);

    private static string NameOf(JobQueueFacts queue) => $"Job queue '{queue.Row.Name}' in {queue.Row.System}";

    private static string ReadyOf(JobQueueFacts queue) => Many(queue.Jobs.Ready ?? 0, "ready job");

    public sealed record Facts(IReadOnlyList<JobQueueFacts> Queues, SystemFacts Systems) : AreaFacts
    {
        private readonly Lazy<ILookup<string?, JobQueueFacts>> _byRow =
            new(() => Queues.ToLookup(queue => (string?)queue.Row.Id));

        public override bool IsUnknown(HealthProblem problem)
        {
            var facts = _byRow.Value[problem.Target.Row].FirstOrDefault();
            var jobs = facts?.Jobs;

            // While the workers are unknown, only a decrease of the ready jobs proves that one has arrived.
            if (problem.Kind == ProblemKinds.JobsUnattended && jobs is { Ready: > 0, Workers: null, IsPaused: not true }
                && (facts!.IsFirstWait || facts.FellAt <= problem.Since))
            {
                return true;
            }

            if (RetryWave.IsIn(problem))
            {
                return jobs?.AreRetriesUnknown == true || Systems.IsUnknown(problem);
            }

            if (IsNoLongerWatched(problem, jobs))
            {
                return false;
            }

            var count = problem.Kind == ProblemKinds.JobsFailed ? jobs?.Failed : jobs?.Ready;
            return (jobs is not null && count is null) || Systems.IsUnknown(problem);
        }

        public override DateTimeOffset ReadAt(HealthProblem problem) => (Systems with { Now = Now }).ReadAt(problem);

        public override SystemPicture? SystemOf(ProblemTarget target) => Systems.SystemOf(target);

        public override AlertEvidence? EvidenceOf(HealthProblem problem) => Systems.EvidenceOf(problem);

        public override AlertEnding? EndingOf(HealthProblem problem)
        {
            var jobs = _byRow.Value[problem.Target.Row].FirstOrDefault()?.Jobs;
            if (RetryWave.IsIn(problem) && jobs is { RetryWave: null })
            {
                return new(
                    AlertEndings.Cleared,
                    "The jobs had stopped failing. They had succeeded, were removed, or were waiting for a later retry.");
            }

            if (IsNoLongerWatched(problem, jobs))
            {
                return new(AlertEndings.Unobserved, "The gateway no longer watched Celery. Failed tasks can remain.");
            }

            return Systems.EndingOf(problem);
        }
    }
}
