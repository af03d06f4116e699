namespace Quorate.Core.StateMachine.Kv;

/// <summary>The bytes of commands and results about keys. Never reuse a tag.</summary>
internal static class KvFormat
{
    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(10, ReadPut, Write)
            .Add(11, (ref reader) => new KvDelete(reader.String(), reader.OptionalInt64()), (writer, delete) => writer.String(delete.Key).OptionalInt64(delete.Expected))
            .Add(12, (ref reader) => new KvRead(reader.String()), (writer, read) => writer.String(read.Key))
            .Add(233, (ref reader) => new KvPutInSession(ReadPut(ref reader), reader.VarInt()), (writer, put) => writer.Item(put.Put, Write)
                .VarInt(put.Session), since: 2)
            .Add(13, ReadPutUntil, WriteUntil, when: put => put.ExpiresAtMs is not null, since: 8)
            .Add(
                14,
                (ref reader) => new KvPutInSession(ReadPutUntil(ref reader), reader.VarInt()),
                (writer, put) => writer.Item(put.Put, WriteUntil).VarInt(put.Session),
                when: put => put.Put.ExpiresAtMs is not null,
                since: 8);
        results
            .Add(
                10,
                (ref reader) => new CommandResult.KvWritten(reader.VarInt(), reader.Bool()),
                (writer, written) => writer.VarInt(written.Revision).Bool(written.Created))
            .Add(11, (ref reader) => new CommandResult.KvDeleted(reader.VarInt()), (writer, deleted) => writer.VarInt(deleted.Revision))
            .Add(12, (ref _) => new CommandResult.KvNotFound())
            .Add(
                13,
                (ref reader) => new CommandResult.KvMismatch(reader.Optional(KvTable.ReadItem)),
                (writer, mismatch) => writer.Optional(mismatch.Current, KvTable.WriteItem))
            .Add(14, (ref reader) => new CommandResult.KvFound(reader.Optional(KvTable.ReadItem)), (writer, found) => writer.Optional(found.Item, KvTable.WriteItem));
    }

    private static void Write(ByteWriter writer, KvPut put) => writer.String(put.Key).OptionalInt64(put.TtlMs).OptionalInt64(put.Expected).Json(put.Value.Span);

    private static void WriteUntil(ByteWriter writer, KvPut put) => writer.Item(put, Write).Int64(put.ExpiresAtMs!.Value);

    private static KvPut ReadPutUntil(ref ByteReader reader) => ReadPut(ref reader) with { ExpiresAtMs = reader.Int64() };

    private static KvPut ReadPut(ref ByteReader reader) =>
        new(reader.String(), reader.OptionalInt64(), reader.OptionalInt64(), reader.OwnedBytes(KvRecord.MaxInlineBytes));
}
