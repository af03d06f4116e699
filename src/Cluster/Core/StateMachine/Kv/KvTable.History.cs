namespace Quorate.Core.StateMachine.Kv;

/// <summary>
/// What keys held before. A key that was written once has no history and pays nothing for it; of the others, and of keys that are
/// gone, the last <see cref="KeptRevisions"/> are kept, and of all keys together <see cref="MaxHistoryBytes"/>: beyond it, what was
/// replaced longest ago goes first.
/// </summary>
/// <remarks>
/// What goes is decided by the state alone, so that every node forgets the same: all that one entry of the log replaced goes
/// together, and an entry's place in the order is a number that the revision carries (<see cref="KvRevision.Until"/>).
/// </remarks>
public sealed partial class KvTable
{
    /// <summary>Revisions kept of a key, the present one included.</summary>
    public const int KeptRevisions = 32;

    /// <summary>Earlier revisions of all keys together, each counted with <see cref="KvRevision.Overhead"/>.</summary>
    public const long MaxHistoryBytes = 32L << 20;

    private readonly KvRevisionLog _revisions;

    // The histories of keys that do not exist now. The newest revision of each is the deletion or expiry.
    private readonly CowTree<string, long[]> _ended = new(StringComparer.Ordinal);

    /// <summary>Earlier revisions kept, of all keys.</summary>
    public int HistoryCount => _revisions.Count;

    /// <summary>What they count, in bytes.</summary>
    public long HistoryBytes => _revisions.Bytes;

    /// <summary>Revisions that were replaced up to this entry of the log may be forgotten, of any key, because of <see cref="MaxHistoryBytes"/>.</summary>
    public long ForgottenThrough { get; private set; }

    /// <summary>The revisions of a key that are still kept, newest first. The first is what it holds now, or its end.</summary>
    public IReadOnlyList<KvRevision> History(string key)
    {
        var at = _items.Find(key);
        var history = HistoryOf(at);
        var revisions = new List<KvRevision>();
        if (at.Exists)
        {
            var current = at.Slot.Read();
            revisions.Add(new KvPast(Until: 0, KvChange.Put, current, current.IsPermanent).ToRevision());
        }

        for (var i = history.Count - 1; i >= 0; i--)
        {
            revisions.Add(_revisions[history[i]].ToRevision());
        }

        return revisions;
    }

    /// <summary>Evicts the revisions that were replaced longest ago, until at most <paramref name="bytes"/> remain. Must be the last step of a write.</summary>
    internal void ShortenHistory(long bytes = MaxHistoryBytes)
    {
        while (HistoryBytes > bytes && HistoryCount > 0)
        {
            ForgottenThrough = Math.Max(ForgottenThrough, _revisions.EvictOldest());
        }
    }

    private KvHistory HistoryOf(in KvTree.Cursor at)
    {
        var history = default(KvHistory);
        if (at.Exists)
        {
            at.Slot.Read(_revisions.First, ref history);
        }
        else if (_ended.TryGet(at.Key, out var numbers))
        {
            history = KvHistory.Of(numbers, _revisions.First);
        }

        return history;
    }

    /// <summary>Moves a key's current revision into its history, unless the same log entry wrote that revision.</summary>
    private void Replaced(ref KvHistory history, string key, in KvRecord current, in ApplyContext context)
    {
        if (current.Revision != context.Index)
        {
            bool? isPermanent = context.Rules.KeepsExpiry ? current.IsPermanent : null;
            _revisions.Append(ref history, key, new KvPast(context.Index, KvChange.Put, current, isPermanent));
        }
    }

    /// <summary>A key that is created again continues its earlier history.</summary>
    private void Reopened(ref KvHistory history, string key, long index)
    {
        if (_ended.Count == 0 || !_ended.TryGet(key, out var numbers))
        {
            return;
        }

        _ended.Remove(key);
        history = KvHistory.Of(numbers, _revisions.First);

        // The same entry removed the key, so no reader saw it missing.
        if (history.Count > 0 && _revisions[history[history.Count - 1]].Until == index)
        {
            _revisions.Remove(history.TakeNewest());
        }
    }

    private void Ended(ref KvHistory history, string key, KvChange change, in ApplyContext context)
    {
        var end = new KvRecord { Revision = context.Index, ModifiedAt = context.Time, Reason = context.Reason };
        _revisions.Append(ref history, key, new KvPast(context.Index, change, end));
        _ended.Set(key, history.ToArray());
        ShortenHistory();
    }

    private void OnEndEvicted(string key, long number)
    {
        if (_ended.TryGet(key, out var numbers) && numbers[^1] == number)
        {
            _ended.Remove(key);
        }
    }
}
