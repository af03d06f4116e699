namespace Quorate.Core.StateMachine.Sessions;

/// <summary>The bytes of everything about sessions and answers that are kept: commands, results, snapshot records. Never reuse a tag.</summary>
internal static class SessionFormat
{
    public const byte SessionTag = 3;
    public const byte SessionReplyTag = 4;
    public const byte KeyedReplyTag = 5;
    public const byte EvictedKeysTag = 11;
    public const byte SessionReplyWithWriteTag = 99;
    public const byte SessionFloorTag = 100;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(1, (ref reader) => new SessionOpen(reader.VarInt(), reader.OptionalString()), (writer, open) => writer.VarInt(open.TtlMs).OptionalString(open.Name))
            .Add(2, (ref reader) => new SessionKeepAlive(reader.VarInt()), (writer, keepAlive) => writer.VarInt(keepAlive.Session))
            .Add(3, (ref reader) => new SessionClose(reader.VarInt()), (writer, close) => writer.VarInt(close.Session));
        results
            .Add(1, (ref _) => new CommandResult.Done())
            .Add(2, (ref reader) => new CommandResult.Malformed(reader.String()), (writer, malformed) => writer.String(malformed.Detail))
            .Add(3, (ref reader) => new CommandResult.SessionOpened(ReadSession(ref reader)), (writer, opened) => Write(writer, opened.Session))
            .Add(4, (ref reader) => new CommandResult.SessionRenewed(reader.Lease()), (writer, renewed) => writer.Lease(renewed.ExpiresAt))
            .Add(5, (ref _) => new CommandResult.SessionClosed())
            .Add(6, (ref reader) => new CommandResult.SessionUnknown(reader.VarInt()), (writer, unknown) => writer.VarInt(unknown.Session))
            .Add(7, (ref reader) => new CommandResult.SequenceTooOld(reader.VarInt()), (writer, old) => writer.VarInt(old.OldestKept))
            .Add(8, (ref _) => new CommandResult.IdempotencyKeyReused())
            .Add(9, (ref _) => new CommandResult.SequenceReused())
            .Add(15, (ref _) => new CommandResult.ResultUnavailable())
            .Add(
                16,
                (ref reader) => new CommandResult.DeduplicationFull(reader.OneOf<DeduplicatedIds>(), reader.VarInt()),
                (writer, full) => writer.Byte((byte)full.Ids).VarInt(full.RetryAfterMs));
    }

    public static void Write(ByteWriter writer, Session session) => writer
        .VarInt(session.Id)
        .OptionalString(session.Name)
        .VarInt(session.TtlMs)
        .Time(session.CreatedAt)
        .Lease(session.ExpiresAt)
        .VarInt(session.MaxSequence);

    public static void WriteFloor(ByteWriter writer, Session session) => writer.VarInt(session.Id).VarInt(session.Floor);

    public static Session ReadSession(ref ByteReader reader) =>
        new(reader.VarInt(), reader.OptionalString(), reader.VarInt(), reader.Time(), reader.Lease(), reader.VarInt());

    public static void Write(ByteWriter writer, (long Session, long Sequence) number, SessionReply reply)
    {
        writer.VarInt(number.Session).VarInt(number.Sequence).VarInt(reply.Index).Item(reply.Result, ResultCodec.Write);
        if (reply.Write is { } write)
        {
            writer.Bytes(write.Fingerprint.Span).Bool(write.Command is not null);
            if (write.Command is { } command)
            {
                StateFormats.Commands.Write(writer, command);
            }
        }
    }

    /// <param name="withWrite">Whether what is kept of the write follows.</param>
    public static SessionReply ReadReply(ref ByteReader reader, bool withWrite) => new(reader.VarInt(), ResultCodec.Read(ref reader))
    {
        Write = withWrite ? new NumberedWrite(reader.Bytes().ToArray(), reader.Bool() ? StateFormats.Commands.Read(ref reader) : null) : null,
    };

    public static void Write(ByteWriter writer, KeyedReply reply) => writer
        .String(reply.Key)
        .VarInt(reply.Index)
        .Lease(reply.At)
        .Bytes(reply.Fingerprint.Span)
        .Item(reply.Result, ResultCodec.Write);

    public static KeyedReply ReadKeyedReply(ref ByteReader reader) =>
        new(reader.String(), reader.VarInt(), reader.Lease(), reader.Bytes().ToArray(), ResultCodec.Read(ref reader));
}
