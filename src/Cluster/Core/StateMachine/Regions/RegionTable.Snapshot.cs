using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Core.StateMachine.Regions;

public sealed partial class RegionTable
{
    internal override StateFormat? Format => RegionFormat.Declare;

    /// <summary>Where there are no other regions there are no records.</summary>
    internal override IEnumerable<SnapshotRecord> Freeze()
    {
        if (Settings is not { } settings)
        {
            var latest = Seen;
            return latest == HlcTimestamp.Zero ? [] : [new(RegionFormat.SeenTag, writer => writer.Time(latest))];
        }

        var (seen, forgotten, found, forks) = (Seen, Forgotten, Conflicts.FreezeFound(), Forks);
        var region = new SnapshotRecord(
            RegionFormat.RegionTag,
            writer =>
            {
                writer.Item(settings, RegionFormat.Write).Time(seen).VarInt(forgotten);
                foreach (var count in found)
                {
                    writer.VarInt(count);
                }
            });
        return (forks == ForkNames.ByPosition ? [region] : new[] { region, new(RegionFormat.ForkNamesTag, writer => writer.Byte((byte)forks)) })
            .Concat(FreezeKept())
            .Concat(FreezeWriter())
            .Concat(SnapshotRecord.Of(RegionFormat.ConflictTag, Conflicts.Freeze(), RegionFormat.Write))
            .Concat(DeletionGuards.Freeze());
    }

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case RegionFormat.RegionTag:
                (Settings, Seen, Forgotten) = (RegionFormat.ReadSettings(ref reader), reader.Time(), reader.VarInt());
                Conflicts.RestoreFound(ref reader);
                return true;
            case RegionFormat.SeenTag:
                Seen = reader.Time();
                return true;
            case RegionFormat.ForkNamesTag:
                Forks = reader.OneOf<ForkNames>();
                return true;
            case RegionFormat.KeptConflictsTag:
                Conflicts.RestoreKept(reader.VarInt());
                return true;
            case RegionFormat.WriterTag:
                _writer = reader.OptionalString();
                NeedsCopy = reader.Bool();
                return true;
            case RegionFormat.ConflictTag:
                Conflicts.Restore(RegionFormat.ReadConflict(ref reader));
                return true;
            case RegionFormat.DeletionGuardTag:
                DeletionGuards.Restore(RegionFormat.ReadDeletionGuard(ref reader));
                return true;
            case RegionFormat.HeldDeletionTag:
                DeletionGuards.Restore(ChangeFormat.ReadChange(ref reader));
                return true;
            default:
                return false;
        }
    }

    private SnapshotRecord[] FreezeKept()
    {
        var found = Conflicts.FoundKept;
        return Conflicts.KeepsLosers ? [new(RegionFormat.KeptConflictsTag, writer => writer.VarInt(found))] : [];
    }

    private SnapshotRecord[] FreezeWriter()
    {
        var id = _writer;
        var needsCopy = NeedsCopy;
        return id is null ? [] : [new(RegionFormat.WriterTag, writer => writer.OptionalString(id).Bool(needsCopy))];
    }
}
