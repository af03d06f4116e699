using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>The binary encoding of the commands, results and snapshot records of a Byzantine cluster. Never reuse a tag.</summary>
internal static class ConsortiumFormat
{
    public const byte SnapshotTag = 140;

    private const int Since = 7;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        StakeFormat.Declare(commands, results);
        commands
            .Add(
                91,
                (ref reader) => new ConsortiumFound(reader.List(ReadMember), reader.List(ReadPolicy)),
                (writer, found) => writer.List(found.Members, Write).List(found.Policies, Write),
                since: Since)
            .Add(92, (ref reader) => new MemberPut(ReadMember(ref reader)), (writer, put) => Write(writer, put.Member), since: Since)
            .Add(93, (ref reader) => new MemberRemove(reader.String()), (writer, remove) => writer.String(remove.Name), since: Since)
            .Add(94, (ref reader) => new PolicyPut(ReadPolicy(ref reader)), (writer, put) => Write(writer, put.Policy), since: Since)
            .Add(95, (ref reader) => new PolicyDelete(reader.String(), reader.String()), (writer, it) => writer.String(it.Area).String(it.Prefix), since: Since)
            .Add(
                96,
                (ref reader) => new MotionPropose(reader.OwnedBytes(), reader.VarInt()),
                (writer, propose) => writer.Bytes(propose.Change.Span).VarInt(propose.TtlMs),
                since: Since)
            .Add(97, (ref reader) => new MotionVote(reader.VarInt(), reader.Bool()), (writer, vote) => writer.VarInt(vote.Id).Bool(vote.Agrees), since: Since)
            .Add(
                98,
                (ref reader) => new StateReport(reader.VarInt(), reader.VarInt(), reader.OwnedBytes(), reader.OwnedBytes()),
                (writer, report) => writer.VarInt(report.Mark).VarInt(report.Length).Bytes(report.Hash.Span).Bytes(report.Tables.Span),
                since: Since);
        results
            .Add(92, ReadRejection, Write)
            .Add(
                TransactionFormat.VotedTag,
                (ref reader) => new ConsortiumResult.Voted(reader.VarInt(), reader.OneOf<MotionStatus>(), reader.Optional(ReadOutcome)),
                (writer, voted) => writer.VarInt(voted.Id).Byte((byte)voted.Status).Optional(voted.Outcome, ResultCodec.Write))
            .Add(94, (ref reader) => new ConsortiumResult.Confirming(reader.VarInt()), (writer, confirming) => writer.VarInt(confirming.Ticket))
            .Add(95, (ref reader) => new ConsortiumResult.Reported(reader.VarInt()), (writer, reported) => writer.VarInt(reported.Mark))
            .Add(
                96,
                (ref reader) => new ConsortiumResult.StateAgreed(reader.VarInt(), reader.VarInt(), reader.Bytes().ToArray()),
                (writer, agreed) => writer.VarInt(agreed.Mark).VarInt(agreed.Length).Bytes(agreed.Hash.Span))
            .Add(165, (ref reader) => new ConsortiumResult.Lapsed(reader.String()), (writer, lapsed) => writer.String(lapsed.Subject))
            .Add(166, (ref reader) => new ConsortiumResult.Awaiting(reader.VarInt()), (writer, awaiting) => writer.VarInt(awaiting.Ticket))
            .Add(167, (ref reader) => new ConsortiumResult.Late(reader.VarInt()), (writer, late) => writer.VarInt(late.Motion));
    }

    public static void Write(ByteWriter writer, ConsortiumMember member) =>
        writer.String(member.Name).String(member.Organization).VarInt(member.Weight).String(member.VotingKey).List(member.GatewayKeys, WriteName);

    public static ConsortiumMember ReadMember(ref ByteReader reader) =>
        new(reader.String(), reader.String(), reader.VarInt(), reader.String(), ReadNames(ref reader));

    public static void Write(ByteWriter writer, MemberPolicy policy) =>
        writer.String(policy.Area).String(policy.Prefix).List(policy.Members, WriteName).VarInt(policy.Required);

    public static MemberPolicy ReadPolicy(ref ByteReader reader) => new(reader.String(), reader.String(), ReadNames(ref reader), (int)reader.VarInt());

    public static void Write(ByteWriter writer, MemberState member) => writer
        .String(member.Name).VarInt(member.Number).VarInt(member.BusyUntil).VarInt(member.LastMatch).VarInt(member.Diverged.Mark).Bytes(member.Diverged.Tables);

    public static MemberState ReadMemberState(ref ByteReader reader) => new(reader.String(), reader.VarInt())
    {
        BusyUntil = reader.VarInt(),
        LastMatch = reader.VarInt(),
        Diverged = (reader.VarInt(), reader.Bytes().ToArray()),
    };

    public static void Write(ByteWriter writer, Motion motion) => writer
        .Bytes(motion.Change.Span).VarInt(motion.Id).String(motion.Proposer).List(motion.Agreed, WriteName).List(motion.Refused, WriteName)
        .Byte((byte)motion.Status).OptionalString(motion.Reason).Time(motion.CreatedAt).Lease(motion.ExpiresAt).Optional(motion.Missing, Write)
        .Optional(motion.Outcome, ResultCodec.Write).Bytes(motion.Audit.Span).List(motion.Seconders, WriteName)
        .TrailingList(motion.Targets, (to, target) => to.Item(target.Item, Write).Int64(target.Version));

    public static Motion ReadMotion(ref ByteReader reader)
    {
        var change = reader.Bytes().ToArray();
        var command = CommandCodec.TryDecodeBody(change) ?? throw new FormatException("the command of a motion is corrupt");
        return new(
            reader.VarInt(), reader.String(), command, ReadNames(ref reader), ReadNames(ref reader), reader.OneOf<MotionStatus>(), reader.OptionalString(),
            reader.Time(), reader.Lease(), reader.Optional(ReadRejection), reader.Optional(ReadOutcome))
        {
            Change = change,
            Audit = reader.Bytes().ToArray(),
            Seconders = ReadNames(ref reader),
            Targets = reader.Remaining == 0 ? [] : reader.List((ref each) => new MotionTarget(ReadItem(ref each), each.Int64())),
        };
    }

    public static void Write(ByteWriter writer, StateItem item) =>
        writer.String(item.Area).String(item.Name).Byte((byte)item.Kind).String(item.Part).VarInt(item.Number);

    public static StateItem ReadItem(ref ByteReader reader) =>
        new(reader.String(), reader.String(), reader.OneOf<ItemKind>(), reader.String(), reader.VarInt());

    public static void Write(ByteWriter writer, Holding holding) =>
        writer.Item(holding.Item, Write).String(holding.Member).VarInt(holding.Bytes).Optional(holding.Waiter, StateFormats.Commands.Write)
            .TrailingList(holding.Contributions, (to, each) => to.String(each.Member).VarInt(each.Bytes));

    public static Holding ReadHolding(ref ByteReader reader) =>
        new(ReadItem(ref reader), reader.String(), reader.VarInt(), reader.Optional(StateFormats.Commands.Read))
        {
            Contributions = reader.Remaining == 0 ? [] : reader.List((ref each) => (each.String(), each.VarInt())),
        };

    public static void Write(ByteWriter writer, RetainedTransfer retained) =>
        writer.VarInt(retained.Sequence).String(retained.Payer).Item(retained.Transfer, LedgerFormat.Write);

    public static RetainedTransfer ReadTransfer(ref ByteReader reader) => new(reader.VarInt(), reader.String(), LedgerFormat.ReadTransfer(ref reader));

    /// <summary>An empty list at the end of a record is omitted, so records of format 7 keep their bytes.</summary>
    private static ByteWriter TrailingList<T>(this ByteWriter writer, IReadOnlyList<T> items, Action<ByteWriter, T> write) =>
        items.Count == 0 ? writer : writer.List(items, write);

    private static void Write(ByteWriter writer, ConsortiumResult.Rejected rejected) =>
        writer.Byte((byte)rejected.Kind).String(rejected.Subject).List(rejected.Members, WriteName).VarInt(rejected.Required);

    private static ConsortiumResult.Rejected ReadRejection(ref ByteReader reader) =>
        new(reader.OneOf<RejectionKind>(), reader.String(), ReadNames(ref reader), (int)reader.VarInt());

    private static CommandResult ReadOutcome(ref ByteReader reader) => reader.Peek() == TransactionFormat.VotedTag
        ? throw new FormatException("the outcome of a motion is a vote")
        : ResultCodec.Read(ref reader);

    private static void WriteName(ByteWriter writer, string name) => writer.String(name);

    private static string[] ReadNames(ref ByteReader reader) => reader.List((ref each) => each.String());
}
