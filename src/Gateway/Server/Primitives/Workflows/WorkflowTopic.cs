using Quorate.Core.StateMachine.Workflows;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>Definitions and runs. The keys of both begin with the workflow's name, so a prefix grant selects both.</summary>
internal sealed class WorkflowTopic(ClusterClient cluster) : KeyedTopic<object, object>(Topics.Workflows, cluster)
{
    private const int SnapshotItems = 100;

    protected override string? KeyOf(StateEvent change) => change switch
    {
        WorkflowChanged workflow => workflow.Name,
        RunChanged run => WorkflowRun.KeyOf(run.Workflow, run.Id),
        _ => null,
    };

    protected override IEnumerable<object> All(ClusterState state, string prefix) =>
        state.Workflows.Range(prefix).Concat<object>(state.Workflows.Runs(prefix)).Take(SnapshotItems);

    protected override object? Find(ClusterState state, string key) =>
        Split(key) is (var workflow, { } run) ? state.Workflows.GetRun(workflow, run) : state.Workflows.Get(key);

    protected override object ViewOf(object item, ClusterState state) =>
        item is WorkflowRun run ? WorkflowViews.SummaryOf(run) : WorkflowViews.Of((Workflow)item);

    protected override object Payload(IReadOnlyList<object> items, IReadOnlyList<string> gone, long? total, ClusterState state) =>
        new WorkflowsPayload([.. items.OfType<WorkflowView>()], [.. items.OfType<RunSummary>()], [.. gone.Select(Split)]);

    private static RemovedWorkflowItem Split(string key) => key.Split('\0', 2) is [var workflow, var run] ? new(workflow, run) : new(key, null);
}
