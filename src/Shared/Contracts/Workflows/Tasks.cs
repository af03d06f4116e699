using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <param name="Worker">The worker's name, which is recorded in the step's history.</param>
/// <param name="LeaseMs">Milliseconds until the worker's lease expires unless renewed: 100 to 86,400,000. Default 30,000.</param>
/// <param name="WaitMs">Milliseconds to wait for a task: 0 (default) to 600,000.</param>
/// <example>{ "worker": "worker-1", "leaseMs": 30000, "waitMs": 0 }</example>
public sealed record TakeTaskRequest(string Worker, long? LeaseMs = null, long? WaitMs = null) : IWaitingRequest
{
    /// <summary>
    /// The names of 1 to 100 steps that the worker handles, with their compensations. It receives only their tasks.
    /// Default: all steps.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Steps { get; init; }
}

/// <param name="Task">
/// The leased task. Null if the wait timed out or the worker must confirm that it is alive, as after a leader change; repeat the request.
/// </param>
public sealed record TakeTaskResponse(WorkflowTask? Task);

/// <summary>One attempt at a workflow step. An earlier attempt may already have taken effect, because a worker can crash before it reports.</summary>
/// <param name="Compensates">Whether the task must undo the step. If the step's own output is missing, it is unknown whether the step took effect.</param>
/// <param name="Attempt">The attempt number, starting at 1.</param>
/// <param name="IdempotencyKey">A key that is the same in every attempt of the step. The compensation uses the same key with the suffix <c>-undo</c>.</param>
/// <param name="FencingToken">A token greater than that of every earlier task. Send it in every request about this task.</param>
/// <param name="Input">The run's input.</param>
/// <param name="Outputs">The outputs of the step's direct predecessors, by step name. A compensation also receives the step's own output.</param>
/// <param name="TimeoutMs">The attempt's time limit in milliseconds from when it was leased. The lease cannot be renewed beyond it. Null: no limit.</param>
public sealed record WorkflowTask(
    string Queue, string Workflow, string Run, string Step, bool Compensates, int Attempt, string IdempotencyKey, long FencingToken, DateTimeOffset ExpiresAt,
    JsonElement? Input, IReadOnlyDictionary<string, JsonElement> Outputs, long? TimeoutMs)
{
    /// <summary>The version of the workflow's definition that the run uses.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Version { get; init; }

    /// <summary>The W3C <c>traceparent</c> with which the run was started.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TraceParent { get; init; }
}

/// <param name="FencingToken">The fencing token of the leased task.</param>
/// <param name="Output">The output passed to the step's direct successors. At most 65,536 bytes.</param>
/// <example>{ "fencingToken": 42, "output": { "receipt": "r-77" } }</example>
public sealed record CompleteTaskRequest(long FencingToken, JsonElement? Output = null);

/// <param name="FencingToken">The fencing token of the leased task.</param>
/// <param name="Error">The error message. The step's history stores up to 500 characters.</param>
/// <param name="Retry">Whether the step may be retried. Set it to false for a permanent failure. Default true.</param>
/// <param name="HadEffect">Whether the attempt may have had side effects. If true, this step is also compensated when the run fails. Default false.</param>
/// <example>{ "fencingToken": 42, "error": "The card was declined.", "retry": false }</example>
public sealed record FailTaskRequest(long FencingToken, string Error, bool? Retry = null, bool? HadEffect = null);

/// <param name="FencingToken">The fencing token of the leased task.</param>
/// <param name="LeaseMs">The new lease in milliseconds from now, capped at the attempt's time limit: 100 to 86,400,000. Default 30,000.</param>
/// <example>{ "fencingToken": 42, "leaseMs": 30000 }</example>
public sealed record RenewTaskRequest(long FencingToken, long? LeaseMs = null);

public sealed record RenewTaskResponse(DateTimeOffset ExpiresAt);

/// <param name="FencingToken">The fencing token of the leased task.</param>
/// <example>{ "fencingToken": 42 }</example>
public sealed record ReleaseTaskRequest(long FencingToken);
