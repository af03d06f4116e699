namespace Quorate.Core.StateMachine.Workflows;

/// <summary>What became of a command about workflows. A closed hierarchy; <see cref="WorkflowFormat"/> knows every case.</summary>
public abstract record WorkflowResult : CommandResult
{
    public sealed record Defined(long Version) : WorkflowResult;

    /// <summary>There is no such workflow, or no such run.</summary>
    public sealed record NotFound : WorkflowResult;

    /// <summary>The command does not fit the workflow's definition.</summary>
    public sealed record Invalid(string Field, string Reason) : WorkflowResult;

    /// <summary>The run is in no state for it.</summary>
    public sealed record Conflict(string Reason) : WorkflowResult;

    /// <param name="Changed">False: the same had been done before.</param>
    public sealed record Accepted(string Workflow, string Run, RunStatus Status, bool Changed) : WorkflowResult;

    /// <param name="Attempt">From 1.</param>
    /// <param name="IdempotencyKey">The same in every attempt of the step, and for nothing else.</param>
    /// <param name="Outputs">Of the steps directly before it; for a compensation also the step's own.</param>
    public sealed record Taken(
        string Workflow, string Run, string Step, bool Compensates, int Attempt, long Token, string IdempotencyKey, LeaseTime Until, ReadOnlyMemory<byte> Input, IReadOnlyList<StepOutput> Outputs)
        : WorkflowResult;

    public sealed record NoTask : WorkflowResult;

    public sealed record Waiting(long Ticket) : WorkflowResult, IQueuedResult;

    public sealed record TooManyWaiters(int Limit) : WorkflowResult;

    public sealed record Renewed(LeaseTime Until) : WorkflowResult;

    /// <summary>The token is not that of a task that is to be worked on.</summary>
    public sealed record LeaseLost : WorkflowResult;
}

public sealed record StepOutput(string Step, ReadOnlyMemory<byte> Output);

/// <summary>A definition was created, replaced or deleted.</summary>
public sealed record WorkflowChanged(string Name) : StateEvent;

/// <summary>A run has started, changed, or is gone.</summary>
public sealed record RunChanged(string Workflow, string Id) : StateEvent;

/// <summary>A worker renewed, completed, failed or returned a task that it holds.</summary>
public sealed record TaskReported(string Queue, string Worker, HlcTimestamp At) : StateEvent;

/// <summary>A worker has asked for the tasks of some steps.</summary>
public sealed record StepsDeclared(string Queue, string Worker, IReadOnlyList<string> Steps, HlcTimestamp At) : StateEvent;

public sealed record TaskWaitEnded(long Ticket, CommandResult Result) : StateEvent, IWaitEnded;
