namespace Quorate.Core.StateMachine.Cache;

/// <summary>The bytes of everything about the cache: commands, results, snapshot records. Never reuse a tag.</summary>
internal static class CacheFormat
{
    public const byte CacheItemTag = 90;
    public const byte CacheCountersTag = 91;
    public const byte CacheStampTag = 182;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                160,
                (ref reader) => new CachePut(reader.String(), reader.OptionalInt64(), reader.OwnedBytes()),
                (writer, put) => writer.String(put.Key).OptionalInt64(put.TtlMs).Json(put.Value.Span))
            .Add(161, (ref reader) => new CacheDelete(reader.String()), (writer, delete) => writer.String(delete.Key))
            .Add(
                162,
                (ref reader) => new CachePut(reader.String(), reader.OptionalInt64(), reader.OwnedBytes()) { Expected = reader.VarInt() },
                (writer, put) => writer.String(put.Key).OptionalInt64(put.TtlMs).Json(put.Value.Span).VarInt(put.Expected!.Value),
                when: put => put.Expected is not null,
                since: 2)
            .Add(
                163,
                (ref reader) => new CacheDelete(reader.String()) { Expected = reader.VarInt() },
                (writer, delete) => writer.String(delete.Key).VarInt(delete.Expected!.Value),
                when: delete => delete.Expected is not null,
                since: 2)
            .Add(
                164,
                (ref reader) => new CachePut(reader.String(), reader.OptionalInt64(), reader.OwnedBytes())
                {
                    Expected = reader.OptionalInt64(),
                    ExpiresAtMs = reader.Int64(),
                },
                (writer, put) => writer.String(put.Key).OptionalInt64(put.TtlMs).Json(put.Value.Span).OptionalInt64(put.Expected).Int64(put.ExpiresAtMs!.Value),
                when: put => put.ExpiresAtMs is not null,
                since: 8);
        results
            .Add(
                160,
                (ref reader) => new CommandResult.CacheWritten(reader.VarInt(), reader.Time(), reader.OptionalLease()),
                (writer, written) => writer.VarInt(written.Revision).Time(written.Stamp).OptionalLease(written.ExpiresAt))
            .Add(
                161,
                (ref reader) => new CommandResult.CacheDeleted(reader.VarInt(), reader.Time(), reader.Bool()),
                (writer, deleted) => writer.VarInt(deleted.Revision).Time(deleted.Stamp).Bool(deleted.Existed))
            .Add(162, (ref reader) => new CommandResult.CacheMismatch(reader.OptionalInt64()), (writer, mismatch) => writer.OptionalInt64(mismatch.Revision));
    }

    public static void Write(ByteWriter writer, CacheItem item)
    {
        writer.String(item.Key).OptionalBytes(item.Value);
        if (item.Value is null)
        {
            writer.VarInt(item.Size);
        }

        writer.VarInt(item.Revision).Time(item.Stamp).OptionalLease(item.ExpiresAt);
    }

    /// <summary>Copies the value: what it is read from may be a large buffer.</summary>
    public static CacheItem ReadItem(ref ByteReader reader)
    {
        var (key, value) = (reader.String(), reader.OptionalCopy());
        var size = value?.Length ?? (int)reader.VarInt();
        return new CacheItem(key, value, size, reader.VarInt(), reader.Time(), reader.OptionalLease());
    }

    public static void Write(ByteWriter writer, CacheCounters counters) =>
        writer.VarInt(counters.Spilled).VarInt(counters.Dropped).VarInt(counters.Expired);

    public static CacheCounters ReadCounters(ref ByteReader reader) => new(reader.VarInt(), reader.VarInt(), reader.VarInt());
}
