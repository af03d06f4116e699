namespace Quorate.Core.StateMachine.Kv;

/// <summary>Changes told once more, out of what is kept of them: for a watch that goes on where nobody saw the changes happen.</summary>
public sealed partial class KvTable
{
    /// <summary>
    /// From so many earlier revisions on a key may have dropped one: the history is full, or was until its end was taken back
    /// (<see cref="Reopened"/>).
    /// </summary>
    private const int MayHaveDropped = KvHistory.Capacity - 1;

    /// <summary>
    /// Every change of the keys with a prefix after a revision, in the order of the log; within one entry, in the order of keys and only
    /// what it made of each.
    /// </summary>
    /// <param name="limit">Changes at most.</param>
    /// <returns>Null when not all of them are known any more, or there are more than <paramref name="limit"/>.</returns>
    /// <remarks>
    /// Complete when nothing that was replaced after the revision is forgotten: not for the sake of all keys together
    /// (<see cref="ForgottenThrough"/>), nor of one key in favour of its newer revisions.
    /// </remarks>
    public List<StateEvent.KvChanged>? ChangesSince(string prefix, long revision, int limit)
    {
        if (revision < ForgottenThrough)
        {
            return null;
        }

        var changes = new List<StateEvent.KvChanged>();
        var history = default(KvHistory);
        foreach (var slot in _items.From(prefix, prefix))
        {
            var record = slot.Read(_revisions.First, ref history);
            if (record.Revision <= revision)
            {
                continue;
            }

            var key = slot.Key;
            if (!TryTell(key, history, revision, record.CreateRevision, changes))
            {
                return null;
            }

            changes.Add(new StateEvent.KvChanged(key, record.Revision, KvChange.Put, record.ToItem(key), record.Reason));
            if (changes.Count > limit)
            {
                return null;
            }
        }

        foreach (var (key, numbers) in _ended.From(prefix))
        {
            if (!key.StartsWith(prefix, StringComparison.Ordinal))
            {
                break;
            }

            if (!TryTell(key, KvHistory.Of(numbers, _revisions.First), revision, createRevision: 0, changes) || changes.Count > limit)
            {
                return null;
            }
        }

        // Stable: what one entry did stays in the order of keys.
        return [.. changes.OrderBy(change => change.Revision)];
    }

    /// <param name="createRevision">Of the life that the key is in now; earlier ones are told by their first revision, where it is kept.</param>
    /// <returns>False when a change after the revision is no longer known.</returns>
    private bool TryTell(string key, in KvHistory history, long revision, long createRevision, List<StateEvent.KvChanged> changes)
    {
        if (history.Count == 0 || _revisions[history[history.Count - 1]].Until <= revision)
        {
            return true;
        }

        var past = Array.ConvertAll(history.ToArray(), number => _revisions[number]);
        if (past.Length >= MayHaveDropped && past[0].Record.Revision > revision)
        {
            return false;
        }

        var lastEnd = Array.FindLastIndex(past, each => each.Change != KvChange.Put);
        var created = 0L;
        for (var i = 0; i < past.Length; i++)
        {
            var (_, change, record, _) = past[i];
            created = i > lastEnd && createRevision > 0 ? createRevision : record.Version == 1 ? record.Revision : record.Version == 0 ? 0 : created;
            if (record.Revision > revision)
            {
                var item = change == KvChange.Put ? (record with { CreateRevision = created }).ToItem(key) : null;
                changes.Add(new StateEvent.KvChanged(key, record.Revision, change, item, record.Reason));
            }
        }

        return true;
    }
}
