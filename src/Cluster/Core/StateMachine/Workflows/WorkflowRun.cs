using System.Collections.Immutable;

namespace Quorate.Core.StateMachine.Workflows;

public enum RunStatus : byte
{
    Running = 1,

    /// <summary>It has failed or was cancelled, and what it did is being undone.</summary>
    Compensating = 2,
    Completed = 3,
    Failed = 4,
    Cancelled = 5,

    /// <summary>A compensation has failed. The run stays until somebody resumes or deletes it.</summary>
    Stuck = 6,
}

/// <summary>
/// <code>
///   Pending ─┬─ Ready ⇄ Running ─┬─ Completed, Failed, Cancelled ── Ready ⇄ Running ── Compensated, Failed
///            │    └ Retrying ┘   │                                    └ Retrying ┘
///            └───── Waiting ─────┘
/// </code>
/// </summary>
public enum StepStatus : byte
{
    Pending = 1,

    /// <summary>In its queue.</summary>
    Ready = 2,

    /// <summary>Leased to a worker.</summary>
    Running = 3,

    /// <summary>Between two attempts.</summary>
    Retrying = 4,

    /// <summary>For its time, a signal or votes.</summary>
    Waiting = 5,
    Completed = 6,
    Failed = 7,
    Cancelled = 8,
    Compensated = 9,
}

/// <param name="Number">Greater than that of every transition before it, in any run. That of a transition to <see cref="StepStatus.Running"/> is the worker's fencing token.</param>
/// <param name="Compensates">It belongs to the step's compensation.</param>
/// <param name="Detail">The worker, or what went wrong.</param>
public sealed record StepTransition(long Number, StepStatus Status, bool Compensates, HlcTimestamp At, string? Detail);

/// <param name="History">Oldest first.</param>
/// <param name="Output">What the worker reported, or the signal said: a signal may come before its step.</param>
/// <param name="Due">When its lease, pause, timer or patience ends.</param>
/// <param name="Deadline">Beyond this its lease is not renewed.</param>
/// <param name="Effect">The number of the last transition by which it had, or may have had, an effect; 0: it had none.</param>
public sealed record StepState(
    IReadOnlyList<StepTransition> History, int Attempts = 0, ReadOnlyMemory<byte>? Output = null, LeaseTime? Due = null, LeaseTime? Deadline = null, long? Proposal = null, long Effect = 0)
{
    private const int TransitionSize = 64;

    public StepStatus Status => History is [.., var last] ? last.Status : StepStatus.Pending;

    public bool Compensates => History is [.., { Compensates: true }];

    public bool IsActive => Status is StepStatus.Ready or StepStatus.Running or StepStatus.Retrying or StepStatus.Waiting;

    /// <summary>Its place in the queue while it is ready, its fencing token while it runs.</summary>
    public long Number => History[^1].Number;

    internal long Size => (Output?.Length ?? 0) + History.Sum(transition => TransitionSize + (2L * (transition.Detail?.Length ?? 0)));
}

/// <param name="Workflow">As it was when the run started.</param>
/// <param name="Number">Greater than that of every run before it.</param>
/// <param name="Steps">In the order of the workflow's.</param>
/// <param name="Revision">Log index of its last change.</param>
/// <param name="Error">Why it does not complete.</param>
/// <param name="Due">When its time is up or, after its end, when it is forgotten.</param>
public sealed record WorkflowRun(
    Workflow Workflow,
    string Id,
    long Number,
    ReadOnlyMemory<byte> Input,
    HlcTimestamp StartedAt,
    ImmutableArray<StepState> Steps,
    RunStatus Status = RunStatus.Running,
    long Revision = 0,
    HlcTimestamp ChangedAt = default,
    bool IsCancelled = false,
    string? Error = null,
    LeaseTime? Due = null)
{
    /// <summary>Begins with the workflow's name, and orders runs by it.</summary>
    public string Key { get; } = KeyOf(Workflow.Name, Id);

    /// <summary>The W3C trace context in which the run was started. Its tasks continue that trace.</summary>
    public string? TraceParent { get; init; }

    public bool HasEnded => Status is not (RunStatus.Running or RunStatus.Compensating);

    /// <summary>What was undone is not done again: that takes a new run, with new idempotency keys.</summary>
    public bool CanResume => Status == RunStatus.Stuck || (Status == RunStatus.Failed && !Steps.Any(step => step.Compensates));

    internal LeaseTime? NextDue => Steps.Select(step => step.Due).Append(Due).Min();

    internal long Size => StateSize.Of(Key) + Workflow.Size + Input.Length + (TraceParent?.Length ?? 0) + Steps.Sum(step => step.Size);

    public static string KeyOf(string workflow, string id) => $"{workflow}\0{id}";

    /// <summary>Where the step's task is taken: to do it, or to undo it.</summary>
    public string QueueOf(int step) => Steps[step].Compensates ? Workflow.Steps[step].Compensation! : Workflow.Steps[step].Queue;

    /// <summary>The task of a step that is running.</summary>
    internal WorkflowResult.Taken TaskOf(int index)
    {
        var (step, state) = (Workflow.Steps[index], Steps[index]);
        var known = (state.Compensates ? step.After.Append(index) : step.After).Where(each => Steps[each].Output is not null);
        return new(
            Workflow.Name, Id, step.Name, state.Compensates, state.Attempts, state.Number, $"{StartedAt.UnixMs:x}-{Number:x}-{index:x}{(state.Compensates ? "-undo" : "")}", state.Due!.Value, Input,
            [.. known.Select(each => new StepOutput(Workflow.Steps[each].Name, Steps[each].Output!.Value))]);
    }
}
