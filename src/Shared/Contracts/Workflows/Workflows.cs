using System.Text.Json.Serialization;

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

/// <param name="Name">The step's name, unique within the workflow.</param>
/// <param name="After">The steps that must complete before this step starts. Default: none; the step starts with the run.</param>
/// <param name="Kind">One of <see cref="StepKinds"/>. Default: task.</param>
/// <param name="Queue">For a task: the task queue that workers lease it from. Default: the workflow's name.</param>
/// <param name="Compensation">For a task: the task queue of the compensation that undoes it if the run fails or is cancelled. Default: no compensation.</param>
/// <param name="MaxAttempts">For a task: the maximum number of attempts, counted separately for its compensation. 1 to 30; default 3.</param>
/// <param name="BackoffMs">
/// For a task: milliseconds before the first retry, 0 to 86,400,000. The delay doubles with each retry, up to 64 times this value. Default 1,000.
/// </param>
/// <param name="DelayMs">For a timer (required): the delay in milliseconds, from 0 to 366 days.</param>
/// <param name="TimeoutMs">
/// The time limit in milliseconds for each task attempt, or for a signal or approval: 100 ms to 366 days. Default: none, or 7 days for an approval.
/// </param>
/// <param name="Voters">For an approval (required): 1 to 100 accounts that may vote.</param>
/// <param name="Quorum">For an approval: the number of approvals required. Default: a majority of the voters.</param>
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

/// <param name="Steps">1 to 100 steps in any order. Their dependencies must not form a cycle.</param>
/// <param name="TimeoutMs">The time limit of a whole run in milliseconds: 100 ms to 366 days. Default: none.</param>
/// <param name="KeepMs">Milliseconds for which a finished run is retained and its id stays reserved: 1,000 ms to 366 days. Default 1 day.</param>
/// <example>{ "steps": [{ "name": "reserve", "compensation": "orders" }, { "name": "charge", "after": ["reserve"], "maxAttempts": 5 }] }</example>
public sealed record WorkflowDefinition(IReadOnlyList<StepDefinition> Steps, long? TimeoutMs = null, long? KeepMs = null)
    : IDefinitionSettings;

/// <param name="Version">The version of the definition, starting at 1.</param>
/// <param name="Steps">The steps with defaults applied, in dependency order.</param>
public sealed record WorkflowView(string Name, long Version, IReadOnlyList<StepDefinition> Steps, long? TimeoutMs, long KeepMs) : RegionalItem
{
    /// <summary>
    /// In the response to a write of a definition that had been replaced: the version that remains current. Absent
    /// otherwise.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ReplacedBy { get; init; }

    /// <summary>
    /// The value for <c>If-Match</c> in a change or a deletion. In a dry run, that of the stored definition, or 0.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <param name="Definitions">The definitions that changed (delta), or all definitions (snapshot).</param>
/// <param name="Runs">The runs that changed (delta), or the first runs (snapshot). A snapshot has at most 100 definitions and runs together.</param>
/// <param name="Removed">The definitions and runs that were deleted or expired.</param>
public sealed record WorkflowsPayload(IReadOnlyList<WorkflowView> Definitions, IReadOnlyList<RunSummary> Runs, IReadOnlyList<RemovedWorkflowItem> Removed);

/// <param name="Run">The run id; null if the definition was deleted.</param>
public sealed record RemovedWorkflowItem(string Workflow, string? Run);
