using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>Protects tombstones, and the order of writes, from a wrong wall clock.</summary>
public sealed partial class DocumentTable
{
    private const byte RetentionTag = 180;

    /// <summary>Null before log format 11, in which tombstones expire by the time of entries.</summary>
    private RetentionClock? _retention;

    /// <param name="previous">The time of the previous entry.</param>
    /// <param name="elapsedMs">The lease time since that entry.</param>
    internal void AdvanceRetention(HlcTimestamp previous, HlcTimestamp now, long elapsedMs)
    {
        var clock = _retention ?? RetentionClock.At(previous.UnixMs);
        _retention = clock.Advance(now.UnixMs, Math.Max(elapsedMs, 0), RegionSettings.KeepDeletionsMs);
    }

    /// <summary>
    /// The later time wins between versions of a document, also in a read replica. New versions therefore stay ahead of
    /// the clock if a document was written while it was wrong. A region keeps that time anyway.
    /// </summary>
    internal override void TurnTimeBack(HlcTimestamp latest, HlcTimestamp now)
    {
        foreach (var collection in _set.All())
        {
            regions.See(collection.CreatedAt);
            foreach (var (_, versions) in collection.AllVersions())
            {
                regions.See(versions.Latest.At);
            }
        }

        foreach (var dropped in _set.AllDropped())
        {
            regions.See(dropped.At);
        }
    }

    private HlcTimestamp RetentionTime(in ApplyContext context) =>
        _retention is { } clock && clock.NowMs < context.Time.UnixMs
            ? HlcTimestamp.FromUnixMs(clock.NowMs)
            : context.Time;

    private IEnumerable<SnapshotRecord> FreezeRetention() => _retention is { } clock
        ? [new(RetentionTag, writer => writer.Int64(clock.NowMs).Int64(clock.CandidateMs).VarInt(clock.WaitedMs))]
        : [];

    private bool RestoreRetention(byte tag, ref ByteReader reader)
    {
        if (tag != RetentionTag)
        {
            return false;
        }

        _retention = new(reader.Int64(), reader.Int64(), reader.VarInt());
        return true;
    }
}
