using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;

namespace Quorate.Core.StateMachine.Regions;

/// <summary>
/// The ledger of conflicts: those that stand, which are a function of the documents' versions, and those that were settled, which travel with the
/// changes that settled them. Both are the same in every region once all changes have arrived. The oldest settled ones go when there are too many.
/// </summary>
public sealed partial class ConflictTable
{
    public const int MaxSettled = 10_000;
    public const long MaxSettledBytes = 64L << 20;

    private readonly CowTree<string, Conflict> _conflicts = new(StringComparer.Ordinal, conflict => StateSize.Of(conflict.Key) + conflict.Cost);
    private readonly CowTree<(HlcTimestamp At, string Id), bool> _settled = new(Comparer<(HlcTimestamp At, string Id)>.Create(static (left, right) =>
        left.At != right.At ? left.At.CompareTo(right.At) : string.CompareOrdinal(left.Id, right.Id)));

    // Those that wait for somebody although their versions stand against each other no more: a decision was taken back.
    // One that a drop has closed stays here, because a refusal of that drop opens it again.
    private readonly SortedSet<(string Collection, string Key, string Id)> _reopened = new(Comparer<(string Collection, string Key, string Id)>.Create(ByKey));

    private readonly long[] _found = new long[(int)ConflictStrategy.Manual + 1];
    private long _settledBytes;

    /// <param name="isLogged">False if the conflict has left the conflict log.</param>
    internal delegate void ChangeHandler(Conflict conflict, bool isLogged, in ApplyContext context);

    public int Count => _conflicts.Count;

    /// <summary>What they count for; see <see cref="StateSize"/>.</summary>
    internal long Size => _conflicts.Bytes;

    /// <summary>Conflicts that wait for somebody.</summary>
    public int Open { get; private set; }

    /// <summary>Runs after every change of a conflict.</summary>
    internal ChangeHandler? OnChanged { get; set; }

    /// <summary>The cluster's log format.</summary>
    internal Func<LogRules> CurrentRules { get; set; } = () => LogRules.Of(FormatTable.Newest);

    public Conflict? Get(string id) => _conflicts.TryGet(id, out var conflict) ? conflict : null;

    /// <summary>The conflict for which a document waits since a decision was taken back; null when there is none, or it was written since.</summary>
    /// <param name="versions">The document's.</param>
    public Conflict? Reopened(string collection, string key, VersionSet versions) => _reopened.Count == 0
        ? null
        : Undecided(collection, key)
            .FirstOrDefault(conflict => conflict.Status == ConflictStatus.Open && IsUnchanged(versions, conflict.Last!));

    /// <summary>The Manual conflicts of a document whose versions are gone, and that have no resolution.</summary>
    internal IEnumerable<Conflict> Undecided(string collection, string key) =>
        _reopened.GetViewBetween((collection, key, ""), (collection, key, "\uffff")).Select(item => Get(item.Id)!);

    internal List<Conflict> ReopenedIn(string collection) =>
    [
        .. _reopened.Where(item => item.Collection == collection).Select(item => Get(item.Id)!)
            .Where(conflict => conflict.Status == ConflictStatus.Open),
    ];

    /// <summary>All of them by id. The table must not change meanwhile.</summary>
    public IEnumerable<Conflict> All() => _conflicts.All().Select(pair => pair.Value);

    /// <summary>Conflicts found in collections with a strategy since the region began.</summary>
    public long Found(ConflictStrategy strategy) => _found[(int)strategy];

    /// <summary>A document's versions have become others.</summary>
    internal void Changed(DocumentCollection collection, string key, VersionSet before, VersionSet after, in ApplyContext context)
    {
        var old = before.IsConflict ? Conflict.IdOf(collection.Name, key, before) : null;
        var now = after.IsConflict ? Conflict.IdOf(collection.Name, key, after) : null;
        if (old is not null && old != now && Get(old) is { } ended)
        {
            Put(ended with { Live = null, Strategy = ended.Last?.Settlement.Strategy ?? ended.Strategy }, context);
        }

        if (now is not null)
        {
            var known = Get(now);
            _found[(int)collection.Strategy] += known is null ? 1 : 0;
            Put(new Conflict(now, collection.Name, key, collection.Strategy, after, known?.Settlements ?? []), context);
            if (known is null && Get(now)!.IsKept)
            {
                FoundKept++;
            }
        }
    }

    /// <summary>A change has settled a conflict. One that came before changes nothing.</summary>
    internal void Settle(string collection, string key, Settlement settlement, DocumentVersion result, in ApplyContext context)
    {
        var known = Get(settlement.Conflict) ?? new Conflict(settlement.Conflict, collection, key, settlement.Strategy, null, []);
        var added = new SettlementRecord(settlement, result);
        var same = known.Settlements.FirstOrDefault(record => record.Made(result));
        if (same is not null)
        {
            added = context.Rules.KeepsLosers ? same.Join(added) : same;
            if (ReferenceEquals(added, same))
            {
                return;
            }
        }

        var all = known.Settlements.Where(record => !ReferenceEquals(record, same)).Append(added).ToList();
        all.Sort(SettlementRecord.CompareByTime);
        Put(known with { Settlements = all, Strategy = known.Live is null ? all[^1].Settlement.Strategy : known.Strategy }, context);
        Prune(context);
    }

    internal CowTree<string, Conflict>.Frozen Freeze() => _conflicts.Freeze();

    /// <summary>What <see cref="Found"/> counts, by strategy.</summary>
    internal long[] FreezeFound() => _found[1..];

    internal void Restore(Conflict conflict)
    {
        // Older snapshots have one name for a conflict and for what stands against its outcome.
        if (conflict.Live is { } live && Conflict.IdOf(conflict.Collection, conflict.Key, live) is var id && id != conflict.Id)
        {
            if (conflict.Last is { } last)
            {
                Index(conflict with { Live = null, Strategy = last.Settlement.Strategy }, present: true);
            }

            conflict = conflict with { Id = id, Settlements = [] };
        }

        Index(conflict, present: true);
    }

    internal void RestoreFound(ref ByteReader reader)
    {
        for (var i = 1; i < _found.Length; i++)
        {
            _found[i] = reader.VarInt();
        }
    }

    /// <summary>Two regions can reopen a conflict concurrently, and each then writes a version with the same value.</summary>
    private bool IsUnchanged(VersionSet versions, SettlementRecord reopening) =>
        CurrentRules().KeepsUnseenWrites ? versions.Versions.Any(reopening.Made) : versions.IsOnly(reopening.Result);

    private void Put(Conflict conflict, in ApplyContext context)
    {
        if (Get(conflict.Id) is { } old)
        {
            Index(old, present: false);
        }

        // Neither standing nor settled: its versions went with their collection, or were seen by a change whose settlement has another name.
        var isLogged = conflict.Live is not null || conflict.Settlements.Count > 0;
        if (isLogged)
        {
            conflict = Classified(conflict);
            Index(conflict, present: true);
        }

        OnChanged?.Invoke(conflict, isLogged, context);
        context.Events.Add(new StateEvent.ConflictChanged(conflict.Id));
    }

    private void Index(Conflict conflict, bool present)
    {
        var sign = present ? 1 : -1;
        Open += conflict.Status == ConflictStatus.Open ? sign : 0;
        if (present)
        {
            _conflicts.Set(conflict.Id, conflict);
        }
        else
        {
            _conflicts.Remove(conflict.Id);
        }

        if (conflict.Live is not null)
        {
            return;
        }

        if (conflict is { Strategy: ConflictStrategy.Manual, Status: not ConflictStatus.Resolved })
        {
            var item = (conflict.Collection, conflict.Key, conflict.Id);
            _ = present ? _reopened.Add(item) : _reopened.Remove(item);
        }

        if (conflict.IsKept)
        {
            IndexKept(conflict, present);
        }

        if (KeepsLosers && conflict.Status == ConflictStatus.Open)
        {
            return;
        }

        _settledBytes += sign * conflict.Cost;
        if (present)
        {
            _settled.Set((conflict.Last!.Result.At, conflict.Id), true);
        }
        else
        {
            _settled.Remove((conflict.Last!.Result.At, conflict.Id));
        }
    }

    private static int ByKey((string Collection, string Key, string Id) left, (string Collection, string Key, string Id) right) =>
        string.CompareOrdinal(left.Collection, right.Collection) is var collection and not 0 ? collection
        : string.CompareOrdinal(left.Key, right.Key) is var key and not 0 ? key
        : string.CompareOrdinal(left.Id, right.Id);

    private void Prune(in ApplyContext context)
    {
        while (_settled.Count > MaxSettled || (_settledBytes > MaxSettledBytes && _settled.Count > 1))
        {
            EvictOldest(context);
        }
    }

    private void EvictOldest(in ApplyContext context)
    {
        var id = _settled.All().First().Key.Id;
        var oldest = Get(id)!;
        Index(oldest, present: false);
        if (oldest.IsCurrent)
        {
            OnChanged?.Invoke(oldest, isLogged: false, context);
        }

        context.Events.Add(new StateEvent.ConflictChanged(id));
    }
}
