using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Node.Access;

/// <summary>
/// Every single change of every key, in the order of the log, as far back as memory for it goes: what watchers are served from.
/// Guarded by the mirror's lock.
/// </summary>
/// <remarks>Keys and small values are copied into shared chunks, so that no object per change survives a garbage collection.</remarks>
public sealed class KvChangeLog
{
    /// <summary>Changes remembered.</summary>
    public const int Capacity = 16_384;

    /// <summary>Bytes of values that they may hold.</summary>
    public const long MaxBytes = 32L << 20;

    private readonly Change[] _ring = new Change[Capacity];
    private readonly Chunks<char> _keys = new();
    private readonly Chunks<byte> _values = new();
    private int _start;
    private long _bytes;

    /// <summary>Changes after this revision are all there; <see cref="long.MaxValue"/> before anything is known.</summary>
    public long Since { get; private set; } = long.MaxValue;

    public int Count { get; private set; }

    public StateEvent.KvChanged this[int position] => At(position).ToEvent();

    /// <summary>The key of a change. Unlike the indexer, this allocates nothing.</summary>
    public ReadOnlySpan<char> KeyAt(int position) => At(position).Key.Span;

    /// <summary>Notes what a batch changed. Called with the mirror locked.</summary>
    public void Note(MirrorChange change)
    {
        if (change.Restored || Since == long.MaxValue)
        {
            Clear();
            Since = change.Index.Value;
        }
        else
        {
            foreach (var item in change.Events)
            {
                if (item is StateEvent.KvChanged changed)
                {
                    Add(changed);
                }
            }
        }
    }

    /// <summary>The position of the first change after a revision.</summary>
    public int After(long revision)
    {
        var (low, high) = (0, Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (At(middle).Revision > revision)
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low;
    }

    private ref Change At(int position) => ref _ring[(_start + position) % Capacity];

    private void Add(StateEvent.KvChanged change)
    {
        while (Count > 0 && (Count == Capacity || _bytes > MaxBytes))
        {
            _bytes -= At(0).Value.Length;
            Since = At(0).Revision;
            At(0) = default;
            _start = (_start + 1) % Capacity;
            Count--;
        }

        ref var added = ref At(Count++);
        added.Key = _keys.Keep(change.Key.AsMemory());
        (added.Revision, added.PreviousRevision, added.Kind, added.Reason) = (change.Revision, change.PreviousRevision, change.Change, change.Reason);
        if (change.Item is { } item)
        {
            added.Value = _values.Keep(item.Value);
            (added.CreateRevision, added.Version, added.ModifiedAt) = (item.CreateRevision, item.Version, item.ModifiedAt);
            (added.ExpiresAt, added.Session) = (item.ExpiresAt, item.Session);
            _bytes += item.Value.Length;
        }
    }

    private void Clear()
    {
        Array.Clear(_ring);
        _start = 0;
        Count = 0;
        _bytes = 0;
    }

    private struct Change
    {
        public ReadOnlyMemory<char> Key;
        public ReadOnlyMemory<byte> Value;
        public string? Reason;
        public KvChange Kind;
        public long Revision;
        public long PreviousRevision;
        public long CreateRevision;
        public long Version;
        public HlcTimestamp ModifiedAt;
        public LeaseTime? ExpiresAt;
        public long? Session;

        public readonly StateEvent.KvChanged ToEvent()
        {
            var key = Key.ToString();
            var item = Kind == KvChange.Put ? new KvItem(key, Value, Revision, CreateRevision, Version, ModifiedAt, ExpiresAt) { Session = Session } : null;
            return new StateEvent.KvChanged(key, Revision, Kind, item, Reason, PreviousRevision);
        }
    }

    /// <summary>Append-only arrays. A slice never changes, and a chunk is collected with its last slice.</summary>
    private sealed class Chunks<T>
    {
        private const int ChunkLength = 16 << 10;
        private const int MaxCopiedLength = 512;

        private Memory<T> _free;

        public ReadOnlyMemory<T> Keep(ReadOnlyMemory<T> items)
        {
            if (items.Length > MaxCopiedLength)
            {
                return items;
            }

            var free = _free.Length >= items.Length ? _free : GC.AllocateUninitializedArray<T>(ChunkLength);
            items.CopyTo(free);
            _free = free[items.Length..];
            return free[..items.Length];
        }
    }
}
