using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.StateMachine.Regions;

/// <summary>The bytes of everything about regions: commands, results, snapshot records. Never reuse a tag.</summary>
internal static class RegionFormat
{
    public const byte RegionTag = 78;
    public const byte SeenTag = 181;
    public const byte ConflictTag = 79;
    public const byte DeletionGuardTag = 65;
    public const byte HeldDeletionTag = 66;
    public const byte ForkNamesTag = 67;
    public const byte KeptConflictsTag = 171;
    public const byte WriterTag = 172;

    private const int ConflictIdLength = 24;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(155, (ref reader) => new RegionConfigure(ReadSettings(ref reader)), (writer, configure) => Write(writer, configure.Settings))
            .Add(
                150,
                (ref reader) => new RegionConfigure(ReadSettings(ref reader), ForkNames.ByPosition),
                (writer, configure) => Write(writer, configure.Settings),
                when: configure => configure.Forks == ForkNames.ByPosition)
            .Add(
                151,
                (ref reader) => new ConflictResolve(
                    reader.String(), reader.OneOf<ConflictChoice>(), reader.OptionalString(), reader.OptionalCopy(), reader.OptionalString()),
                (writer, resolve) => writer
                    .String(resolve.Id).Byte((byte)resolve.Choice).OptionalString(resolve.Region).OptionalJson(resolve.Value).OptionalString(resolve.Expected))
            .Add(152, (ref reader) => new ConflictUndo(reader.String(), reader.Bool()), (writer, undo) => writer.String(undo.Id).Bool(undo.Force))
            .Add(
                156,
                (ref reader) => new ConflictUndoAt(reader.String(), reader.String()),
                (writer, undo) => writer.String(undo.Id).String(undo.Expected),
                since: 12)
            .Add(153, (ref reader) => new DeletionGuardRelease(reader.String(), (int)reader.VarInt()), (writer, release) => writer.String(release.Collection).VarInt(release.Max))
            .Add(154, (ref reader) => new DeletionGuardRefuse(reader.String(), (int)reader.VarInt()), (writer, refuse) => writer.String(refuse.Collection).VarInt(refuse.Max));
        results
            .Add(150, (ref _) => new RegionResult.Configured())
            .Add(151, (ref reader) => new RegionResult.OtherRegion(reader.String()), (writer, other) => writer.String(other.Self))
            .Add(
                152,
                (ref reader) => new RegionResult.ConflictSettled(reader.String(), reader.OneOf<ConflictStatus>(), reader.OptionalString()),
                (writer, settled) => writer.String(settled.Id).Byte((byte)settled.Status).OptionalString(settled.Rev))
            .Add(153, (ref _) => new RegionResult.ConflictNotFound())
            .Add(154, (ref reader) => new RegionResult.OtherConflict(reader.String()), (writer, other) => writer.String(other.Id))
            .Add(155, (ref reader) => new RegionResult.NoSuchVersion(reader.List(ReadName)), (writer, missing) => writer.List(missing.Regions, WriteName))
            .Add(156, (ref reader) => new RegionResult.DocumentMoved(reader.Optional(VersionFormat.ReadDocument)), (writer, moved) => writer.Optional(moved.Current, VersionFormat.Write))
            .Add(157, (ref _) => new RegionResult.NothingToUndo())
            .Add(158, (ref _) => new RegionResult.OutboxFull())
            .Add(
                159,
                (ref reader) => new RegionResult.DeletionGuardMoved((int)reader.VarInt(), reader.VarInt()),
                (writer, moved) => writer.VarInt(moved.Count).VarInt(moved.Remaining))

            // Answers of the cache have the same two tags, but never bytes like these.
            .Add(160, (ref _) => new RegionResult.NoDeletionsHeld(), looksSo: ahead => ahead.Remaining == 0)
            .Add(161, (ref reader) => new RegionResult.ConflictOpen(reader.String()), (writer, open) => writer.String(open.Id), looksSo: IsConflictId);
    }

    public static void Write(ByteWriter writer, RegionSettings settings) => writer
        .String(settings.Self)
        .List(settings.Regions, WriteName)
        .String(settings.Coordinator)
        .VarInt(settings.ClockBudgetMs)
        .VarInt(settings.MaxDocumentBytes)
        .Int64(BitConverter.DoubleToInt64Bits(settings.DeletionGuardShare))
        .VarInt(settings.DeletionGuardMinimum)
        .VarInt(settings.MaxOutbox)
        .VarInt(settings.MaxOutboxBytes)
        .VarInt(settings.KeepEvents)
        .VarInt(settings.KeepEventBytes);

    public static RegionSettings ReadSettings(ref ByteReader reader) => new(
        reader.String(),
        reader.List(ReadName),
        reader.String(),
        reader.VarInt(),
        (int)reader.VarInt(),
        BitConverter.Int64BitsToDouble(reader.Int64()),
        (int)reader.VarInt(),
        (int)reader.VarInt(),
        reader.VarInt(),
        (int)reader.VarInt(),
        reader.VarInt());

    public static void Write(ByteWriter writer, Conflict conflict) => writer
        .String(conflict.Id)
        .String(conflict.Collection)
        .String(conflict.Key)
        .Byte((byte)conflict.Strategy)
        .List(conflict.Live?.Versions ?? [], VersionFormat.Write)
        .List(conflict.Settlements, (each, record) => each.Item(record.Settlement, ChangeFormat.Write).Item(record.Result, VersionFormat.Write));

    public static Conflict ReadConflict(ref ByteReader reader)
    {
        var (id, collection, key, strategy) = (reader.String(), reader.String(), reader.String(), reader.OneOf<ConflictStrategy>());
        var live = reader.List(VersionFormat.ReadVersion);
        var settlements = reader.List((ref reader) => new SettlementRecord(ChangeFormat.ReadSettlement(ref reader), VersionFormat.ReadVersion(ref reader)));
        return live.Length == 0 && settlements.Length == 0
            ? throw new FormatException($"conflict {id} has neither versions nor settlements")
            : new Conflict(id, collection, key, strategy, live.Length == 0 ? null : VersionSet.Of(live), settlements);
    }

    public static void Write(ByteWriter writer, DeletionGuard guard) => writer
        .String(guard.Collection)
        .Lease(guard.WindowAt)
        .VarInt(guard.Documents)
        .VarInt(guard.Deleted)
        .OptionalTime(guard.Since)
        .VarInt(guard.Held);

    public static DeletionGuard ReadDeletionGuard(ref ByteReader reader) =>
        new(reader.String(), reader.Lease(), reader.VarInt(), reader.VarInt(), reader.OptionalTime(), reader.VarInt());

    private static void WriteName(ByteWriter writer, string name) => writer.String(name);

    private static string ReadName(ref ByteReader reader) => reader.String();

    private static bool IsConflictId(ByteReader ahead) =>
        ahead.Remaining > ConflictIdLength && ahead.Peek() == ConflictIdLength && ahead.String().All(char.IsAsciiHexDigitLower);
}
