using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static class RunStatuses
{
    public const string Running = "running";

    /// <summary>It has failed or was cancelled, and what it did is being undone.</summary>
    public const string Compensating = "compensating";
    public const string Completed = "completed";
    public const string Failed = "failed";
    public const string Cancelled = "cancelled";

    /// <summary>A compensation has failed. The run stays until it is resumed or deleted.</summary>
    public const string Stuck = "stuck";
}

public static class StepStatuses
{
    public const string Pending = "pending";

    /// <summary>In its queue, for a worker to take.</summary>
    public const string Ready = "ready";
    public const string Running = "running";

    /// <summary>Between two attempts.</summary>
    public const string Retrying = "retrying";

    /// <summary>For its time, a signal or votes.</summary>
    public const string Waiting = "waiting";
    public const string Completed = "completed";
    public const string Failed = "failed";
    public const string Cancelled = "cancelled";
    public const string Compensated = "compensated";
}

/// <param name="Id">
/// The run id, which must not begin with <c>~</c>. Repeating an id with the same input starts no new run. Default: a generated id that begins with <c>~</c>.
/// </param>
/// <param name="Input">The input passed to every task. At most 65,536 bytes.</param>
/// <param name="Proposals">The proposal id for each step that waits for a change proposal.</param>
/// <example>{ "id": "order-1042", "input": { "amount": 120 } }</example>
public sealed record StartRunRequest([property: Name] string? Id = null, JsonElement? Input = null, IReadOnlyDictionary<string, long>? Proposals = null)
{
    /// <summary>The version of the definition: the current one (default), or one of the 20 before it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Version { get; init; }

    /// <summary>
    /// The names of the steps that the caller expects, in any order. The start is rejected if the version has other steps,
    /// as it can after the workflow was deleted and defined again.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? ExpectedSteps { get; init; }

    /// <summary>A W3C <c>traceparent</c>. The run's tasks have it, so that their workers continue the trace.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TraceParent { get; init; }
}

/// <param name="Payload">Becomes the step's output. At most 65,536 bytes.</param>
/// <example>{ "payload": { "carrier": "post" } }</example>
public sealed record SignalRunRequest(JsonElement? Payload = null);

/// <param name="Status">One of <see cref="RunStatuses"/>.</param>
/// <param name="Changed">False if the request repeated an earlier one and changed nothing.</param>
public sealed record RunResponse(string Workflow, string Id, string Status, bool Changed);

/// <param name="Status">One of <see cref="RunStatuses"/>.</param>
/// <param name="Active">The currently active steps.</param>
/// <param name="Completed">The number of completed steps, out of <paramref name="Steps"/>.</param>
public sealed record RunSummary(string Workflow, string Id, string Status, IReadOnlyList<string> Active, int Completed, int Steps, DateTimeOffset StartedAt, DateTimeOffset ChangedAt, string? Error) : RegionalItem
{
    /// <summary>The version of the definition that the run uses.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Version { get; init; }
}

/// <param name="Version">The version of the definition that the run started with and continues to use.</param>
/// <param name="Status">One of <see cref="RunStatuses"/>.</param>
/// <param name="Revision">Increases with each change to the run.</param>
/// <param name="EndedAt">When the run ended; null while it is active or waiting.</param>
/// <param name="Error">Why it failed, or the reason given for cancelling it.</param>
/// <param name="CanResume">Whether the run can be resumed: it is stuck, or it failed and no step was compensated.</param>
public sealed record RunView(
    string Workflow, string Id, long Version, string Status, long Revision, JsonElement? Input,
    DateTimeOffset StartedAt, DateTimeOffset? EndedAt, string? Error, bool CanResume, IReadOnlyList<StepView> Steps)
{
    /// <summary>
    /// The value for <c>If-Match</c> in a cancellation that must fail if the status has changed or another step has
    /// begun.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ContentRevision { get; init; }
}

/// <param name="Status">One of <see cref="StepStatuses"/>.</param>
/// <param name="Compensates">Whether <c>status</c> and <c>attempts</c> refer to the step's compensation.</param>
/// <param name="DueAt">When the step's lease, retry delay, timer or timeout expires.</param>
/// <param name="Proposal">The change proposal that the step waits or waited for.</param>
/// <param name="History">The last 200 transitions, oldest first.</param>
public sealed record StepView(
    StepDefinition Definition, string Status, bool Compensates, int Attempts, JsonElement? Output, DateTimeOffset? DueAt, long? Proposal, IReadOnlyList<StepTransitionView> History);

/// <param name="Status">One of <see cref="StepStatuses"/>.</param>
/// <param name="Detail">The worker that leased the task, or the error.</param>
/// <param name="FencingToken">The fencing token issued to the worker.</param>
public sealed record StepTransitionView(DateTimeOffset At, string Status, bool Compensates, string? Detail, long? FencingToken);
