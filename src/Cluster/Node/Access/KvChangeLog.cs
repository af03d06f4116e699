using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Node.Access;

/// <summary>
/// Every single change of every key, in the order of the log, as far back as memory for it goes: what watchers are served from.
/// Guarded by the mirror's lock.
/// </summary>
/// <remarks>Keys and small values are copied into chunks that are reused, so that nothing of a change survives a garbage collection.</remarks>
public sealed class KvChangeLog
{
    /// <summary>Changes remembered.</summary>
    public const int Capacity = 16_384;

    /// <summary>Bytes of values that they may hold.</summary>
    public const long MaxBytes = 32L << 20;

    private const int MaxCopiedLength = 512;

    private readonly Change[] _ring = new Change[Capacity];
    private readonly Chunks<char> _keys = new();
    private readonly Chunks<byte> _values = new();
    private int _start;
    private long _bytes;
    private long _added;

    /// <summary>Changes after this revision are all there; <see cref="long.MaxValue"/> before anything is known.</summary>
    public long Since { get; private set; } = long.MaxValue;

    public int Count { get; private set; }

    public StateEvent.KvChanged this[int position] => At(position).ToEvent();

    /// <summary>The key of a change. Unlike the indexer, this allocates nothing. Valid until the log changes.</summary>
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
        added.Key = _keys.Keep(change.Key.AsMemory(), ++_added, Count);
        (added.Revision, added.PreviousRevision, added.Kind, added.Reason) = (change.Revision, change.PreviousRevision, change.Change, change.Reason);
        if (change.Item is { } item)
        {
            added.Value = _values.Keep(item.Value, _added, Count);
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
            var (key, value) = (Key.ToString(), Value.Length > MaxCopiedLength ? Value : Value.ToArray());
            var item = Kind == KvChange.Put ? new KvItem(key, value, Revision, CreateRevision, Version, ModifiedAt, ExpiresAt) { Session = Session } : null;
            return new StateEvent.KvChanged(key, Revision, Kind, item, Reason, PreviousRevision);
        }
    }

    /// <summary>Arrays that are filled in turn. One is filled again after its last change has left the log.</summary>
    private sealed class Chunks<T>
    {
        private const int ChunkLength = 16 << 10;

        private readonly Queue<(T[] Chunk, long LastChange)> _full = new();
        private T[]? _current;
        private Memory<T> _free;

        /// <param name="change">The number of the change that the items belong to.</param>
        /// <param name="count">The changes in the log, with this one.</param>
        public ReadOnlyMemory<T> Keep(ReadOnlyMemory<T> items, long change, int count)
        {
            if (items.Length > MaxCopiedLength)
            {
                return items;
            }

            if (_free.Length < items.Length)
            {
                if (_current is not null)
                {
                    _full.Enqueue((_current, change));
                }

                var isReusable = _full.TryPeek(out var oldest) && oldest.LastChange <= change - count;
                _free = _current = isReusable ? _full.Dequeue().Chunk : GC.AllocateUninitializedArray<T>(ChunkLength);
            }

            var kept = _free[..items.Length];
            items.CopyTo(kept);
            _free = _free[items.Length..];
            return kept;
        }
    }
}
