namespace Quorate.Core.StateMachine.Locks;

/// <summary>
/// The flight recorder: what happened to each lock lately. A lock that nobody uses any more keeps its history until
/// <see cref="LockTable.KeptHistories"/> others have changed since.
/// </summary>
internal sealed class LockRecorder
{
    private const int TransitionSize = 80;

    private readonly CowTree<string, LockHistory> _histories = new(
        StringComparer.Ordinal, history => StateSize.Of(history.Name) + (history.Count * TransitionSize));

    // Each history once, at an index that is at most its last. The index is corrected only when the history comes up for eviction.
    private readonly PriorityQueue<string, (long Index, string Lock)> _byAge = new(Comparer<(long, string)>.Create(CompareAge));

    public long Size => _histories.Bytes;

    public LockHistory? Get(string name) => _histories.TryGet(name, out var history) ? history : null;

    public CowTree<string, LockHistory>.Frozen Freeze() => _histories.Freeze();

    public void Add(string name, LockTransitionKind kind, string owner, LockMode mode, long token, in ApplyContext context)
    {
        var before = Get(name);

        // A history keeps one copy of an owner that repeats.
        owner = before is { Transitions: [.., var newest] } && newest.Owner == owner ? newest.Owner : owner;
        var history = (before ?? new LockHistory(name)).Add(new LockTransition(context.Index, context.Time, kind, owner, mode, token));
        if (before is not null)
        {
            _histories.Set(history.Name, history);
            return;
        }

        Restore(history);
        while (_histories.Count > LockTable.KeptHistories && _byAge.TryDequeue(out var oldest, out var age))
        {
            if (Get(oldest)?.LastIndex is { } last && last != age.Index)
            {
                _byAge.Enqueue(oldest, (last, oldest));
            }
            else
            {
                _histories.Remove(oldest);
            }
        }
    }

    public void Restore(LockHistory history)
    {
        _histories.Set(history.Name, history);
        _byAge.Enqueue(history.Name, (history.LastIndex, history.Name));
    }

    private static int CompareAge((long Index, string Lock) a, (long Index, string Lock) b)
    {
        var byIndex = a.Index.CompareTo(b.Index);
        return byIndex != 0 ? byIndex : string.CompareOrdinal(a.Lock, b.Lock);
    }
}
