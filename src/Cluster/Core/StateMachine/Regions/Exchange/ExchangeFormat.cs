namespace Quorate.Core.StateMachine.Regions.Exchange;

/// <summary>The bytes of commands and results about changes on their way, and of what they have in common with messages. Never reuse a tag.</summary>
internal static class ExchangeFormat
{
    public const byte OutboxTag = 83;
    public const byte OutboxItemTag = 84;
    public const byte InboxOriginTag = 85;
    public const byte OriginLogTag = 86;
    public const byte OriginChangeTag = 87;
    public const byte OriginRefusalTag = 88;
    public const byte OriginAcknowledgedTag = 89;
    public const byte DoubtedRegionTag = 173;
    public const byte SkippedNumbersTag = 177;
    public const byte SessionStartTag = 178;
    public const byte CoordinatorSentTag = 179;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(170, (ref reader) => new OutboxBegin(reader.String(), reader.VarInt()), (writer, begin) => writer.String(begin.Agent).VarInt(begin.LeaseMs))
            .Add(171, (ref reader) => new OutboxRetry(reader.OptionalInt64(), (int)reader.VarInt()), (writer, retry) => writer.OptionalInt64(retry.Id).VarInt(retry.Max))
            .Add(172, (ref reader) => new OutboxRenew(reader.VarInt()), (writer, renew) => writer.VarInt(renew.Session))
            .Add(
                173,
                (ref reader) => new OutboxResume(reader.VarInt(), reader.VarInt(), reader.List(ReadRefused), reader.VarInt()),
                (writer, resume) => writer.VarInt(resume.Session).VarInt(resume.Received).List(resume.Refusals, Write).VarInt(resume.DelayMs))
            .Add(
                174,
                (ref reader) => new OutboxTake(reader.VarInt(), (int)reader.VarInt(), reader.VarInt()),
                (writer, take) => writer.VarInt(take.Session).VarInt(take.Max).VarInt(take.MaxBytes))
            .Add(
                175,
                (ref reader) => new OutboxAck(reader.VarInt(), reader.VarInt(), reader.List(ReadRefused)),
                (writer, ack) => writer.VarInt(ack.Session).VarInt(ack.UpTo).List(ack.Refusals, Write))
            .Add(176, (ref reader) => new OutboxOffer(reader.VarInt()), (writer, offer) => writer.VarInt(offer.Session))
            .Add(
                180,
                (ref reader) => new CoordinatorHello(reader.String(), reader.VarInt(), reader.VarInt()),
                (writer, hello) => writer.String(hello.Region).VarInt(hello.Session).VarInt(hello.Settled))
            .Add(
                181,
                (ref reader) => new CoordinatorRecord(reader.String(), reader.VarInt(), reader.VarInt(), ReadChanges(ref reader)),
                (writer, record) => writer.String(record.Region).VarInt(record.Session).VarInt(record.Settled).List(record.Changes, ChangeFormat.Write))
            .Add(182, (ref reader) => new CoordinatorAck(reader.String(), reader.List(ReadPosition)), (writer, ack) => writer.String(ack.Region).List(ack.Positions, Write))
            .Add(
                185,
                (ref reader) => new InboxApply(reader.String(), reader.VarInt(), reader.VarInt(), ReadChanges(ref reader)),
                (writer, apply) => writer.String(apply.Origin).VarInt(apply.After).VarInt(apply.UpTo).List(apply.Changes, ChangeFormat.Write))
            .Add(186, (ref reader) => new InboxMerge(ReadChanges(ref reader)), (writer, merge) => writer.List(merge.Changes, ChangeFormat.Write))
            .Add(187, (ref reader) => new InboxMerged(reader.List(ReadPosition)), (writer, merged) => writer.List(merged.Positions, Write));
        results
            .Add(
                170,
                (ref reader) => new ExchangeResult.OutboxStanding(reader.VarInt(), reader.VarInt(), reader.VarInt()),
                (writer, standing) => writer.VarInt(standing.Session).VarInt(standing.LastNumber).VarInt(standing.Settled))
            .Add(
                171,
                (ref reader) => new ExchangeResult.OutboxTaken(ReadChanges(ref reader), reader.VarInt()),
                (writer, taken) => writer.List(taken.Changes, ChangeFormat.Write).VarInt(taken.Settled))
            .Add(172, (ref reader) => new ExchangeResult.OutboxReturned((int)reader.VarInt()), (writer, returned) => writer.VarInt(returned.Count))
            .Add(173, (ref reader) => new ExchangeResult.AgentElsewhere(ReadSession(ref reader)), (writer, elsewhere) => Write(writer, elsewhere.Session))
            .Add(174, (ref reader) => new ExchangeResult.SessionEnded(ReadSession(ref reader)), (writer, ended) => Write(writer, ended.Session))
            .Add(
                180,
                (ref reader) => new ExchangeResult.CoordinatorStanding(reader.VarInt(), reader.List(ReadRefusal)),
                (writer, standing) => writer.VarInt(standing.Received).List(standing.Refusals, Write))
            .Add(
                181,
                (ref reader) => new ExchangeResult.CoordinatorRefused(reader.String(), reader.String()),
                (writer, refused) => writer.String(refused.Code).String(refused.Detail))
            .Add(182, (ref _) => new ExchangeResult.CoordinatorAcknowledged())
            .Add(185, (ref reader) => new ExchangeResult.InboxApplied(reader.VarInt()), (writer, applied) => writer.VarInt(applied.Position))
            .Add(186, (ref reader) => new ExchangeResult.InboxGap(reader.VarInt()), (writer, gap) => writer.VarInt(gap.Position))
            .Add(187, (ref reader) => new ExchangeResult.RegionUnknown(reader.String()), (writer, unknown) => writer.String(unknown.Region));
    }

    /// <summary>Changes that follow each other have names in common, which are in memory once.</summary>
    public static ChangeEvent[] ReadChanges(ref ByteReader reader)
    {
        var changes = new ChangeEvent[reader.Count()];
        for (var i = 0; i < changes.Length; i++)
        {
            changes[i] = ChangeFormat.ReadChange(ref reader, i > 0 ? changes[i - 1] : null);
        }

        return changes;
    }

    public static void Write(ByteWriter writer, OriginPosition position) => writer.String(position.Origin).VarInt(position.Number);

    public static OriginPosition ReadPosition(ref ByteReader reader) => new(reader.String(), reader.VarInt());

    public static void Write(ByteWriter writer, Refusal refusal) => writer.VarInt(refusal.Number).String(refusal.Code).String(refusal.Detail);

    public static Refusal ReadRefusal(ref ByteReader reader) => new(reader.VarInt(), reader.String(), reader.String());

    public static void Write(ByteWriter writer, OutboxSession session) => writer.VarInt(session.Number).String(session.Agent).VarInt(session.LeaseMs).Lease(session.Until);

    public static OutboxSession ReadSession(ref ByteReader reader) => new(reader.VarInt(), reader.String(), reader.VarInt(), reader.Lease());

    private static void Write(ByteWriter writer, RefusedChange refused) => writer.Item(refused.Refusal, Write).VarInt(refused.DelayMs);

    private static RefusedChange ReadRefused(ref ByteReader reader) => new(ReadRefusal(ref reader), reader.VarInt());
}
