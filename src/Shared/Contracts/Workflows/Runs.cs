using System.Text.Json;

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

/// <param name="Id">Starting the same id with the same input again starts nothing. It does not begin with <c>~</c>. Default: a new one, which does.</param>
/// <param name="Input">Given to every task. At most 65,536 bytes.</param>
/// <param name="Proposals">For each step that waits for a proposal: its id.</param>
/// <example>{ "id": "order-1042", "input": { "amount": 120 } }</example>
public sealed record StartRunRequest([property: Name] string? Id = null, JsonElement? Input = null, IReadOnlyDictionary<string, long>? Proposals = null);

/// <param name="Payload">Becomes the step's output. At most 65,536 bytes.</param>
/// <example>{ "payload": { "carrier": "post" } }</example>
public sealed record SignalRunRequest(JsonElement? Payload = null);

/// <param name="Status">One of <see cref="RunStatuses"/>.</param>
/// <param name="Changed">False: the same had been done before.</param>
public sealed record RunResponse(string Workflow, string Id, string Status, bool Changed);

/// <param name="Status">One of <see cref="RunStatuses"/>.</param>
/// <param name="Active">The steps at which it stands.</param>
/// <param name="Completed">How many of its <paramref name="Steps"/> are.</param>
public sealed record RunSummary(string Workflow, string Id, string Status, IReadOnlyList<string> Active, int Completed, int Steps, DateTimeOffset StartedAt, DateTimeOffset ChangedAt, string? Error) : RegionalItem;

/// <param name="Version">Of the definition with which it started, and stays.</param>
/// <param name="Status">One of <see cref="RunStatuses"/>.</param>
/// <param name="Revision">Grows with each change.</param>
/// <param name="EndedAt">Null while something happens or is waited for.</param>
/// <param name="Error">Why it failed, or the reason given for cancelling it.</param>
/// <param name="CanResume">It is stuck, or has failed and nothing of it was undone.</param>
public sealed record RunView(
    string Workflow, string Id, long Version, string Status, long Revision, JsonElement? Input, DateTimeOffset StartedAt, DateTimeOffset? EndedAt, string? Error, bool CanResume, IReadOnlyList<StepView> Steps);

/// <param name="Status">One of <see cref="StepStatuses"/>.</param>
/// <param name="Compensates">Status and attempts are those of its compensation.</param>
/// <param name="DueAt">When its lease, pause, timer or time limit ends.</param>
/// <param name="Proposal">The one that it waits or waited for.</param>
/// <param name="History">Oldest first; the last 200.</param>
public sealed record StepView(
    StepDefinition Definition, string Status, bool Compensates, int Attempts, JsonElement? Output, DateTimeOffset? DueAt, long? Proposal, IReadOnlyList<StepTransitionView> History);

/// <param name="Status">One of <see cref="StepStatuses"/>.</param>
/// <param name="Detail">The worker that took it, or what went wrong.</param>
/// <param name="FencingToken">What that worker was given.</param>
public sealed record StepTransitionView(DateTimeOffset At, string Status, bool Compensates, string? Detail, long? FencingToken);
