namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Workflows = Api + "/workflows";
    public const string Runs = Api + "/workflow-runs";
    public const string TaskQueues = Api + "/task-queues";

    public static string Workflow(string name) => $"{Workflows}/{Segment(name)}";

    public static string Run(string workflow, string id) => $"{Workflow(workflow)}/runs/{Segment(id)}";

    public static string Signal(string workflow, string id, string step) => $"{Run(workflow, id)}/signals/{Segment(step)}";

    public static string TaskQueue(string name) => $"{TaskQueues}/{Segment(name)}";
}

public static partial class AccessAreas
{
    /// <summary>Workflows and task queues, each by its name.</summary>
    public const string Workflows = "workflows";
}

public static class StepKinds
{
    /// <summary>A worker does it.</summary>
    public const string Task = "task";
    public const string Timer = "timer";

    /// <summary>Waits for a signal of the step's name.</summary>
    public const string Signal = "signal";

    /// <summary>Opens a proposal with the run's input, and waits for its voters.</summary>
    public const string Approval = "approval";

    /// <summary>Waits until the proposal is committed that was named at the run's start.</summary>
    public const string Proposal = "proposal";
}

/// <param name="Name">Unique within the workflow.</param>
/// <param name="After">The steps that complete before it begins. Default: none, it begins with the run.</param>
/// <param name="Kind">One of <see cref="StepKinds"/>. Default: task.</param>
/// <param name="Queue">Of a task: where workers take it. Default: the workflow's name.</param>
/// <param name="Compensation">Of a task: the queue of a task that undoes it when the run fails or is cancelled. Default: nothing does.</param>
/// <param name="MaxAttempts">Of a task, and again of its compensation: 1 to 30. Default 3.</param>
/// <param name="BackoffMs">Of a task: the pause before its second attempt, which doubles up to 64 times that: 0 to 86,400,000. Default 1,000.</param>
/// <param name="DelayMs">Of a timer, which needs it: 0 to 366 days.</param>
/// <param name="TimeoutMs">For each attempt of a task, or for the signal or the votes: 100 to 366 days. Default: none; for an approval 7 days.</param>
/// <param name="Voters">Of an approval, which needs them: 1 to 100 accounts.</param>
/// <param name="Quorum">Of an approval: how many have to agree. Default: more than half.</param>
public sealed record StepDefinition(
    [property: Name] string Name,
    IReadOnlyList<string>? After = null,
    string? Kind = null,
    string? Queue = null,
    string? Compensation = null,
    int? MaxAttempts = null,
    long? BackoffMs = null,
    long? DelayMs = null,
    long? TimeoutMs = null,
    IReadOnlyList<string>? Voters = null,
    int? Quorum = null);

/// <param name="Steps">1 to 100, in any order, without a cycle.</param>
/// <param name="TimeoutMs">For a whole run: 100 to 366 days. Default: none.</param>
/// <param name="KeepMs">How long a run is kept after its end, and its id taken: 1,000 to 366 days. Default: one day.</param>
/// <example>{ "steps": [{ "name": "reserve", "compensation": "orders" }, { "name": "charge", "after": ["reserve"], "maxAttempts": 5 }] }</example>
public sealed record WorkflowDefinition(IReadOnlyList<StepDefinition> Steps, long? TimeoutMs = null, long? KeepMs = null);

/// <param name="Version">Counts the definitions of this name, from 1.</param>
/// <param name="Steps">With their defaults; each behind those that it comes after.</param>
public sealed record WorkflowView(string Name, long Version, IReadOnlyList<StepDefinition> Steps, long? TimeoutMs, long KeepMs) : RegionalItem;
