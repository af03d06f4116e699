using System.Diagnostics;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Core.StateMachine.Cache;

/// <summary>
/// The cache's middle layer, and its only word on what is current. It keeps the values of the newest writes, and of many more keys the
/// stamp of their last write:
/// <code>
///   written ──▶ value and stamp ──(bytes are full)──▶ stamp only ──(keys are full)──▶ forgotten
///                     └──────────── deleted, expired ────┴──▶ forgotten
/// </code>
/// A store beside the cluster may hold values for longer, but what it holds is served only while the stamp here says the same. So it may be
/// away, late or restored from a backup, and still never answers what has been overwritten.
/// </summary>
/// <remarks>
/// What is oldest by its write gives way first. Reads are no entries of the log, so how often a key is read is not known here: that is the business
/// of each gateway's own layer.
/// Invariants: 1. what gave way was written before everything whose value is here; 2. <see cref="Bytes"/> are those of the values that are here,
/// within <see cref="MaxBytes"/>, and keys are within <see cref="MaxKeys"/>.
/// </remarks>
public sealed class CacheTable : StateTable
{
    /// <summary>Bytes of values kept. Part of the state's meaning: nodes that disagree about it would hold different states.</summary>
    public const long MaxBytes = 32L << 20;

    /// <summary>Keys kept, with or without their values.</summary>
    public const int MaxKeys = 100_000;

    /// <summary>Largest value.</summary>
    public const int MaxValueBytes = 4 << 20;

    private readonly CowTree<string, CacheItem> _items = new(StringComparer.Ordinal, item => StateSize.Of(item.Key) + (item.Value?.Length ?? 0));
    private readonly ExpiryIndex<string> _expiry = new(StringComparer.Ordinal);

    // Derived from the items, rebuilt when a snapshot is read: oldest write first.
    private readonly SortedSet<(long Revision, string Key)> _whole = new(Comparer<(long, string)>.Create(ByRevision));
    private readonly SortedSet<(long Revision, string Key)> _spilled = new(Comparer<(long, string)>.Create(ByRevision));

    /// <summary>
    /// Redis keeps the value with the highest stamp, so stamps do not go back with the time of entries.
    /// </summary>
    private HlcTimestamp _leastStamp;

    /// <summary>Keys, with or without their values.</summary>
    public int Count => _items.Count;

    /// <summary>Keys whose values are not here any more.</summary>
    public int Spilled => _spilled.Count;

    /// <summary>Bytes of the values that are here.</summary>
    public long Bytes { get; private set; }

    public CacheCounters Counters { get; private set; } = CacheCounters.Zero;

    /// <summary>What it counts for altogether; see <see cref="StateSize"/>.</summary>
    internal override long Size => _items.Bytes;

    internal override LeaseTime? NextDue => _expiry.NextDue;

    public CacheItem? Get(string key) => _items.TryGet(key, out var item) ? item : null;

    internal override StateFormat? Format => CacheFormat.Declare;

    internal override void TurnTimeBack(HlcTimestamp latest, HlcTimestamp now) =>
        _leastStamp = latest > _leastStamp ? latest : _leastStamp;

    internal override IEnumerable<SnapshotRecord> Freeze()
    {
        var counters = Counters;
        var items = SnapshotRecord.Of(CacheFormat.CacheItemTag, _items.Freeze(), CacheFormat.Write);
        var stamp = _leastStamp;
        if (stamp != HlcTimestamp.Zero)
        {
            items = items.Append(new(CacheFormat.CacheStampTag, writer => writer.Time(stamp)));
        }

        return counters == CacheCounters.Zero ? items : items.Prepend(new SnapshotRecord(CacheFormat.CacheCountersTag, writer => CacheFormat.Write(writer, counters)));
    }

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case CacheFormat.CacheItemTag:
                Store(CacheFormat.ReadItem(ref reader));
                return true;
            case CacheFormat.CacheStampTag:
                _leastStamp = reader.Time();
                return true;
            case CacheFormat.CacheCountersTag:
                Counters = CacheFormat.ReadCounters(ref reader);
                return true;
            default:
                return false;
        }
    }

    internal CommandResult Apply(CacheCommand command, in ApplyContext context) => command switch
    {
        CachePut put => Put(put, context),
        CacheDelete delete => Delete(delete, context),
        _ => throw new UnreachableException(command.GetType().Name),
    };

    internal override void ExpireDue(in ApplyContext context)
    {
        while (_expiry.TryTakeDue(context.Over, out var key))
        {
            Forget(Get(key)!, context);
            Counters = Counters with { Expired = Counters.Expired + 1 };
        }
    }

    internal override string Area => "cache";

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => writer.OptionalInt64(Get(item.Name)?.Revision);

    private CommandResult.CacheWritten Put(CachePut put, in ApplyContext context)
    {
        var former = Get(put.Key);
        if (former is not null)
        {
            Remove(former);
        }

        var expiresAt = ValueExpiry.Of(put.TtlMs, put.ExpiresAtMs, former?.ExpiresAt, context);
        var stamp = NextStamp(context);
        Store(new CacheItem(put.Key, put.Value, put.Value.Length, context.Index, stamp, expiresAt));
        context.Events.Add(new StateEvent.CacheChanged(put.Key));
        MakeRoom(context);
        return new CommandResult.CacheWritten(context.Index, stamp, expiresAt);
    }

    private HlcTimestamp NextStamp(in ApplyContext context)
    {
        if (context.Time >= _leastStamp)
        {
            return context.Time;
        }

        _leastStamp = new(_leastStamp.Value + 1);
        return _leastStamp;
    }

    private CommandResult.CacheDeleted Delete(CacheDelete delete, in ApplyContext context)
    {
        var item = Get(delete.Key);
        if (item is not null)
        {
            Forget(item, context);
        }

        return new CommandResult.CacheDeleted(context.Index, NextStamp(context), item is not null);
    }

    /// <summary>Lets values give way and then keys, until no more than this is left.</summary>
    /// <param name="size">As <see cref="Size"/> counts.</param>
    internal void Shorten(long size, in ApplyContext context)
    {
        while (Size > size && _whole.Count > 0)
        {
            SpillOldest();
        }

        while (Size > size && Count > 0)
        {
            DropOldest(context);
        }
    }

    private void MakeRoom(in ApplyContext context)
    {
        while (Bytes > MaxBytes)
        {
            SpillOldest();
        }

        while (Count > MaxKeys)
        {
            DropOldest(context);
        }
    }

    private void SpillOldest()
    {
        var item = Get(_whole.Min.Key)!;
        Remove(item);
        Store(item with { Value = null });
        Counters = Counters with { Spilled = Counters.Spilled + 1 };
    }

    private void DropOldest(in ApplyContext context)
    {
        Forget(Get((_spilled.Count > 0 ? _spilled : _whole).Min.Key)!, context);
        Counters = Counters with { Dropped = Counters.Dropped + 1 };
    }

    private void Forget(CacheItem item, in ApplyContext context)
    {
        Remove(item);
        context.Events.Add(new StateEvent.CacheChanged(item.Key));
    }

    private void Store(CacheItem item)
    {
        _items.Set(item.Key, item);
        _expiry.Add(item.ExpiresAt, item.Key);
        (item.Value is null ? _spilled : _whole).Add((item.Revision, item.Key));
        Bytes += item.Value?.Length ?? 0;
    }

    private void Remove(CacheItem item)
    {
        _items.Remove(item.Key);
        _expiry.Remove(item.ExpiresAt, item.Key);
        (item.Value is null ? _spilled : _whole).Remove((item.Revision, item.Key));
        Bytes -= item.Value?.Length ?? 0;
    }

    private static int ByRevision((long Revision, string Key) left, (long Revision, string Key) right) =>
        left.Revision != right.Revision ? left.Revision.CompareTo(right.Revision) : string.CompareOrdinal(left.Key, right.Key);
}
