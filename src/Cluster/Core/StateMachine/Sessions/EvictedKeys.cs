using Quorate.Core.StateMachine.Markers;

namespace Quorate.Core.StateMachine.Sessions;

/// <summary>
/// The idempotency keys whose results were evicted. Each stays for <see cref="RetryTable.GuaranteedMs"/>, and while
/// there is room, for as long as its result would have.
/// </summary>
internal sealed class EvictedKeys
{
    /// <summary>No more than this many stay beyond their guaranteed time: 16 MB in a snapshot.</summary>
    private const int MaxOptional = 1_000_000;

    /// <summary>
    /// Markers expire in the order of their insertion, and the time of a request that may wait lies in the future.
    /// A marker goes to the first lane that admits its lead, so that a long wait does not hold up all other markers.
    /// </summary>
    private static readonly long[] MaxLeadMs = [10_000, 120_000, long.MaxValue];

    private readonly MarkerSet[] _lanes = [new(), new(), new()];

    public int Count { get; private set; }

    public long Bytes => (long)Count * MarkerSet.BytesEach;

    public Marker? Find(Marker key)
    {
        foreach (var lane in _lanes)
        {
            if (lane.Find(key) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    /// <param name="time">The time from which the key's retention counts.</param>
    public void Add(Marker marker, LeaseTime time, LeaseTime now)
    {
        var lane = 0;
        while (time.Ms - now.Ms > MaxLeadMs[lane])
        {
            lane++;
        }

        _lanes[lane].Add(marker, time);
        Count++;
    }

    public void Expire(long capacity, LeaseTime now)
    {
        if (Count == 0)
        {
            return;
        }

        var optional = Math.Min(capacity / 4, MaxOptional);
        foreach (var lane in _lanes)
        {
            for (var i = 0; i < MarkerSet.MaxExpiredPages && IsDue(lane, optional, now); i++)
            {
                Count -= lane.Count;
                lane.RemoveOldestPage();
                Count += lane.Count;
            }
        }
    }

    /// <summary>The time until a marker can be removed. There must be one.</summary>
    public long MsUntilRoom(LeaseTime now) =>
        _lanes.Min(lane => lane.OldestPageTime?.Ms)!.Value + RetryTable.GuaranteedMs - now.Ms;

    public IEnumerable<SnapshotRecord> Freeze() => _lanes
        .Select((lane, number) => lane.Freeze(SessionFormat.EvictedKeysTag, writer => writer.VarInt(number)))
        .ToList()
        .SelectMany(records => records);

    /// <exception cref="FormatException">The record is corrupt.</exception>
    public void Restore(ref ByteReader reader)
    {
        var number = reader.VarInt();
        if (number < 0 || number >= _lanes.Length)
        {
            throw new FormatException($"evicted keys have no lane {number}");
        }

        _lanes[number].Restore(ref reader);
        Count = _lanes.Sum(lane => lane.Count);
    }

    private bool IsDue(MarkerSet lane, long optional, LeaseTime now)
    {
        var keptMs = Count > optional ? RetryTable.GuaranteedMs : RetryTable.KeptMs;
        return lane.OldestPageTime?.AddMs(keptMs) <= now;
    }
}
