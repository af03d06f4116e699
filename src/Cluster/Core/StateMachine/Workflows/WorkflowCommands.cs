namespace Quorate.Core.StateMachine.Workflows;

/// <summary>Defines a workflow for the runs that start from now on. The same definition again changes nothing.</summary>
/// <param name="Workflow">Its version is not read.</param>
public sealed record WorkflowDefine(Workflow Workflow) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => Workflow.Size - (state.Workflows.Get(Workflow.Name)?.Size ?? 0);
}

/// <summary>Forgets a definition. Its runs go on.</summary>
public sealed record WorkflowDelete(string Name) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);
}

/// <summary>Starts a run, unless there is one of that id.</summary>
/// <param name="Id">Null: a new one.</param>
/// <param name="Proposals">One for each step of <see cref="StepKind.Proposal"/>.</param>
public sealed record RunStart(string Workflow, string? Id, ReadOnlyMemory<byte> Input, IReadOnlyList<AwaitedProposal> Proposals) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => StateSize.Of(Workflow + Id) + (state.Workflows.Get(Workflow)?.GrowthOfRun(Input.Length) ?? 0);
}

public sealed record AwaitedProposal(string Step, long Id);

/// <summary>A command about a run that exists.</summary>
public abstract record RunCommand(string Workflow, string Id) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);
}

/// <summary>Completes a step of <see cref="StepKind.Signal"/>: now, or when its turn comes.</summary>
public sealed record RunSignal(string Workflow, string Id, string Step, ReadOnlyMemory<byte> Payload) : RunCommand(Workflow, Id)
{
    internal override long Growth(ClusterState state, in ApplyContext context) => Payload.Length;
}

public sealed record RunCancel(string Workflow, string Id) : RunCommand(Workflow, Id);

/// <summary>Goes on with the step, or the compensation, that has failed.</summary>
public sealed record RunResume(string Workflow, string Id) : RunCommand(Workflow, Id)
{
    internal override long Growth(ClusterState state, in ApplyContext context) =>
        state.Workflows.GetRun(Workflow, Id) is { Status: RunStatus.Failed } run ? run.Workflow.GrowthOfRun(run.Input.Length) : 0;
}

/// <summary>Forgets a run that has ended.</summary>
public sealed record RunDelete(string Workflow, string Id) : RunCommand(Workflow, Id);

/// <summary>Leases the oldest task of a queue.</summary>
public sealed record TaskTake(string Queue, string Worker, long LeaseMs, long WaitMs) : Command, IWaitingCommand
{
    public override string? Caller => Worker;

    internal override bool CanBeWithdrawn => true;

    internal override bool HasLongAnswer => true;

    internal override Command WithoutWaiting => this with { WaitMs = 0 };

    (LeaseTime Until, CommandResult Refusal)? IWaitingCommand.Waiting(ClusterState state, long ticket) =>
        state.Workflows.WaitOf(Queue, ticket) is { } wait ? (wait.Until, new WorkflowResult.NoTask()) : null;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) =>
        answer is WorkflowResult.Taken taken && !state.Workflows.IsLeased(Queue, taken.Token) ? new WorkflowResult.NoTask() : answer;

    internal override IEnumerable<Command> Undo(CommandResult result) =>
        result is WorkflowResult.Waiting waiting ? [new TaskCancelWait(Queue, waiting.Ticket)] : TaskGiveBack.Of(Queue, result);
}

/// <summary>Withdraws a waiting request, because its caller went away.</summary>
public sealed record TaskCancelWait(string Queue, long Ticket) : Command
{
    internal override bool EndsWaiting => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);

    internal override IEnumerable<Command> Undo(CommandResult result) => TaskGiveBack.Of(Queue, result);
}

/// <summary>What a worker says of its task. It is refused once the lease has ended.</summary>
public abstract record TaskReport(string Queue, long Token) : Command
{
    internal override bool IsLease => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);
}

public sealed record TaskComplete(string Queue, long Token, ReadOnlyMemory<byte> Output) : TaskReport(Queue, Token)
{
    internal override long Growth(ClusterState state, in ApplyContext context) => Output.Length;
}

/// <param name="Retry">False: further attempts are of no use.</param>
/// <param name="HadEffect">It may have left something to undo.</param>
public sealed record TaskFail(string Queue, long Token, string Error, bool Retry, bool HadEffect) : TaskReport(Queue, Token);

public sealed record TaskRenew(string Queue, long Token, long LeaseMs) : TaskReport(Queue, Token)
{
    public override bool IsRenewal => true;

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => state.Workflows.IsLeased(Queue, Token) ? answer : new WorkflowResult.LeaseLost();
}

/// <summary>Leaves a task to another worker. The attempt does not count.</summary>
/// <param name="HadEffect">It may have left something to undo.</param>
public sealed record TaskGiveBack(string Queue, long Token, bool HadEffect) : TaskReport(Queue, Token)
{
    internal static IEnumerable<Command> Of(string queue, CommandResult result) => result is WorkflowResult.Taken taken ? [new TaskGiveBack(queue, taken.Token, HadEffect: false)] : [];
}
