using System.Text.Json;

namespace Quorate.Contracts;

/// <param name="LeaseMs">How long the task is the worker's unless it renews: 100 to 86,400,000. Default 30,000.</param>
/// <param name="WaitMs">How long to wait for one: 0 (default) to 600,000.</param>
/// <example>{ "worker": "worker-1", "leaseMs": 30000, "waitMs": 0 }</example>
public sealed record TakeTaskRequest(string Worker, long? LeaseMs = null, long? WaitMs = null) : IWaitingRequest;

/// <param name="Task">Null: none came in time, or the worker is to show that it is still there, as after a change of leader. Ask again.</param>
public sealed record TakeTaskResponse(WorkflowTask? Task);

/// <summary>One attempt at a step. It may not be the first that had an effect: a worker can die between its work and its report.</summary>
/// <param name="Compensates">The step is to be undone. Where its own output is missing, nobody knows whether it had an effect.</param>
/// <param name="Attempt">From 1.</param>
/// <param name="IdempotencyKey">The same in every attempt of the step; its compensation has it with <c>-undo</c> at the end.</param>
/// <param name="FencingToken">Greater than that of every task before it. Reports name it.</param>
/// <param name="Input">Of the run.</param>
/// <param name="Outputs">By step: of those that it comes directly after, and for a compensation the step's own.</param>
/// <param name="TimeoutMs">From when it was taken, its lease is not renewed beyond this; null: no limit.</param>
public sealed record WorkflowTask(
    string Queue, string Workflow, string Run, string Step, bool Compensates, int Attempt, string IdempotencyKey, long FencingToken, DateTimeOffset ExpiresAt,
    JsonElement? Input, IReadOnlyDictionary<string, JsonElement> Outputs, long? TimeoutMs);

/// <param name="Output">For the steps that come directly after it. At most 65,536 bytes.</param>
/// <example>{ "fencingToken": 42, "output": { "receipt": "r-77" } }</example>
public sealed record CompleteTaskRequest(long FencingToken, JsonElement? Output = null);

/// <param name="Error">For the step's history, which keeps 500 characters of it.</param>
/// <param name="Retry">False: further attempts are of no use. Default true.</param>
/// <param name="HadEffect">True: the attempt may have left something behind, so the step is compensated too if the run fails. Default false.</param>
/// <example>{ "fencingToken": 42, "error": "The card was declined.", "retry": false }</example>
public sealed record FailTaskRequest(long FencingToken, string Error, bool? Retry = null, bool? HadEffect = null);

/// <param name="LeaseMs">From now, but not beyond the attempt's time limit: 100 to 86,400,000. Default 30,000.</param>
/// <example>{ "fencingToken": 42, "leaseMs": 30000 }</example>
public sealed record RenewTaskRequest(long FencingToken, long? LeaseMs = null);

public sealed record RenewTaskResponse(DateTimeOffset ExpiresAt);

/// <example>{ "fencingToken": 42 }</example>
public sealed record ReleaseTaskRequest(long FencingToken);
