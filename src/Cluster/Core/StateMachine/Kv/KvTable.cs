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

    private readonly KvTree _items = new();
    private readonly ExpiryIndex<string> _expiry = new(StringComparer.Ordinal);
    private long _itemBytes;

    // The puts of a batch share their results.
    private CommandResult.KvWritten? _written;

    public KvTable() => _revisions = new KvRevisionLog(OnEndEvicted);

    /// <summary>Whether writes emit <see cref="StateEvent.KvChanged"/>. Not part of the state: a node has no watchers, and saves the allocations.</summary>
    public bool EmitsChanges { get; set; } = true;

    public int Count => _items.Count;

    /// <summary>What keys and their histories count for; see <see cref="StateSize"/>.</summary>
    internal override long Size => _itemBytes + HistoryBytes;

    internal override LeaseTime? NextDue => _expiry.NextDue;

    public KvItem? Get(string key) => _items.Find(key) is { Exists: true } at ? at.Slot.Read().ToItem(at.Key) : null;

    /// <summary>The length of a key's value; 0 if the key does not exist.</summary>
    internal int LengthOf(string key)
    {
        var at = _items.Find(key);
        return at.Exists ? at.Slot.Read().Value.Length : 0;
    }

    /// <summary>Keys with a prefix, in order, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<KvItem> Range(string prefix, string? from = null) => SlotsAfter(prefix, from).Select(slot => slot.Read().ToItem(slot.Key));

    /// <summary>As <see cref="Range"/>, but copies no keys or values. The table must not change or be read by another thread during the enumeration.</summary>
    public IEnumerable<KvHandle> Handles(string prefix, string? from = null) => SlotsAfter(prefix, from).Select(slot => new KvHandle(slot));

    /// <summary>The number of keys with a prefix. Reads no values.</summary>
    public int CountOf(string prefix) => prefix.Length == 0 ? Count : _items.From(prefix, prefix).Count();

    /// <summary>Releases memory that was reserved for further keys. Copies most keys and small values.</summary>
    public void Trim() => _items.Trim();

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
        foreach (var slot in _items.From(prefix, start))
        {
            var key = slot.Key;
            if (key.IndexOf('/', prefix.Length) is >= 0 and var slash)
            {
                return key[..(slash + 1)];
            }
        }

        return null;
    }

    private IEnumerable<KvSlot> SlotsAfter(string prefix, string? after) => _items.From(prefix, after is null ? prefix : after + '\0');

    /// <summary>The first string that follows all those that begin with <paramref name="text"/>.</summary>
    private static string Behind(string text) => text[..^1] + (char)(text[^1] + 1);

    /// <summary>Loads what the next <see cref="Group.Size"/> commands will read into the processor's cache, if they are puts. Changes nothing.</summary>
    internal void Prefetch(IReadOnlyList<Command> commands, int from)
    {
        var (keys, count) = (default(Group<string>), 0);
        for (var i = from; i < Math.Min(commands.Count, from + Group.Size); i++)
        {
            if (commands[i] is KvPut put)
            {
                keys[count++] = put.Key;
            }
        }

        if (count > 1)
        {
            _items.Prefetch(keys[..count]);
        }
    }

    /// <param name="session">The session that the key ends with, which is open; null: none.</param>
    internal CommandResult Apply(KvPut put, in ApplyContext context, long? session = null)
    {
        var at = _items.Find(put.Key);
        var history = default(KvHistory);
        var current = at.Exists ? at.Slot.Read(_revisions.First, ref history) : default;
        if (!AsExpected(current.Revision, put.Expected))
        {
            return new CommandResult.KvMismatch(Get(put.Key));
        }

        if (at.Exists)
        {
            Replaced(ref history, at.Key, current, context);
        }
        else
        {
            Reopened(ref history, at.Key, context.Index);
        }

        var expiresAt = ValueExpiry.Of(put.TtlMs, put.ExpiresAtMs, current.ExpiresAt, context);
        var created = at.Exists ? current.CreateRevision : context.Index;
        var record = new KvRecord(put.Value, context.Index, created, current.Version + 1, context.Time, expiresAt, session, context.Reason);
        Store(at, current, record, history);
        if (at.Exists)
        {
            ShortenHistory();
        }

        if (EmitsChanges)
        {
            var item = record.ToItem(at.Key, put.Value);
            context.Events.Add(new StateEvent.KvChanged(at.Key, context.Index, KvChange.Put, item, context.Reason, current.Revision));
        }

        return _written?.Revision == context.Index && _written.Created != at.Exists ? _written : _written = new(context.Index, !at.Exists);
    }

    internal CommandResult Apply(KvDelete delete, in ApplyContext context)
    {
        var at = _items.Find(delete.Key);
        if (!AsExpected(at, delete.Expected))
        {
            return new CommandResult.KvMismatch(Get(delete.Key));
        }

        if (!at.Exists)
        {
            return new CommandResult.KvNotFound();
        }

        End(at, KvChange.Deleted, context);
        return new CommandResult.KvDeleted(context.Index);
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        while (_expiry.TryTakeDue(context.Over, out var key))
        {
            End(_items.Find(key), KvChange.Expired, context);
        }
    }

    /// <summary>The result of a write whose condition does not hold; otherwise null.</summary>
    internal CommandResult? Mismatch(string key, long? expected)
    {
        if (expected is null || AsExpected(_items.Find(key), expected))
        {
            return null;
        }

        return new CommandResult.KvMismatch(Get(key));
    }

    /// <summary>By how much a write would let the table grow; nothing where it is refused anyway.</summary>
    internal long Growth(KvPut put) =>
        _items.Find(put.Key) is var at && AsExpected(at, put.Expected) ? SizeOf(put.Key, put.Value) - SizeOf(at) : 0;

    /// <summary>What a deletion takes away, as less than nothing: the history that remembers it gives way by itself.</summary>
    internal long Growth(KvDelete delete) => _items.Find(delete.Key) is var at && AsExpected(at, delete.Expected) ? -SizeOf(at) : 0;

    internal static long SizeOf(string key, ReadOnlyMemory<byte> value) => StateSize.Of(key) + value.Length;

    private static long SizeOf(in KvTree.Cursor at) => at.Exists ? SizeOf(at.Key, at.Slot.Read().Value) : 0;

    private static bool AsExpected(in KvTree.Cursor at, long? expected) => expected is null || AsExpected(at.Exists ? at.Slot.Read().Revision : 0, expected);

    /// <param name="revision">0 when there is nothing.</param>
    /// <param name="expected">As in <see cref="KvPut.Expected"/>.</param>
    internal static bool AsExpected(long revision, long? expected) => expected switch
    {
        null => true,
        AnyRevision => revision > 0,
        _ => expected == revision,
    };

    private void End(in KvTree.Cursor at, KvChange change, in ApplyContext context)
    {
        var history = default(KvHistory);
        var current = at.Slot.Read(_revisions.First, ref history);
        Replaced(ref history, at.Key, current, context);
        Unindex(at.Key, current);
        _items.Remove(at);
        Ended(ref history, at.Key, change, context);
        if (EmitsChanges)
        {
            context.Events.Add(new StateEvent.KvChanged(at.Key, context.Index, change, Item: null, context.Reason, current.Revision));
        }
    }

    /// <param name="current">The record at the cursor; ignored if the key does not exist.</param>
    private void Store(in KvTree.Cursor at, in KvRecord current, in KvRecord record, in KvHistory history)
    {
        if (at.Exists)
        {
            Unindex(at.Key, current);
        }

        Index(at.Key, record);
        _items.Set(at, record, history);
    }

    /// <summary>Adds a live key to everything that is derived from the keys.</summary>
    private void Index(string key, in KvRecord record)
    {
        _itemBytes += SizeOf(key, record.Value);
        _expiry.Add(record.ExpiresAt, key);
        Join(record.Session, key);
    }

    private void Unindex(string key, in KvRecord record)
    {
        _itemBytes -= SizeOf(key, record.Value);
        _expiry.Remove(record.ExpiresAt, key);
        Leave(record.Session, key);
    }
}
