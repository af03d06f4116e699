namespace Quorate.Core.StateMachine.Workflows;

public enum StepKind : byte
{
    /// <summary>A worker does it.</summary>
    Task = 1,
    Timer = 2,

    /// <summary>Waits for a signal of the step's name.</summary>
    Signal = 3,

    /// <summary>Opens a proposal and waits for its voters.</summary>
    Approval = 4,

    /// <summary>Waits for the proposal that was named when the run started.</summary>
    Proposal = 5,
}

/// <param name="After">The steps that complete before it begins, by their places in the workflow.</param>
/// <param name="Queue">Where workers take a task.</param>
/// <param name="Compensation">The queue of the task that undoes it; null: nothing does.</param>
/// <param name="DelayMs">How long a timer waits, and a task before its second attempt.</param>
/// <param name="TimeoutMs">For one attempt of a task, or for what else the step waits for; null: no limit.</param>
public sealed record WorkflowStep(
    string Name, StepKind Kind, IReadOnlyList<int> After, string Queue, string? Compensation, int MaxAttempts, long DelayMs, long? TimeoutMs, IReadOnlyList<string> Voters, int Quorum)
{
    private const int MaxDoublings = 6;

    /// <summary>The pause after so many failed attempts: it doubles with each, up to 64 times the first.</summary>
    internal long BackoffMs(int attempts) => Backoff.Doubled(DelayMs, attempts - 1, MaxDoublings);
}

/// <summary>A directed acyclic graph of steps.</summary>
/// <param name="Steps">In topological order.</param>
/// <param name="TimeoutMs">For a whole run; null: no limit.</param>
/// <param name="KeepMs">How long a run is kept after its end.</param>
/// <param name="Version">Counts the definitions of this name, from 1.</param>
public sealed record Workflow(string Name, IReadOnlyList<WorkflowStep> Steps, long? TimeoutMs, long KeepMs, long Version)
{
    public const int MaxSteps = 100;

    /// <summary>In a Byzantine cluster, the member that defined this version. The voters of its approval steps are named from that member's view.</summary>
    public string? Member { get; init; }

    internal long Size { get; } = StateSize.Of(Name) + Steps.Sum(step => StateSize.Of(step.Name + step.Queue + step.Compensation) + step.Voters.Sum(voter => 2L * voter.Length));

    internal bool IsValid => Steps.Count is > 0 and <= MaxSteps && Steps.Index().All(step => step.Item.After.All(before => before >= 0 && before < step.Index));

    /// <summary>What a run adds to the state before any output: each of its approvals has a copy of the input.</summary>
    internal long GrowthOfRun(int inputBytes) => (3 * Size) + ((long)inputBytes * (1 + Steps.Count(step => step.Kind == StepKind.Approval)));

    /// <summary>The place of a step; -1 when there is none of that name.</summary>
    public int IndexOf(string step) => Steps.Index().FirstOrDefault(each => each.Item.Name == step, (-1, null!)).Index;
}
