namespace Quorate.Core.StateMachine.Kv;

/// <summary>One revision of a key, as it is packed into a <see cref="RecordPage"/>. The encoding exists only in memory.</summary>
/// <param name="Value">In a record that was read from a page, a small value is a slice of that page and valid only until the page changes.</param>
internal readonly record struct KvRecord(
    ReadOnlyMemory<byte> Value, long Revision, long CreateRevision, long Version, HlcTimestamp ModifiedAt, LeaseTime? ExpiresAt, long? Session, string? Reason)
{
    /// <summary>A value up to this length is copied into the page. A longer one is the record's attachment.</summary>
    public const int MaxInlineBytes = 512;

    public ReadOnlyMemory<byte> Attachment => Value.Length > MaxInlineBytes ? Value : default;

    /// <summary>The value in memory that never changes.</summary>
    public ReadOnlyMemory<byte> OwnedValue => Value.Length > MaxInlineBytes ? Value : Value.ToArray();

    public bool IsPermanent => ExpiresAt is null && Session is null;

    public static KvRecord Read(ref ByteReader reader, ReadOnlyMemory<byte> attachment) => new(
        attachment.IsEmpty ? reader.Bytes() : attachment,
        reader.VarInt(),
        reader.VarInt(),
        reader.VarInt(),
        new HlcTimestamp(reader.Int64()),
        reader.OptionalLease(),
        reader.OptionalInt64(),
        reader.OptionalString());

    /// <summary>Reads only as far as the length of the value.</summary>
    public static int ReadValueLength(ref ByteReader reader, ReadOnlyMemory<byte> attachment) => attachment.IsEmpty ? reader.Count() : attachment.Length;

    /// <summary>Reads a value from a buffer that is reused: an attachment must be a copy.</summary>
    public static ReadOnlyMemory<byte> ReadValue(ref ByteReader reader) =>
        reader.Bytes() is var value && value.Length > MaxInlineBytes ? value.ToArray() : value;

    public void Write(ByteWriter writer)
    {
        if (Value.Length <= MaxInlineBytes)
        {
            writer.Bytes(Value.Span);
        }

        writer.VarInt(Revision).VarInt(CreateRevision).VarInt(Version).Int64(ModifiedAt.Value);
        writer.OptionalLease(ExpiresAt).OptionalInt64(Session).OptionalString(Reason);
    }

    public KvItem ToItem(string key) => ToItem(key, OwnedValue);

    public KvItem ToItem(string key, ReadOnlyMemory<byte> value) =>
        new(key, value, Revision, CreateRevision, Version, ModifiedAt, ExpiresAt) { Session = Session };
}
