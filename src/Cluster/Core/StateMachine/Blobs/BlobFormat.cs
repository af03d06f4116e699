using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Locks;

namespace Quorate.Core.StateMachine.Blobs;

/// <summary>The bytes of commands and results about blobs. Never reuse a tag.</summary>
internal static class BlobFormat
{
    public const byte BlobTag = 80;
    public const byte BlobUploadTag = 81;
    public const byte BlobArrivalTag = 92;
    public const byte BlobAdoptionTag = 93;
    public const byte BlobUploadOwnerTag = 102;
    public const byte BlobUploadHeadersTag = 166;
    public const byte ReplacedUploadTag = 167;
    public const byte ReplacedUploadOwnerTag = 169;

    private const int ConditionsSince = 9;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(200, ReadPut, WritePut)
            .Add(201, (ref reader) => new BlobDelete(reader.String()), (writer, delete) => writer.String(delete.Id))
            .Add(202, ReadStart, WriteStart)
            .Add(208, (ref reader) => new BlobUploadStartOwned(ReadStart(ref reader), reader.String()), (writer, owned) => writer.Item(owned.Start, WriteStart).String(owned.Owner), since: 4)
            .Add(
                203,
                (ref reader) => new BlobUploadAdvance(reader.String(), reader.VarInt(), ManifestFormat.ReadPlace(ref reader), ManifestFormat.ReadChunks(ref reader)),
                (writer, advance) => writer.String(advance.Id).VarInt(advance.Number).VarInt(advance.First).Bytes(advance.Chunks.Packed.Span))
            .Add(204, ReadCommit, WriteCommit)
            .Add(205, (ref reader) => new BlobUploadAbort(reader.String(), reader.OptionalInt64()), (writer, abort) => writer.String(abort.Id).OptionalInt64(abort.Number))
            .Add(
                206,
                (ref reader) => new BlobArrive(reader.String(), reader.VarInt(), ManifestFormat.ReadPlace(ref reader), ManifestFormat.ReadPlace(ref reader)),
                (writer, arrive) => writer.String(arrive.Id).VarInt(arrive.Number).VarInt(arrive.First).VarInt(arrive.Count))
            .Add(207, (ref reader) => new BlobsAdopt((int)reader.VarInt()), (writer, adopt) => writer.VarInt(adopt.Max))
            .Add(
                212,
                (ref reader) => new BlobUploadRequire(reader.String(), reader.VarInt(), reader.List(ReadText)),
                (writer, require) => writer.String(require.Id).VarInt(require.Number).List(require.Headers, WriteText),
                since: ConditionsSince);
        AddConditional(commands, 213, ReadPut, WritePut);
        AddConditional(commands, 214, ReadCommit, WriteCommit);
        AddConditional(
            commands, 215, (ref reader) => new BlobDelete(reader.String()), (writer, delete) => writer.String(delete.Id));
        commands.Add(
            252, ReadFenced, WriteFenced, when: commit => commit.Fences.Count > 0, since: 10);
        results
            .Add(200, (ref reader) => new BlobResult.Written(reader.VarInt(), reader.Bool()), (writer, written) => writer.VarInt(written.Index).Bool(written.Created))
            .Add(201, (ref reader) => new BlobResult.Deleted(reader.VarInt()), (writer, deleted) => writer.VarInt(deleted.Size))
            .Add(202, (ref _) => new BlobResult.NotFound())
            .Add(203, (ref reader) => new BlobResult.UploadStarted(reader.VarInt()), (writer, started) => writer.VarInt(started.Number))
            .Add(204, (ref reader) => new BlobResult.UploadAt((int)reader.VarInt()), (writer, at) => writer.VarInt(at.Chunks))
            .Add(205, (ref _) => new BlobResult.UploadUnknown())
            .Add(206, (ref reader) => new BlobResult.UploadMismatch((int)reader.VarInt()), (writer, mismatch) => writer.VarInt(mismatch.Chunks))
            .Add(207, (ref _) => new BlobResult.UploadAborted())
            .Add(208, (ref reader) => new BlobResult.LimitReached(reader.String(), (int)reader.VarInt()), (writer, limit) => writer.String(limit.What).VarInt(limit.Limit))
            .Add(209, (ref reader) => new BlobResult.Adopted((int)reader.VarInt(), reader.Bool()), (writer, adopted) => writer.VarInt(adopted.Count).Bool(adopted.IsDone))
            .Add(212, (ref reader) => new BlobResult.Changed(reader.Bool() ? ManifestFormat.ReadDigest(ref reader) : null), WriteChanged);
    }

    public static string ReadText(ref ByteReader reader) => reader.String();

    public static void WriteText(ByteWriter writer, string text) => writer.String(text);

    /// <summary>Declares the form that a write has when it carries conditions.</summary>
    private static void AddConditional<T>(TaggedFormat<Command> commands, byte tag, Reader<T> read, Action<ByteWriter, T> write)
        where T : BlobWrite => commands.Add(
            tag,
            (ref reader) => (T)(read(ref reader) with { Conditions = reader.List(ReadCondition) }),
            (writer, command) => writer.Item(command, write).List(command.Conditions, WriteCondition),
            when: command => command.Conditions.Count > 0,
            since: ConditionsSince);

    private static BlobCondition ReadCondition(ref ByteReader reader) => new(reader.Bool(), reader.List(ManifestFormat.ReadDigest));

    private static void WriteCondition(ByteWriter writer, BlobCondition condition) =>
        writer.Bool(condition.MustMatch).List(condition.Digests, ManifestFormat.Write);

    private static void WriteChanged(ByteWriter writer, BlobResult.Changed changed)
    {
        writer.Bool(changed.Current is not null);
        if (changed.Current is { } digest)
        {
            ManifestFormat.Write(writer, digest);
        }
    }

    private static BlobPut ReadPut(ref ByteReader reader) => Complete(new BlobPut(
        reader.String(), ManifestFormat.ReadSize(ref reader), ManifestFormat.ReadDigest(ref reader),
        ManifestFormat.ReadChunks(ref reader), reader.String()));

    private static void WritePut(ByteWriter writer, BlobPut put) =>
        writer.String(put.Id).VarInt(put.Size).Item(put.Sha256, ManifestFormat.Write).Bytes(put.Chunks.Packed.Span)
            .String(put.ContentType);

    private static BlobUploadCommit ReadCommit(ref ByteReader reader) =>
        new(reader.String(), reader.VarInt(), ManifestFormat.ReadSize(ref reader), ManifestFormat.ReadDigest(ref reader));

    private static void WriteCommit(ByteWriter writer, BlobUploadCommit commit) =>
        writer.String(commit.Id).VarInt(commit.Number).VarInt(commit.Size).Item(commit.Sha256, ManifestFormat.Write);

    private static BlobUploadCommit ReadFenced(ref ByteReader reader) => ReadCommit(ref reader) with
    {
        Conditions = reader.List(ReadCondition),
        Fences = reader.List((ref reader) => new Fence(reader.String(), reader.VarInt())),
    };

    private static void WriteFenced(ByteWriter writer, BlobUploadCommit commit) => writer
        .Item(commit, WriteCommit)
        .List(commit.Conditions, WriteCondition)
        .List(commit.Fences, (each, fence) => each.String(fence.Lock).VarInt(fence.Token));

    private static BlobPut Complete(BlobPut put) => put.Chunks.Count == BlobLimits.ChunksOf(put.Size)
        ? put
        : throw new FormatException($"{put.Chunks.Count} chunks do not make {put.Size} bytes");

    private static BlobUploadStart ReadStart(ref ByteReader reader) => new(reader.String(), reader.Bool() ? ManifestFormat.ReadSize(ref reader) : null, reader.String());

    private static void WriteStart(ByteWriter writer, BlobUploadStart start) => writer.String(start.Id).OptionalInt64(start.Size).String(start.ContentType);
}
