using Quorate.Core.StateMachine.Approvals;

namespace Quorate.Core.StateMachine.Workflows;

/// <summary>The bytes of the commands and results about workflows. Never reuse a tag.</summary>
internal static class WorkflowFormat
{
    private const int Since = 6;
    private const int VersionsSince = 12;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(140, (ref reader) => new WorkflowDefine(WorkflowRecords.ReadWorkflow(ref reader)), (writer, define) => writer.Item(define.Workflow, WorkflowRecords.Write), since: Since)
            .Add(141, (ref reader) => new WorkflowDelete(reader.String()), (writer, delete) => writer.String(delete.Name), since: Since)
            .Add(142, ReadStart, (writer, start) => Write(writer, start), since: Since)
            .Add(
                143,
                (ref reader) => new RunSignal(reader.String(), reader.String(), reader.String(), reader.OwnedBytes()),
                (writer, signal) => writer.String(signal.Workflow).String(signal.Id).String(signal.Step).Json(signal.Payload.Span),
                since: Since)
            .Add(144, (ref reader) => new RunCancel(reader.String(), reader.String()), (writer, cancel) => writer.String(cancel.Workflow).String(cancel.Id), since: Since)
            .Add(145, (ref reader) => new RunResume(reader.String(), reader.String()), (writer, resume) => writer.String(resume.Workflow).String(resume.Id), since: Since)
            .Add(146, (ref reader) => new RunDelete(reader.String(), reader.String()), (writer, delete) => writer.String(delete.Workflow).String(delete.Id), since: Since)
            .Add(190, ReadTake, (writer, take) => Write(writer, take), since: Since)
            .Add(191, (ref reader) => new TaskCancelWait(reader.String(), reader.VarInt()), (writer, cancel) => writer.String(cancel.Queue).VarInt(cancel.Ticket), since: Since)
            .Add(
                192,
                (ref reader) => new TaskComplete(reader.String(), reader.VarInt(), reader.OwnedBytes()),
                (writer, complete) => writer.String(complete.Queue).VarInt(complete.Token).Json(complete.Output.Span),
                since: Since)
            .Add(
                193,
                (ref reader) => new TaskFail(reader.String(), reader.VarInt(), reader.String(), reader.Bool(), reader.Bool()),
                (writer, fail) => writer.String(fail.Queue).VarInt(fail.Token).String(fail.Error).Bool(fail.Retry).Bool(fail.HadEffect),
                since: Since)
            .Add(
                194,
                (ref reader) => new TaskRenew(reader.String(), reader.VarInt(), reader.VarInt()),
                (writer, renew) => writer.String(renew.Queue).VarInt(renew.Token).VarInt(renew.LeaseMs),
                since: Since)
            .Add(
                195,
                (ref reader) => new TaskGiveBack(reader.String(), reader.VarInt(), reader.Bool()),
                (writer, back) => writer.String(back.Queue).VarInt(back.Token).Bool(back.HadEffect),
                since: Since)
            .Add(
                147,
                (ref reader) => new WorkflowDefine(WorkflowRecords.ReadWorkflow(ref reader)) { MayRevert = true },
                (writer, define) => writer.Item(define.Workflow, WorkflowRecords.Write),
                when: define => define.MayRevert,
                since: VersionsSince)
            .Add(
                148,
                (ref reader) => ReadStart(ref reader) with
                {
                    Version = reader.OptionalInt64(),
                    TraceParent = reader.OptionalString(),
                },
                (writer, start) => Write(writer, start).OptionalInt64(start.Version).OptionalString(start.TraceParent),
                when: start => start.Version is not null || start.TraceParent is not null,
                since: VersionsSince)
            .Add(
                196,
                (ref reader) => ReadTake(ref reader) with { Steps = ApprovalFormat.ReadNames(ref reader) },
                (writer, take) => Write(writer, take).List(take.Steps!, ApprovalFormat.WriteName),
                when: take => take.Steps is not null,
                since: VersionsSince);
        results
            .Add(140, (ref reader) => new WorkflowResult.Defined(reader.VarInt()), (writer, defined) => writer.VarInt(defined.Version))
            .Add(141, (ref _) => new WorkflowResult.NotFound())
            .Add(142, (ref reader) => new WorkflowResult.Invalid(reader.String(), reader.String()), (writer, invalid) => writer.String(invalid.Field).String(invalid.Reason))
            .Add(143, (ref reader) => new WorkflowResult.Conflict(reader.String()), (writer, conflict) => writer.String(conflict.Reason))
            .Add(
                144,
                (ref reader) => new WorkflowResult.Accepted(reader.String(), reader.String(), reader.OneOf<RunStatus>(), reader.Bool()),
                (writer, accepted) => writer.String(accepted.Workflow).String(accepted.Run).Byte((byte)accepted.Status).Bool(accepted.Changed))
            .Add(
                190,
                (ref reader) => new WorkflowResult.Taken(
                    reader.String(), reader.String(), reader.String(), reader.Bool(), (int)reader.VarInt(), reader.VarInt(), reader.String(), reader.Lease(),
                    reader.Bytes().ToArray(), reader.List(ReadOutput)),
                (writer, task) => writer
                    .String(task.Workflow).String(task.Run).String(task.Step).Bool(task.Compensates).VarInt(task.Attempt).VarInt(task.Token).String(task.IdempotencyKey)
                    .Lease(task.Until).Bytes(task.Input.Span).List(task.Outputs, Write))
            .Add(191, (ref _) => new WorkflowResult.NoTask())
            .Add(192, (ref reader) => new WorkflowResult.Waiting(reader.VarInt()), (writer, waiting) => writer.VarInt(waiting.Ticket))
            .Add(193, (ref reader) => new WorkflowResult.TooManyWaiters((int)reader.VarInt()), (writer, many) => writer.VarInt(many.Limit))
            .Add(194, (ref reader) => new WorkflowResult.Renewed(reader.Lease()), (writer, renewed) => writer.Lease(renewed.Until))
            .Add(195, (ref _) => new WorkflowResult.LeaseLost());
    }

    private static RunStart ReadStart(ref ByteReader reader) =>
        new(reader.String(), reader.OptionalString(), reader.OwnedBytes(), reader.List(ReadAwaited));

    private static ByteWriter Write(ByteWriter writer, RunStart start) =>
        writer.String(start.Workflow).OptionalString(start.Id).Json(start.Input.Span).List(start.Proposals, Write);

    private static TaskTake ReadTake(ref ByteReader reader) =>
        new(reader.String(), reader.String(), reader.VarInt(), reader.VarInt());

    private static ByteWriter Write(ByteWriter writer, TaskTake take) =>
        writer.String(take.Queue).String(take.Worker).VarInt(take.LeaseMs).VarInt(take.WaitMs);

    private static AwaitedProposal ReadAwaited(ref ByteReader reader) => new(reader.String(), reader.VarInt());

    private static void Write(ByteWriter writer, AwaitedProposal awaited) => writer.String(awaited.Step).VarInt(awaited.Id);

    private static StepOutput ReadOutput(ref ByteReader reader) => new(reader.String(), reader.Bytes().ToArray());

    private static void Write(ByteWriter writer, StepOutput output) => writer.String(output.Step).Bytes(output.Output.Span);
}
