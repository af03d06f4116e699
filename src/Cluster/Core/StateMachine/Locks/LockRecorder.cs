namespace Quorate.Core.StateMachine.Locks;

/// <summary>
/// The flight recorder: what happened to each lock lately. A lock that nobody uses any more keeps its history until
/// <see cref="LockTable.KeptHistories"/> others have changed since.
/// </summary>
internal sealed class LockRecorder
{
    private const int TransitionSize = 80;

    private readonly CowTree<string, LockHistory> _histories = new(StringComparer.Ordinal);

    // Each history once, at an index that is at most its last. The index is corrected only when the history comes up for eviction.
    private readonly PriorityQueue<string, (long Index, string Lock)> _byAge = new(Comparer<(long, string)>.Create(CompareAge));
    private int _epoch;

    public long Size { get; private set; }

    public bool Has(string name) => _histories.TryGet(name, out _);

    public string? First(string prefix) => _histories.Range(prefix, null).FirstOrDefault()?.Name;

    /// <summary>A copy that does not change.</summary>
    public LockHistory? Get(string name) => _histories.TryGet(name, out var history) ? history.Copy(_epoch) : null;

    public CowTree<string, LockHistory>.Frozen Freeze()
    {
        _epoch++;
        return _histories.Freeze();
    }

    public void Add(string name, LockTransitionKind kind, string owner, LockMode mode, long token, in ApplyContext context)
    {
        if (!_histories.TryGet(name, out var history))
        {
            history = new LockHistory(name);
            history.Add(context.Index, context.Time, kind, owner, mode, token);
            Insert(history);
            Evict();
            return;
        }

        if (history.Epoch != _epoch)
        {
            _histories.Set(name, history = history.Copy(_epoch));
        }

        Size += history.Count < LockHistory.Kept ? TransitionSize : 0;
        history.Add(context.Index, context.Time, kind, owner, mode, token);
    }

    /// <summary>Adds the history of a lock that has none.</summary>
    public void Insert(LockHistory history)
    {
        _histories.Set(history.Name, history);
        _byAge.Enqueue(history.Name, (history.LastIndex, history.Name));
        Size += SizeOf(history);
    }

    private void Evict()
    {
        while (_histories.Count > LockTable.KeptHistories && _byAge.TryDequeue(out var name, out var age) && _histories.TryGet(name, out var oldest))
        {
            if (oldest.LastIndex != age.Index)
            {
                _byAge.Enqueue(name, (oldest.LastIndex, name));
            }
            else
            {
                _histories.Remove(name);
                Size -= SizeOf(oldest);
            }
        }
    }

    private static long SizeOf(LockHistory history) => StateSize.Of(history.Name) + (history.Count * TransitionSize);

    private static int CompareAge((long Index, string Lock) a, (long Index, string Lock) b)
    {
        var byIndex = a.Index.CompareTo(b.Index);
        return byIndex != 0 ? byIndex : string.CompareOrdinal(a.Lock, b.Lock);
    }
}
