using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.StateMachine.Replication;

/// <summary>The bytes of everything about the log of changes: commands, results, snapshot records. Never reuse a tag.</summary>
internal static class SyncFormat
{
    public const byte SyncSettingsTag = 72;
    public const byte SyncEntryTag = 73;
    public const byte FollowerTag = 74;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(130, (ref reader) => new FollowerReport(reader.String(), reader.VarInt()), (writer, report) => writer.String(report.Id).VarInt(report.Sequence))
            .Add(131, (ref reader) => new FollowerPin(reader.String()), (writer, pin) => writer.String(pin.Id))
            .Add(132, (ref reader) => new FollowerLeave(reader.String()), (writer, leave) => writer.String(leave.Id))
            .Add(133, (ref reader) => new SyncRetain(reader.VarInt(), reader.VarInt()), (writer, retain) => writer.VarInt(retain.MaxEntries).VarInt(retain.MaxBytes))
            .Add(134, (ref reader) => new ReplicaApply(reader.List(ReadComplete)), (writer, apply) => writer.List(apply.Entries, Write))
            .Add(135, (ref _) => new ReplicaReset())
            .Add(136, (ref reader) => new ReplicaLoad(reader.List(ReadComplete)), (writer, load) => writer.List(load.Entries, Write))
            .Add(137, (ref reader) => new ReplicaReady(reader.VarInt()), (writer, ready) => writer.VarInt(ready.Sequence));
        results
            .Add(
                130,
                (ref reader) => new SyncResult.Standing(reader.VarInt(), reader.VarInt(), reader.VarInt()),
                (writer, standing) => writer.VarInt(standing.Sequence).VarInt(standing.First).VarInt(standing.Last))
            .Add(131, (ref reader) => new SyncResult.Ahead(reader.VarInt()), (writer, ahead) => writer.VarInt(ahead.Last))
            .Add(132, (ref _) => new SyncResult.FollowerNotFound())
            .Add(133, (ref reader) => new SyncResult.TooManyFollowers((int)reader.VarInt()), (writer, many) => writer.VarInt(many.Limit))
            .Add(134, (ref _) => new SyncResult.Retained())
            .Add(135, (ref reader) => new SyncResult.Applied(reader.VarInt()), (writer, applied) => writer.VarInt(applied.Position))
            .Add(136, (ref reader) => new SyncResult.Gap(reader.VarInt()), (writer, gap) => writer.VarInt(gap.Position));
    }

    public static void Write(ByteWriter writer, SyncEntry entry)
    {
        writer
            .VarInt(entry.Sequence)
            .Time(entry.At)
            .Byte((byte)entry.Operation)
            .String(entry.Collection)
            .OptionalString(entry.Key)
            .OptionalString(entry.Rev)
            .Optional(entry.Document, VersionFormat.Write)
            .Bool(entry.Strategy is not null);
        if (entry.Strategy is { } strategy)
        {
            writer.Byte((byte)strategy);
        }

        // Only here: entries of other kinds look as they did before there were blobs.
        if (entry.Operation == SyncOperation.PutBlob)
        {
            ManifestFormat.Write(writer, entry.Blob!);
        }
    }

    public static SyncEntry Read(ref ByteReader reader)
    {
        var entry = new SyncEntry(
            reader.VarInt(),
            reader.Time(),
            reader.OneOf<SyncOperation>(),
            reader.String(),
            reader.OptionalString(),
            reader.OptionalString(),
            reader.Optional(VersionFormat.ReadDocument),
            reader.Bool() ? reader.OneOf<ConflictStrategy>() : null);
        return entry.Operation == SyncOperation.PutBlob ? entry with { Blob = ManifestFormat.ReadManifest(ref reader) } : entry;
    }

    public static void Write(ByteWriter writer, Follower follower) => writer
        .String(follower.Id)
        .VarInt(follower.Sequence)
        .OptionalInt64(follower.Pinned)
        .Time(follower.RegisteredAt)
        .Time(follower.ReportedAt);

    public static Follower ReadFollower(ref ByteReader reader) => new(reader.String(), reader.VarInt(), reader.OptionalInt64(), reader.Time(), reader.Time());

    /// <exception cref="FormatException">The entry is damaged, or lacks what its operation needs.</exception>
    private static SyncEntry ReadComplete(ref ByteReader reader)
    {
        var entry = Read(ref reader);
        var complete = entry.Operation switch
        {
            SyncOperation.Insert or SyncOperation.Update => entry.Document is { } document && document.Key == entry.Key,
            SyncOperation.Delete or SyncOperation.DeleteBlob => entry.Key is not null,
            SyncOperation.PutBlob => entry.Blob?.Id == entry.Key,
            _ => true,
        };
        return complete ? entry : throw new FormatException($"change {entry.Sequence} lacks what {entry.Operation} needs");
    }
}
