namespace Quorate.Core.StateMachine.Kv;

/// <summary>A key and its value.</summary>
/// <param name="Revision">Log index of the last write.</param>
/// <param name="CreateRevision">Log index of the write that created the key.</param>
/// <param name="Version">Writes since then, from 1.</param>
public sealed record KvItem(
    string Key, ReadOnlyMemory<byte> Value, long Revision, long CreateRevision, long Version, HlcTimestamp ModifiedAt, LeaseTime? ExpiresAt)
{
    /// <summary>The session that it ends with; null: none.</summary>
    public long? Session { get; init; }

    /// <summary>What the key held before; null when there is nothing to tell. Belongs to the table, which changes it.</summary>
    internal KvHistory? Past { get; set; }
}

/// <summary>Key-value state, ordered by key (ordinal).</summary>
/// <remarks>
/// Invariants: 1. no key outlives its time or its session, and its version counts from the write that created it; 2. the revisions of a key fall from one to the
/// next older, which ended when the newer began, and are at most <see cref="KeptRevisions"/>; 3. <see cref="HistoryCount"/> and
/// <see cref="HistoryBytes"/> are those of all histories, the bytes within <see cref="MaxHistoryBytes"/>.
/// </remarks>
public sealed partial class KvTable : StateTable
{
    /// <summary>Expected of a key that must exist, whatever its revision.</summary>
    public const long AnyRevision = -1;

    private readonly CowTree<string, KvItem> _items = new(StringComparer.Ordinal, SizeOf);
    private readonly ExpiryIndex<string> _expiry = new(StringComparer.Ordinal);

    public int Count => _items.Count;

    /// <summary>What keys and their histories count for; see <see cref="StateSize"/>.</summary>
    internal override long Size => _items.Bytes + HistoryBytes;

    internal override LeaseTime? NextDue => _expiry.NextDue;

    public KvItem? Get(string key) => _items.TryGet(key, out var item) ? item : null;

    /// <summary>Keys with a prefix, in order, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<KvItem> Range(string prefix, string? from = null)
    {
        var start = from is not null && string.CompareOrdinal(from, prefix) > 0 ? from : prefix;
        foreach (var (key, item) in _items.From(start))
        {
            if (!key.StartsWith(prefix, StringComparison.Ordinal))
            {
                yield break;
            }

            if (key != from)
            {
                yield return item;
            }
        }
    }

    /// <summary>What keys with a prefix have in common up to their next slash: each once, in order, from <paramref name="from"/> (excluded) on.</summary>
    /// <remarks>Keys within a folder cost nothing; those that lie beside folders are passed one by one.</remarks>
    public IEnumerable<string> Folders(string prefix, string? from = null)
    {
        while (FolderAt(prefix, from is not { Length: > 0 } ? prefix : Behind(from)) is { } folder)
        {
            yield return from = folder;
        }
    }

    /// <summary>The first folder below a prefix that has a key at <paramref name="start"/> or behind.</summary>
    private string? FolderAt(string prefix, string start)
    {
        foreach (var (key, _) in _items.From(string.CompareOrdinal(start, prefix) > 0 ? start : prefix))
        {
            if (!key.StartsWith(prefix, StringComparison.Ordinal))
            {
                return null;
            }

            if (key.IndexOf('/', prefix.Length) is >= 0 and var slash)
            {
                return key[..(slash + 1)];
            }
        }

        return null;
    }

    /// <summary>The first string that follows all those that begin with <paramref name="text"/>.</summary>
    private static string Behind(string text) => text[..^1] + (char)(text[^1] + 1);

    /// <param name="session">The session that the key ends with, which is open; null: none.</param>
    internal CommandResult Apply(KvPut put, in ApplyContext context, long? session = null)
    {
        var current = Get(put.Key);
        if (!AsExpected(current, put.Expected))
        {
            return new CommandResult.KvMismatch(current);
        }

        // The key that is there already, so that the earlier revisions that are kept share it.
        var item = new KvItem(
            current?.Key ?? put.Key,
            put.Value,
            context.Index,
            current?.CreateRevision ?? context.Index,
            (current?.Version ?? 0) + 1,
            context.Time,
            put.TtlMs is { } ttl ? context.Lease.AddMs(ttl) : null)
        {
            Session = session,
            Past = Replaced(put.Key, current, context),
        };
        Store(item, current);
        if (current is not null)
        {
            ShortenHistory();
        }

        context.Events.Add(new StateEvent.KvChanged(put.Key, context.Index, KvChange.Put, item, context.Reason, current?.Revision ?? 0));
        return new CommandResult.KvWritten(context.Index, current is null);
    }

    internal CommandResult Apply(KvDelete delete, in ApplyContext context)
    {
        var current = Get(delete.Key);
        if (!AsExpected(current, delete.Expected))
        {
            return new CommandResult.KvMismatch(current);
        }

        if (current is null)
        {
            return new CommandResult.KvNotFound();
        }

        End(current, KvChange.Deleted, context);
        return new CommandResult.KvDeleted(context.Index);
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        while (_expiry.TryTakeDue(context.Over, out var key))
        {
            End(Get(key)!, KvChange.Expired, context);
        }
    }

    /// <summary>By how much a write would let the table grow; nothing where it is refused anyway.</summary>
    internal long Growth(KvPut put) => Get(put.Key) is var current && AsExpected(current, put.Expected)
        ? StateSize.Of(put.Key) + put.Value.Length - (current is null ? 0 : SizeOf(current))
        : 0;

    /// <summary>What a deletion takes away, as less than nothing: the history that remembers it gives way by itself.</summary>
    internal long Growth(KvDelete delete) => Get(delete.Key) is { } current && AsExpected(current, delete.Expected) ? -SizeOf(current) : 0;

    private static long SizeOf(KvItem item) => StateSize.Of(item.Key) + item.Value.Length;

    private static bool AsExpected(KvItem? current, long? expected) => AsExpected(current?.Revision ?? 0, expected);

    /// <param name="revision">0 when there is nothing.</param>
    /// <param name="expected">As in <see cref="KvPut.Expected"/>.</param>
    internal static bool AsExpected(long revision, long? expected) => expected switch
    {
        null => true,
        AnyRevision => revision > 0,
        _ => expected == revision,
    };

    private void End(KvItem item, KvChange change, in ApplyContext context)
    {
        _expiry.Remove(item.ExpiresAt, item.Key);
        Leave(item);
        _items.Remove(item.Key);
        Ended(item, change, context);
        context.Events.Add(new StateEvent.KvChanged(item.Key, context.Index, change, Item: null, context.Reason, item.Revision));
    }

    private void Store(KvItem item, KvItem? previous)
    {
        Leave(previous);
        Join(item);
        _expiry.Remove(previous?.ExpiresAt, item.Key);
        _expiry.Add(item.ExpiresAt, item.Key);
        _items.Set(item.Key, item);
    }
}
