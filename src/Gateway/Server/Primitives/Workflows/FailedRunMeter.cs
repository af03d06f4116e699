using System.Diagnostics.Metrics;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Gateway.Metrics;

namespace Quorate.Gateway.Workflows;

/// <summary>The failed runs of one workflow that still need attention.</summary>
internal sealed record FailedRuns(string Workflow, int Count);

/// <summary>Counts the recent failures of each workflow.</summary>
internal sealed class FailedRunMeter(ClusterClient cluster, TimeProvider time) : IObjectInstruments
{
    public const string Name = "quorate_workflow_failed_runs";

    private const string Label = "workflow";
    private const int MaxTracked = 100;

    private static readonly TimeSpan Recent = TimeSpan.FromHours(1);

    public IEnumerable<ObjectMetric> Metrics =>
    [
        new(
            Name,
            "Runs of a workflow that failed in the last hour or since its last completed run. A workflow without such runs has no series.",
            [Label],
            () => Read(cluster, time.GetUtcNow()).OrderByDescending(each => each.Count).Take(MaxTracked).Select(Measure),
            _ => Read(cluster, time.GetUtcNow()).Select(Measure)),
    ];

    public static List<FailedRuns> Read(ClusterClient cluster, DateTimeOffset now) => cluster.Peek(state => state.Workflows.Count(RunStatus.Failed)) == 0
        ? []
        : Count(
            ObjectMetric.Scan(cluster, (state, after) => state.Workflows.Runs("", after), run => run.Key)
                .Select(run => (run.Workflow.Name, run.Status, run.ChangedAt.UnixMs)),
            now);

    /// <summary>A workflow that runs once a day stays failed until a run completes.</summary>
    public static List<FailedRuns> Count(IEnumerable<(string Workflow, RunStatus Status, long ChangedAtMs)> runs, DateTimeOffset now) =>
    [
        .. from run in runs
           where run.Status is RunStatus.Failed or RunStatus.Completed
           group run by run.Workflow into ended
           let completedAt = ended.Max(run => run.Status == RunStatus.Completed ? run.ChangedAtMs : 0)
           let since = Math.Min(completedAt, (now - Recent).ToUnixTimeMilliseconds())
           let failed = ended.Count(run => run.Status == RunStatus.Failed && run.ChangedAtMs > since)
           where failed > 0
           select new FailedRuns(ended.Key, failed),
    ];

    public void Register(GatedMeter meter) => Metrics.Single().Register(meter);

    private static Measurement<double> Measure(FailedRuns runs) => new(runs.Count, new KeyValuePair<string, object?>(Label, runs.Workflow));
}
