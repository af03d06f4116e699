namespace Quorate.Core.StateMachine.Blobs.Manifests;

/// <summary>Blobs, uploads and arrivals as they stand in log and snapshots.</summary>
internal static class ManifestFormat
{
    public static void Write(ByteWriter writer, BlobManifest blob) => writer
        .String(blob.Id)
        .VarInt(blob.Size)
        .Item(blob.Sha256, Write)
        .Bytes(blob.Chunks.Packed.Span)
        .String(blob.ContentType)
        .VarInt(blob.Index)
        .Time(blob.CreatedAt)
        .Time(blob.ModifiedAt);

    public static BlobManifest ReadManifest(ref ByteReader reader) => new(
        reader.String(),
        ReadSize(ref reader),
        ReadDigest(ref reader),
        ReadChunks(ref reader),
        reader.String(),
        reader.VarInt(),
        reader.Time(),
        reader.Time());

    public static void Write(ByteWriter writer, BlobUpload upload) => writer
        .String(upload.Id)
        .VarInt(upload.Number)
        .OptionalInt64(upload.Size)
        .Bytes(upload.Chunks.Packed.Span)
        .String(upload.ContentType)
        .Time(upload.StartedAt)
        .Lease(upload.MovedAt);

    public static BlobUpload ReadUpload(ref ByteReader reader) => new(
        reader.String(),
        reader.VarInt(),
        reader.Bool() ? ReadSize(ref reader) : null,
        ReadChunks(ref reader),
        reader.String(),
        reader.Time(),
        reader.Lease());

    public static void Write(ByteWriter writer, BlobArrival arrival) => writer
        .String(arrival.Id)
        .VarInt(arrival.Number)
        .String(arrival.Region)
        .VarInt(arrival.Content.Size)
        .Item(arrival.Content.Sha256, Write)
        .Bytes(arrival.Content.Chunks.Packed.Span)
        .String(arrival.Content.ContentType)
        .Time(arrival.CreatedAt)
        .Time(arrival.At)
        .VarInt(arrival.Held)
        .Time(arrival.StartedAt)
        .Time(arrival.MovedAt);

    public static BlobArrival ReadArrival(ref ByteReader reader) => new(
        reader.String(),
        reader.VarInt(),
        reader.String(),
        new BlobContent(ReadSize(ref reader), ReadDigest(ref reader), ReadChunks(ref reader), reader.String()),
        reader.Time(),
        reader.Time(),
        ReadPlace(ref reader),
        reader.Time(),
        reader.Time());

    public static void Write(ByteWriter writer, Digest digest)
    {
        Span<byte> bytes = stackalloc byte[Digest.Length];
        digest.Write(bytes);
        writer.Bytes(bytes);
    }

    public static Digest ReadDigest(ref ByteReader reader) => reader.Bytes().Span is { Length: Digest.Length } bytes
        ? Digest.Read(bytes)
        : throw new FormatException($"a digest before {reader.Position} has not {Digest.Length} bytes");

    public static ChunkList ReadChunks(ref ByteReader reader)
    {
        var packed = reader.OwnedBytes();
        return packed.Length % Digest.Length == 0 ? new ChunkList(packed) : throw new FormatException($"{packed.Length} bytes are no list of chunks");
    }

    public static long ReadSize(ref ByteReader reader) =>
        reader.VarInt() is >= 0 and <= BlobLimits.MaxBytes and var size ? size : throw new FormatException("the size of a blob is out of range");

    public static int ReadPlace(ref ByteReader reader)
    {
        var place = reader.VarInt();
        return place >= 0 && place <= BlobLimits.ChunksOf(BlobLimits.MaxBytes) ? (int)place : throw new FormatException($"{place} is no place in a blob");
    }
}
