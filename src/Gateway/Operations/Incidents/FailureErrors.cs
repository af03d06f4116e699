using Quorate.Core.StateMachine.Workflows;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>
/// Reads the most frequent errors of a problem's failed jobs or runs. Of a wave, it reads only that wave's.
/// </summary>
internal static class FailureErrors
{
    public const int MaxErrors = 10;

    /// <summary>As for a job, the beginning of a run's error defines its group.</summary>
    private const int MaxLength = 300;

    /// <summary>Whether the problem has errors that may be read now.</summary>
    public static bool CanRead(MonitoredRegion region, HealthProblem problem) => problem.Kind switch
    {
        ProblemKinds.RunsFailed => true,
        ProblemKinds.JobsFailed => region.Systems.Find(problem.Target.System)?.View is
        {
            Payloads: not PayloadPolicies.None,
            Freshness: not (SystemFreshness.Down or SystemFreshness.Denied),
        },
        _ => false,
    };

    /// <returns>Null if the system is unavailable or busy, or lists no failed jobs.</returns>
    public static async Task<(List<AlertError> Errors, string? Policy)?> ReadAsync(
        MonitoredRegion region, HealthProblem problem, CancellationToken cancel)
    {
        if (problem.Kind == ProblemKinds.RunsFailed)
        {
            return (OfRuns(region.Region.Cluster, problem), null);
        }

        if (region.Systems.Find(problem.Target.System) is not { } watch)
        {
            return null;
        }

        var queue = watch.Picture.JobQueues.GetValueOrDefault(problem.Target.Row!);
        if (RetryWave.IsIn(problem))
        {
            return ([.. queue?.Assessment.Failing?.Errors.Select(ErrorOf) ?? []], watch.View.Payloads);
        }

        try
        {
            var groups = await watch.UseAsync(system => GroupsAsync(system.Get<IJobCatalog>(), problem), cancel);

            // Expected errors are no part of the problem, unless they surge.
            var expected = problem.Evidence.Jobs?.Surged is null ? queue?.Assessment.Expected : null;
            var unexpected = groups.Where(group => group.Error != "" && !IsExpected(group, expected));
            return ([.. unexpected.Take(MaxErrors).Select(ErrorOf)], watch.View.Payloads);
        }
        catch (Exception error) when (error is RefusedRequestException or InvalidArgumentException)
        {
            // After an edit of the system, the queue can lack the state 'failed' until its alert ends.
            return null;
        }
    }

    private static async Task<IReadOnlyList<JobErrorGroup>> GroupsAsync(IJobCatalog jobs, HealthProblem problem)
    {
        var queue = problem.Target.Name!;
        await jobs.OpenAsync(queue);
        var since = problem.Failures?.NewSince;
        return (await jobs.GroupFailuresAsync(queue, JobStates.Failed, byPattern: true, since)).Groups;
    }

    /// <summary>The pattern of a group has a mask wherever its errors differ.</summary>
    private static bool IsExpected(JobErrorGroup group, ExpectedFailures? expected) =>
        expected?.Includes(group.Pattern ?? group.Error) == true;

    private static AlertError ErrorOf(JobErrorGroup group) => new(group.Pattern ?? group.Error, group.Count)
    {
        Example = group.Error,
        ExampleJob = group.ExampleJob,
        FirstAt = group.FirstAt,
        LastAt = group.LastAt,
    };

    private static List<AlertError> OfRuns(ClusterClient cluster, HealthProblem problem)
    {
        var prefix = WorkflowRun.KeyOf(problem.Subject!, "");
        var since = problem.Failures?.NewSince?.ToUnixTimeMilliseconds() ?? 0;
        var failed = ObjectMetric.Scan(cluster, (state, after) => state.Workflows.Runs(prefix, after), run => run.Key)
            .Where(run => run is { Status: RunStatus.Failed, Error: not null } && run.ChangedAt.UnixMs >= since);
        var groups = failed.GroupBy(run => JobData.Cut(ErrorPattern.Of(run.Error), MaxLength)!).Select(ErrorOf);
        return [.. groups.OrderByDescending(error => error.Count).Take(MaxErrors)];
    }

    private static AlertError ErrorOf(IGrouping<string, WorkflowRun> runs)
    {
        var example = JobData.Cut(ErrorPattern.HeadlineOf(runs.First().Error), MaxLength)!;
        var isSame = runs.All(run => run.Error == runs.First().Error);
        return new(isSame ? example : runs.Key, runs.Count())
        {
            Example = example,
            ExampleJob = runs.First().Id,
            FirstAt = DateTimeOffset.FromUnixTimeMilliseconds(runs.Min(run => run.ChangedAt.UnixMs)),
            LastAt = DateTimeOffset.FromUnixTimeMilliseconds(runs.Max(run => run.ChangedAt.UnixMs)),
        };
    }
}
