using Quorate.Core.StateMachine.Approvals;

namespace Quorate.Core.StateMachine.Workflows;

/// <summary>Workflows and their runs. Only these are stored, and who waits for a task; queues, leases and timers are indexes over the steps, and so cannot disagree with them.</summary>
public sealed partial class WorkflowTable : StateTable
{
    internal const string AreaName = "workflows";

    /// <summary>Runs whose time comes within one entry. The rest follows with the next, so that they do not hold up everything else.</summary>
    private const int MaxDuePerEntry = 1000;

    private readonly CowTree<string, Workflow> _workflows = new(StringComparer.Ordinal, workflow => workflow.Size);
    private readonly CowTree<string, WorkflowRun> _runs = new(StringComparer.Ordinal, run => run.Size);
    private readonly ExpiryIndex<string> _due = new(StringComparer.Ordinal);
    private readonly CowTree<(long Proposal, long Run, int Step), string> _awaited = new(Comparer<(long, long, int)>.Default);
    private readonly int[] _counts = new int[(int)RunStatus.Stuck + 1];
    private readonly ApprovalTable _approvals;

    // What follows from a change of one run for others. Empty between entries.
    private readonly Queue<long> _endedProposals = new();
    private readonly Queue<(string Queue, string Step)> _filledQueues = new();
    private long _lastNumber;

    internal WorkflowTable(ApprovalTable approvals)
    {
        _approvals = approvals;
        approvals.ProposalEnded = (id, context) =>
        {
            _endedProposals.Enqueue(id);
            Settle(context);
        };
    }

    internal override long Size => _workflows.Bytes + _replaced.Bytes + _runs.Bytes + _waits.Bytes;

    internal override LeaseTime? NextDue => _due.NextDue is not { } due || _waitDue.NextDue < due ? _waitDue.NextDue : due;

    internal override StateFormat? Format => WorkflowFormat.Declare;

    public Workflow? Get(string name) => _workflows.TryGet(name, out var workflow) ? workflow : null;

    public WorkflowRun? GetRun(string workflow, string id) => Find(WorkflowRun.KeyOf(workflow, id));

    /// <summary>Workflows by name with a prefix, after <paramref name="from"/>. The table must not change meanwhile.</summary>
    public IEnumerable<Workflow> Range(string prefix, string? from = null) => _workflows.Range(prefix, from);

    /// <summary>As <see cref="Range"/>, by <see cref="WorkflowRun.Key"/>.</summary>
    public IEnumerable<WorkflowRun> Runs(string prefix, string? from = null) => _runs.Range(prefix, from);

    public int Count(RunStatus status) => _counts[(int)status];

    internal override IEnumerable<SnapshotRecord> Freeze() =>
        WorkflowRecords.Of(_lastNumber, _workflows.Freeze(), _runs.Freeze(), _waits.Freeze())
            .Concat(WorkflowRecords.OfReplaced(_replaced.Freeze()));

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case WorkflowRecords.NumberTag:
                _lastNumber = reader.VarInt();
                return true;
            case WorkflowRecords.WorkflowTag:
                var workflow = WorkflowRecords.ReadDefinition(ref reader);
                _workflows.Set(workflow.Name, workflow);
                return true;
            case WorkflowRecords.ReplacedTag:
                var replaced = WorkflowRecords.ReadDefinition(ref reader);
                _replaced.Set(new(replaced.Name, replaced.Version), replaced);
                return true;
            case WorkflowRecords.TracedRunTag:
                Replace(null, WorkflowRecords.ReadTracedRun(ref reader));
                _filledQueues.Clear();
                return true;
            case WorkflowRecords.RunTag:
                Replace(null, WorkflowRecords.ReadRun(ref reader));
                _filledQueues.Clear();
                return true;
            case WorkflowRecords.WaitTag:
                Store(WorkflowRecords.ReadWait(ref reader));
                return true;
            default:
                return false;
        }
    }

    internal CommandResult Apply(RunStart start, in ApplyContext context)
    {
        var id = start.IdAt(context.Index);
        if (GetRun(start.Workflow, id) is { } known)
        {
            return known.Input.Span.SequenceEqual(start.Input.Span) ? Accepted(known, changed: false) : new WorkflowResult.Conflict("A run of this id was started with another input.");
        }

        if (Get(start.Workflow) is not { } current)
        {
            return new WorkflowResult.NotFound();
        }

        if (Get(start.Workflow, start.Version) is not { } workflow)
        {
            var oldest = ReplacedOf(start.Workflow).FirstOrDefault(current).Version;
            return new WorkflowResult.Invalid(
                "version", FormattableString.Invariant($"'version' must be {oldest} to {current.Version}."));
        }

        var awaiting = workflow.Steps.Where(step => step.Kind == StepKind.Proposal).ToList();
        if (awaiting.Count != start.Proposals.Count || !awaiting.All(step => ProposalOf(step) is { } proposal && _approvals.GetProposal(proposal) is not null))
        {
            return new WorkflowResult.Invalid("proposals", $"'proposals' must name a proposal that exists for exactly these steps: [{string.Join(", ", awaiting.Select(step => step.Name))}].");
        }

        var run = new WorkflowRun(
            workflow, id, NextNumber(context.Index), start.Input, context.Time,
            [.. workflow.Steps.Select(step => new StepState([], Proposal: ProposalOf(step)))],
            Due: workflow.TimeoutMs is { } limit ? context.Lease.AddMs(limit) : null)
        {
            TraceParent = start.TraceParent,
        };
        return Accept(Change(run, context), context);

        long? ProposalOf(WorkflowStep step) => start.Proposals.FirstOrDefault(each => each.Step == step.Name)?.Id;
    }

    internal CommandResult Apply(RunCommand command, in ApplyContext context)
    {
        if (GetRun(command.Workflow, command.Id) is not { } run)
        {
            return new WorkflowResult.NotFound();
        }

        var change = Change(run, context);
        switch (command)
        {
            case RunSignal signal:
                return Signal(change, signal, context);
            case RunCancel when run.IsCancelled:
                return Accepted(run, changed: false);
            case RunCancel when run.Status == RunStatus.Running:
                change.Stop(context.Reason, isCancelled: true);
                return Accept(change, context);
            case RunResume when run.CanResume:
                change.Resume();
                return Accept(change, context);
            case RunResume when run.Status == RunStatus.Failed:
                return new WorkflowResult.Conflict("Steps of the run were undone. Start a new one.");
            case RunDelete when run.HasEnded:
                Forget(run, context);
                return Accepted(run, changed: true);
            default:
                return Conflict(run);
        }
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        for (var count = 0; count < MaxDuePerEntry && _due.TryTakeDue(context.Over, out var key); count++)
        {
            var run = Find(key)!;
            if (run.HasEnded)
            {
                Forget(run, context);
                continue;
            }

            var change = Change(run, context);
            if (change.Expire() is var (queue, worker))
            {
                EndWaits(_waits.From(new(queue, 0)).TakeWhile(wait => wait.Key.Queue == queue).Where(wait => wait.Value.Worker == worker.Detail && wait.Value.Since <= worker.At), context);
            }

            Accept(change, context);
        }

        while (_waitDue.TryTakeDue(context.Over, out var wait))
        {
            Apply(new TaskCancelWait(wait.Queue, wait.Number), context);
        }
    }

    internal override string Area => AreaName;

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => item.Kind switch
    {
        ItemKind.Whole => writer.Optional(Get(item.Name), (to, workflow) => to.VarInt(workflow.Version).VarInt(workflow.Size).OptionalString(workflow.Member)),
        ItemKind.Part => writer.Optional(GetRun(item.Name, item.Part), (to, run) => to.VarInt(run.Number).Byte((byte)run.Status)),
        _ => null,
    };

    /// <summary>A run that has not ended counts for the approvals that it can still open.</summary>
    internal override long? Measure(StateItem item) => item.Kind switch
    {
        ItemKind.Whole => Get(item.Name)?.Size + ReplacedOf(item.Name).Sum(workflow => workflow.Size),
        ItemKind.Part when GetRun(item.Name, item.Part) is { } run => Math.Max(run.Size, run.HasEnded ? 0 : run.Workflow.GrowthOfRun(run.Input.Length)),
        ItemKind.Wait when WaitOf(item.Name, item.Number) is { } wait => wait.Size,
        ItemKind.Delivery when IsLeased(item.Name, item.Number) => 0,
        _ => null,
    };

    private static WorkflowResult.Accepted Accepted(WorkflowRun run, bool changed) => new(run.Workflow.Name, run.Id, run.Status, changed);

    private static WorkflowResult.Conflict Conflict(WorkflowRun run) => new($"The run is {run.Status.ToString().ToLowerInvariant()}.");

    private WorkflowResult Signal(RunTransitions change, RunSignal signal, in ApplyContext context)
    {
        var (run, step) = (change.Run, change.Run.Workflow.IndexOf(signal.Step));
        if (step < 0 || run.Workflow.Steps[step].Kind != StepKind.Signal)
        {
            return new WorkflowResult.Invalid("step", $"The run has no step '{signal.Step}' that waits for a signal.");
        }

        if (run.Steps[step].Output is { } given)
        {
            return given.Span.SequenceEqual(signal.Payload.Span) ? Accepted(run, changed: false) : new WorkflowResult.Conflict("The signal was given already, with another payload.");
        }

        change.Signal(step, signal.Payload);
        return run.Status == RunStatus.Running ? Accept(change, context) : Conflict(run);
    }
}
