using System.Diagnostics.Metrics;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>The failed runs of one workflow that still need attention.</summary>
internal sealed record FailedRuns(string Workflow, int Count)
{
    public FailureTimes? Times { get; init; }
}

/// <summary>Counts the recent failures of each workflow.</summary>
internal sealed class FailedRunMeter(ClusterClient cluster, TimeProvider time) : IObjectInstruments
{
    public const string Name = "quorate_workflow_failed_runs";

    private const string Label = "workflow";
    private const int MaxTracked = 100;

    private static readonly TimeSpan Recent = TimeSpan.FromHours(1);

    private readonly ThrottledScan<List<FailedRuns>> _scan = new(() => Scan(cluster, time.GetUtcNow()), time);
    private readonly ThrottledScan<List<DateTimeOffset>> _stuck = new(() => ScanStuck(cluster), time);

    public IEnumerable<ObjectMetric> Metrics =>
    [
        new(
            Name,
            "Runs of a workflow that failed in the last hour or since its last completed run. A workflow without such runs has no series.",
            [Label],
            () => Read().OrderByDescending(each => each.Count).Take(MaxTracked).Select(Measure),
            _ => Read().Select(Measure)),
    ];

    public List<FailedRuns> Read() => _scan.Read();

    /// <summary>When the compensation of each stuck run failed; null if there is none.</summary>
    public FailureTimes? ReadStuck() => FailureTimes.Of(_stuck.Read());

    /// <summary>A workflow that runs once a day stays failed until a run completes.</summary>
    public static List<FailedRuns> Count(IEnumerable<(string Workflow, RunStatus Status, long ChangedAtMs)> runs, DateTimeOffset now)
    {
        var (completedAt, failed) = (new Dictionary<string, long>(), new List<(string Workflow, long AtMs)>());
        foreach (var (workflow, status, atMs) in runs)
        {
            if (status == RunStatus.Failed)
            {
                failed.Add((workflow, atMs));
            }
            else if (status == RunStatus.Completed && atMs > completedAt.GetValueOrDefault(workflow))
            {
                completedAt[workflow] = atMs;
            }
        }

        var recentMs = (now - Recent).ToUnixTimeMilliseconds();
        return
        [
            .. failed.Where(run => run.AtMs > Math.Min(completedAt.GetValueOrDefault(run.Workflow), recentMs))
                .GroupBy(run => run.Workflow, run => DateTimeOffset.FromUnixTimeMilliseconds(run.AtMs))
                .Select(times => new FailedRuns(times.Key, times.Count()) { Times = FailureTimes.Of(times) }),
        ];
    }

    public void Register(GatedMeter meter) => Metrics.Single().Register(meter);

    private static List<FailedRuns> Scan(ClusterClient cluster, DateTimeOffset now) => cluster.Peek(state => state.Workflows.Count(RunStatus.Failed)) == 0
        ? []
        : Count(
            ObjectMetric.Scan(cluster, (state, after) => state.Workflows.Runs("", after), run => run.Key)
                .Select(run => (run.Workflow.Name, run.Status, run.ChangedAt.UnixMs)),
            now);

    private static List<DateTimeOffset> ScanStuck(ClusterClient cluster)
    {
        if (cluster.Peek(state => state.Workflows.Count(RunStatus.Stuck)) == 0)
        {
            return [];
        }

        var stuck = ObjectMetric.Scan(cluster, (state, after) => state.Workflows.Runs("", after), run => run.Key)
            .Where(run => run.Status == RunStatus.Stuck);
        return [.. stuck.Select(run => DateTimeOffset.FromUnixTimeMilliseconds(run.ChangedAt.UnixMs))];
    }

    private static Measurement<double> Measure(FailedRuns runs) => new(runs.Count, new KeyValuePair<string, object?>(Label, runs.Workflow));
}
