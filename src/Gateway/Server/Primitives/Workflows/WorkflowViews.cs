using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Server.Primitives.Workflows;

/// <summary>Workflows in the words of the contract.</summary>
internal static class WorkflowViews
{
    private static readonly JsonElement Null = JsonElement.Parse("null");

    public static string WordOf(Enum value) => value.ToString().ToLowerInvariant();

    public static WorkflowView Of(Workflow workflow) => new(workflow.Name, workflow.Version, [.. workflow.Steps.Select(step => Of(step, workflow))], workflow.TimeoutMs, workflow.KeepMs)
    {
        Revision = ObjectRevision.Of(workflow),
    };

    public static RunResponse Of(WorkflowResult.Accepted accepted) => new(accepted.Workflow, accepted.Run, WordOf(accepted.Status), accepted.Changed);

    public static RunView Of(WorkflowRun run, LeaseCalendar calendar) => new(
        run.Workflow.Name, run.Id, run.Workflow.Version, WordOf(run.Status), run.Revision, Payloads.ViewOf(run.Input), Times.Of(run.StartedAt), run.HasEnded ? Times.Of(run.ChangedAt) : null, run.Error, run.CanResume,
        [.. run.Steps.Zip(run.Workflow.Steps, (state, step) => new StepView(
            Of(step, run.Workflow), WordOf(state.Status), state.Compensates, state.Attempts, Payloads.ViewOf(state.Output), Times.Of(state.Due, calendar), state.Proposal, [.. state.History.Select(Of)]))])
    {
        ContentRevision = ContentRevision.Of(run),
    };

    public static RunSummary SummaryOf(WorkflowRun run) => new(
        run.Workflow.Name, run.Id, WordOf(run.Status), [.. ActiveSteps(run)], run.Steps.Count(step => step.Status == StepStatus.Completed), run.Steps.Length, Times.Of(run.StartedAt), Times.Of(run.ChangedAt), run.Error)
    {
        Version = run.Workflow.Version,
    };

    public static IEnumerable<string> ActiveSteps(WorkflowRun run) => run.Workflow.Steps.Where((_, place) => run.Steps[place].IsActive).Select(step => step.Name);

    public static WorkflowTask Of(string queue, WorkflowResult.Taken task, WorkflowRun? run, LeaseCalendar calendar) => new(
        queue, task.Workflow, task.Run, task.Step, task.Compensates, task.Attempt, task.IdempotencyKey, task.Token, Times.Of(task.Until, calendar), Payloads.ViewOf(task.Input),
        task.Outputs.ToDictionary(each => each.Step, each => Payloads.ViewOf(each.Output) ?? Null),
        run?.Workflow.Steps.FirstOrDefault(step => step.Name == task.Step)?.TimeoutMs)
    {
        Version = run?.Workflow.Version,
        TraceParent = run?.TraceParent,
    };

    private static StepTransitionView Of(StepTransition each) => new(Times.Of(each.At), WordOf(each.Status), each.Compensates, each.Detail, each.Status == StepStatus.Running ? each.Number : null);

    private static StepDefinition Of(WorkflowStep step, Workflow workflow)
    {
        var bare = new StepDefinition(step.Name, [.. step.After.Select(before => workflow.Steps[before].Name)], WordOf(step.Kind), TimeoutMs: step.TimeoutMs);
        return step.Kind switch
        {
            StepKind.Task => bare with { Queue = step.Queue, Compensation = step.Compensation, MaxAttempts = step.MaxAttempts, BackoffMs = step.DelayMs },
            StepKind.Timer => bare with { DelayMs = step.DelayMs },
            StepKind.Approval => bare with { Voters = step.Voters, Quorum = step.Quorum },
            _ => bare,
        };
    }
}

internal sealed class WorkflowsTable : ITable<Workflow>
{
    public static IReadOnlyDictionary<string, Func<Workflow, long?>> Figures { get; } = new Dictionary<string, Func<Workflow, long?>> { ["version"] = each => each.Version, ["steps"] = each => each.Steps.Count };

    public static string NameOf(Workflow item) => item.Name;

    public static IEnumerable<string?> TextsOf(Workflow item) => [item.Name, .. item.Steps.Select(step => step.Queue)];
}

internal sealed class RunsTable : ITable<WorkflowRun>
{
    private static readonly RunStatus[] ByUrgency = [RunStatus.Stuck, RunStatus.Failed, RunStatus.Compensating, RunStatus.Running, RunStatus.Cancelled, RunStatus.Completed];

    public static IReadOnlyDictionary<string, Func<WorkflowRun, long?>> Figures { get; } = new Dictionary<string, Func<WorkflowRun, long?>>
    {
        ["status"] = run => Array.IndexOf(ByUrgency, run.Status),
        ["startedAt"] = run => run.StartedAt.UnixMs,
        ["changedAt"] = run => run.ChangedAt.UnixMs,
    };

    public static string NameOf(WorkflowRun item) => item.Key;

    public static IEnumerable<string?> TextsOf(WorkflowRun item) => [item.Key, item.Error, .. WorkflowViews.ActiveSteps(item)];
}
