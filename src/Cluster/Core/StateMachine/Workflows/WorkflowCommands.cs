using System.Globalization;
using Quorate.Core.StateMachine.Approvals;

namespace Quorate.Core.StateMachine.Workflows;

/// <summary>Defines a workflow for the runs that start from now on. The same definition again changes nothing.</summary>
/// <param name="Workflow">Its version is not read.</param>
public sealed record WorkflowDefine(Workflow Workflow) : Command
{
    private const int MaxAttempts = 30;

    /// <summary>Whether the definition also applies if it equals a version that has been replaced.</summary>
    public bool MayRevert { get; init; }

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, state.Actor, context);

    internal override long Growth(ClusterState state, in ApplyContext context)
    {
        if (!context.Rules.KeepsWorkflowVersions)
        {
            return Workflow.Size - (state.Workflows.Get(Workflow.Name)?.Size ?? 0);
        }

        return state.Workflows.VersionLike(this) is null ? Workflow.Size : 0;
    }

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Workflows, Workflow.Name).Stores()
        .Range(Workflow.TimeoutMs, 1, Footprint.YearMs, "timeoutMs").Range(Workflow.KeepMs, 1, Footprint.YearMs, "keepMs")
        .Require(Workflow.Steps.DistinctBy(step => step.Name).Count() == Workflow.Steps.Count, "steps")
        .Each(Workflow.Steps, 1, Workflow.MaxSteps, "steps", step => Declare(footprint, step));

    /// <summary>A step puts tasks into its queues, so the policies of those queues apply.</summary>
    private static void Declare(Footprint footprint, WorkflowStep step)
    {
        ProposalOpen.DeclareBallot(footprint, step.Voters, step.Quorum).Name(step.Name, "steps").Range(step.MaxAttempts, 1, MaxAttempts, "maxAttempts")
            .Range(step.DelayMs, 0, Footprint.YearMs, "delayMs").Range(step.TimeoutMs, 1, Footprint.YearMs, "timeoutMs")
            .Require(step.After.Distinct().Count() == step.After.Count, "after")
            .Require(step.Kind == StepKind.Approval ? step is { Voters.Count: > 0, TimeoutMs: not null } : step.Voters.Count == 0, "voters");
        _ = step.Kind == StepKind.Task
            ? footprint.Writes(footprint.State.Workflows, step.Queue).Writes(footprint.State.Workflows, step.Compensation ?? step.Queue)
            : footprint.Require(step is { Queue: "", Compensation: null }, "queue");
    }
}

/// <summary>Forgets a definition. Its runs go on.</summary>
public sealed record WorkflowDelete(string Name) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Workflows, Name).Changes();
}

/// <summary>Starts a run, unless there is one of that id.</summary>
/// <param name="Id">Null: a new one.</param>
/// <param name="Proposals">One for each step of <see cref="StepKind.Proposal"/>.</param>
public sealed record RunStart(string Workflow, string? Id, ReadOnlyMemory<byte> Input, IReadOnlyList<AwaitedProposal> Proposals) : Command
{
    /// <summary>The version of the definition; null for the current one.</summary>
    public long? Version { get; init; }

    /// <inheritdoc cref="WorkflowRun.TraceParent"/>
    public string? TraceParent { get; init; }

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => StateSize.Of(Workflow + Id) + (state.Workflows.Get(Workflow, Version)?.GrowthOfRun(Input.Length) ?? 0);

    internal override void Declare(Footprint footprint)
    {
        var (table, consortium) = (footprint.State.Workflows, footprint.State.Consortium);
        footprint.Writes(table, Workflow).Changes(ItemKind.Part, IdAt(footprint.Index))
            .Name(Id, "id").Name(TraceParent, "traceParent").OptionalJson(Input, "input").Range(Proposals.Count, 0, Workflows.Workflow.MaxSteps, "proposals");

        // A definition can be older than a task queue's policy. It lends the queue to the starter only while its own member may write there.
        if (consortium.Policies.Count > 0 && table.Get(Workflow, Version) is { Member: { } definer } workflow)
        {
            footprint.Work += 32L * workflow.Steps.Count * consortium.Policies.Count;
            var queues = workflow.Steps.Where(step => step.Kind == StepKind.Task).SelectMany(step => (string[])[step.Queue, step.Compensation ?? step.Queue]);
            foreach (var queue in queues.Distinct().Where(name => consortium.PolicyOf(table.Area, name)?.IsMetBy([definer]) == false))
            {
                footprint.Writes(table, queue);
            }
        }
    }

    internal string IdAt(long index) => Id ?? string.Create(CultureInfo.InvariantCulture, $"~{index}");
}

public sealed record AwaitedProposal(string Step, long Id);

/// <summary>A command about a run that exists.</summary>
public abstract record RunCommand(string Workflow, string Id) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Workflows.Apply(this, context);

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Workflows, Workflow).Name(Id, "id").DependsOn(ItemKind.Part, Id);
}

/// <summary>Completes a step of <see cref="StepKind.Signal"/>: now, or when its turn comes.</summary>
public sealed record RunSignal(string Workflow, string Id, string Step, ReadOnlyMemory<byte> Payload) : RunCommand(Workflow, Id)
{
    internal override long Growth(ClusterState state, in ApplyContext context) => Payload.Length;

    internal override void Declare(Footprint footprint)
    {
        base.Declare(footprint);
        footprint.Name(Step, "step").OptionalJson(Payload, "payload");
    }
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
    /// <summary>The names of the steps that the worker handles, each once; null for all steps.</summary>
    public IReadOnlyList<string>? Steps { get; init; }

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

    internal override void Declare(Footprint footprint) => footprint.Writes(footprint.State.Workflows, Queue).Stores(ItemKind.Wait, number: footprint.Index)
        .Name(Worker, "worker", Footprint.MaxLabelLength).Range(LeaseMs, 1, Footprint.DayMs, "leaseMs").Waits(WaitMs)
        .Each(Steps ?? [], 0, Workflow.MaxSteps, "steps", step => footprint.Name(step, "steps"))
        .Limited(footprint.State.Workflows, ItemKind.Wait, WorkflowTable.MaxWaiters, when: WaitMs > 0);

    internal override IEnumerable<StateItem> Created(CommandResult result) =>
        result is WorkflowResult.Taken taken ? [new StateItem(WorkflowTable.AreaName, Queue, ItemKind.Delivery, Number: taken.Token)] : [];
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

    internal override void Declare(Footprint footprint) => Reports(footprint);

    private protected Footprint Reports(Footprint footprint) => footprint.On(footprint.State.Workflows, Queue).Owns(ItemKind.Delivery, number: Token);
}

public sealed record TaskComplete(string Queue, long Token, ReadOnlyMemory<byte> Output) : TaskReport(Queue, Token)
{
    internal override long Growth(ClusterState state, in ApplyContext context) => Output.Length;

    internal override void Declare(Footprint footprint) => Reports(footprint).OptionalJson(Output, "output");
}

/// <param name="Retry">False: further attempts are of no use.</param>
/// <param name="HadEffect">It may have left something to undo.</param>
public sealed record TaskFail(string Queue, long Token, string Error, bool Retry, bool HadEffect) : TaskReport(Queue, Token)
{
    internal override void Declare(Footprint footprint) => Reports(footprint).Text(Error, Footprint.MaxLabelLength, "error");
}

public sealed record TaskRenew(string Queue, long Token, long LeaseMs) : TaskReport(Queue, Token)
{
    public override bool IsRenewal => true;

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => state.Workflows.IsLeased(Queue, Token) ? answer : new WorkflowResult.LeaseLost();

    internal override void Declare(Footprint footprint) => Reports(footprint).Range(LeaseMs, 1, Footprint.DayMs, "leaseMs");
}

/// <summary>Leaves a task to another worker. The attempt does not count.</summary>
/// <param name="HadEffect">It may have left something to undo.</param>
public sealed record TaskGiveBack(string Queue, long Token, bool HadEffect) : TaskReport(Queue, Token)
{
    internal static IEnumerable<Command> Of(string queue, CommandResult result) => result is WorkflowResult.Taken taken ? [new TaskGiveBack(queue, taken.Token, HadEffect: false)] : [];
}
