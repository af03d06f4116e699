namespace Quorate.Core.StateMachine.Barriers;

/// <summary>The bytes of everything about barriers: commands, results, snapshot records. Never reuse a tag.</summary>
internal static class BarrierFormat
{
    public const byte BarrierTag = 98;

    private const int Since = 2;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                238,
                (ref reader) => new BarrierEnter(
                    reader.String(), reader.String(), (int)reader.VarInt(), reader.VarInt(), reader.OptionalInt64(), reader.OptionalInt64()),
                (writer, enter) => writer
                    .String(enter.Name).String(enter.Party).VarInt(enter.Parties).VarInt(enter.WaitMs).OptionalInt64(enter.TtlMs).OptionalInt64(enter.Session),
                since: Since)
            .Add(
                239,
                (ref reader) => new BarrierLeave(reader.String(), reader.String()),
                (writer, leave) => writer.String(leave.Name).String(leave.Party),
                since: Since)
            .Add(
                240,
                (ref reader) => new BarrierBreak(reader.String(), reader.Bool()),
                (writer, broken) => writer.String(broken.Name).Bool(broken.Delete),
                since: Since)
            .Add(
                241,
                (ref reader) => new BarrierCancelWait(reader.String(), reader.VarInt()),
                (writer, cancel) => writer.String(cancel.Name).VarInt(cancel.Ticket),
                since: Since);
        results
            .Add(238, (ref reader) => new BarrierResult.Opened(reader.VarInt()), (writer, opened) => writer.VarInt(opened.Generation))
            .Add(239, (ref reader) => new BarrierResult.Waiting(reader.VarInt()), (writer, waiting) => writer.VarInt(waiting.Ticket))
            .Add(
                240,
                (ref reader) => new BarrierResult.Incomplete((int)reader.VarInt(), (int)reader.VarInt()),
                (writer, incomplete) => writer.VarInt(incomplete.Present).VarInt(incomplete.Parties))
            .Add(241, (ref reader) => new BarrierResult.PartiesDiffer((int)reader.VarInt()), (writer, differ) => writer.VarInt(differ.Parties))
            .Add(
                242,
                (ref reader) => new BarrierResult.Broken((int)reader.VarInt(), reader.OptionalString()),
                (writer, broken) => writer.VarInt(broken.Told).OptionalString(broken.Reason))
            .Add(
                243,
                (ref reader) => new BarrierResult.Left(reader.OptionalInt64(), (int)reader.VarInt()),
                (writer, left) => writer.OptionalInt64(left.Generation).VarInt(left.Inside))
            .Add(244, (ref _) => new BarrierResult.NotThere())
            .Add(245, (ref reader) => new BarrierResult.Full((int)reader.VarInt()), (writer, full) => writer.VarInt(full.Limit));
    }

    public static void Write(ByteWriter writer, BarrierState barrier) => writer.String(barrier.Name).VarInt(barrier.Parties).List(barrier.Members, Write);

    public static BarrierState Read(ref ByteReader reader) =>
        new(reader.String(), (int)reader.VarInt(), BarrierState.PartyIndex.Of(reader.List(ReadParty)));

    private static void Write(ByteWriter writer, BarrierParty party) => writer
        .String(party.Name)
        .VarInt(party.Ticket)
        .OptionalInt64(party.Generation)
        .Time(party.Since)
        .OptionalLease(party.Until)
        .OptionalInt64(party.TtlMs)
        .OptionalInt64(party.Session);

    private static BarrierParty ReadParty(ref ByteReader reader) => new(
        reader.String(), reader.VarInt(), reader.OptionalInt64(), reader.Time(), reader.OptionalLease(), reader.OptionalInt64(), reader.OptionalInt64());
}
