using Quorate.Core.StateMachine.Approvals;

namespace Quorate.Core.StateMachine.Workflows;

/// <summary>The bytes of workflows in a snapshot. Never reuse a tag.</summary>
internal static class WorkflowRecords
{
    public const byte NumberTag = 107;
    public const byte WorkflowTag = 108;
    public const byte RunTag = 109;
    public const byte WaitTag = 110;
    public const byte ReplacedTag = 111;
    public const byte TracedRunTag = 112;

    public static IEnumerable<SnapshotRecord> Of(long lastNumber, CowTree<string, Workflow>.Frozen workflows, CowTree<string, WorkflowRun>.Frozen runs, CowTree<QueuePlace, TaskWait>.Frozen waits) =>
        SnapshotRecord.OfCounter(NumberTag, lastNumber).Concat(SnapshotRecord.Of(WorkflowTag, workflows, WriteDefinition))
            .Concat(runs.All().Select(run => RecordOf(run.Value))).Concat(SnapshotRecord.Of(WaitTag, waits, Write));

    public static IEnumerable<SnapshotRecord> OfReplaced(CowTree<QueuePlace, Workflow>.Frozen workflows) =>
        SnapshotRecord.Of(ReplacedTag, workflows, WriteDefinition);

    public static Workflow ReadDefinition(ref ByteReader reader) =>
        ReadWorkflow(ref reader) with { Member = ApprovalFormat.ReadMember(ref reader) };

    public static Workflow ReadWorkflow(ref ByteReader reader) => new(
        reader.String(), reader.List(ReadStep), reader.OptionalInt64(), reader.VarInt(), reader.VarInt());

    public static void Write(ByteWriter writer, Workflow workflow) => writer
        .String(workflow.Name).List(workflow.Steps, Write).OptionalInt64(workflow.TimeoutMs).VarInt(workflow.KeepMs).VarInt(workflow.Version);

    public static WorkflowRun ReadRun(ref ByteReader reader)
    {
        var run = new WorkflowRun(
            ReadWorkflow(ref reader), reader.String(), reader.VarInt(), reader.Bytes().ToArray(), reader.Time(), [.. reader.List(ReadState)],
            reader.OneOf<RunStatus>(), reader.VarInt(), reader.Time(), reader.Bool(), reader.OptionalString(), reader.OptionalLease());
        return ApprovalFormat.ReadMember(ref reader) is { } member ? run with { Workflow = run.Workflow with { Member = member } } : run;
    }

    public static void Write(ByteWriter writer, WorkflowRun run) => writer
        .Item(run.Workflow, Write).String(run.Id).VarInt(run.Number).Bytes(run.Input.Span).Time(run.StartedAt).List(run.Steps, Write).Byte((byte)run.Status)
        .VarInt(run.Revision).Time(run.ChangedAt).Bool(run.IsCancelled).OptionalString(run.Error).OptionalLease(run.Due)
        .Item(run.Workflow.Member, ApprovalFormat.WriteMember);

    public static TaskWait ReadWait(ref ByteReader reader) => new(
        reader.VarInt(), reader.String(), reader.String(), reader.VarInt(), reader.Time(), reader.Lease())
    {
        Steps = reader.Remaining > 0 ? ApprovalFormat.ReadNames(ref reader) : null,
    };

    public static void Write(ByteWriter writer, TaskWait wait)
    {
        writer.VarInt(wait.Ticket).String(wait.Queue).String(wait.Worker).VarInt(wait.LeaseMs).Time(wait.Since).Lease(wait.Until);
        if (wait.Steps is not null)
        {
            writer.List(wait.Steps, ApprovalFormat.WriteName);
        }
    }

    public static WorkflowRun ReadTracedRun(ref ByteReader reader)
    {
        var trace = reader.String();
        return ReadRun(ref reader) with { TraceParent = trace };
    }

    private static SnapshotRecord RecordOf(WorkflowRun run)
    {
        if (run.TraceParent is { } trace)
        {
            return new(TracedRunTag, writer => Write(writer.String(trace), run));
        }

        return new(RunTag, writer => Write(writer, run));
    }

    private static void WriteDefinition(ByteWriter writer, Workflow workflow) => writer.Item(workflow, Write).Item(workflow.Member, ApprovalFormat.WriteMember);

    private static WorkflowStep ReadStep(ref ByteReader reader) => new(
        reader.String(), reader.OneOf<StepKind>(), reader.List((ref each) => (int)each.VarInt()), reader.String(), reader.OptionalString(),
        (int)reader.VarInt(), reader.VarInt(), reader.OptionalInt64(), ApprovalFormat.ReadNames(ref reader), (int)reader.VarInt());

    private static void Write(ByteWriter writer, WorkflowStep step) => writer
        .String(step.Name).Byte((byte)step.Kind).List(step.After, (each, place) => each.VarInt(place)).String(step.Queue).OptionalString(step.Compensation)
        .VarInt(step.MaxAttempts).VarInt(step.DelayMs).OptionalInt64(step.TimeoutMs).List(step.Voters, ApprovalFormat.WriteName).VarInt(step.Quorum);

    private static StepState ReadState(ref ByteReader reader) => new(
        reader.List(ReadTransition), (int)reader.VarInt(), reader.OptionalCopy(), reader.OptionalLease(), reader.OptionalLease(), reader.OptionalInt64(),
        reader.VarInt());

    private static void Write(ByteWriter writer, StepState state) => writer
        .List(state.History, Write).VarInt(state.Attempts).OptionalBytes(state.Output).OptionalLease(state.Due).OptionalLease(state.Deadline)
        .OptionalInt64(state.Proposal).VarInt(state.Effect);

    private static StepTransition ReadTransition(ref ByteReader reader) => new(
        reader.VarInt(), reader.OneOf<StepStatus>(), reader.Bool(), reader.Time(), reader.OptionalString());

    private static void Write(ByteWriter writer, StepTransition transition) => writer
        .VarInt(transition.Number).Byte((byte)transition.Status).Bool(transition.Compensates).Time(transition.At).OptionalString(transition.Detail);
}
