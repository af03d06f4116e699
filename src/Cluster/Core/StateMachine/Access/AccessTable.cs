namespace Quorate.Core.StateMachine.Access;

/// <param name="Values">See <see cref="AccessKind"/>.</param>
public sealed record AccessEntry(AccessKind Kind, string Name, IReadOnlyList<string> Values, HlcTimestamp CreatedAt, LeaseTime? ExpiresAt);

/// <summary>
/// Who there is, what each shows to be let in, and what roles may do. What a grant means is the gateways' business: they ask this table, in their own copy, for every request.
/// </summary>
/// <remarks>Invariant: what belongs to an account (<see cref="AccessKinds.IsOwned"/>) belongs to one that exists.</remarks>
public sealed partial class AccessTable : StateTable
{
    private static readonly Comparer<(AccessKind, string)> Order = Comparer<(AccessKind Kind, string Name)>.Create(
        (left, right) => left.Kind != right.Kind ? left.Kind.CompareTo(right.Kind) : string.CompareOrdinal(left.Name, right.Name));

    private readonly CowTree<(AccessKind Kind, string Name), AccessEntry> _entries = new(Order, entry => SizeOf(entry.Name, entry.Values));
    private readonly ExpiryIndex<(AccessKind Kind, string Name)> _expiry = new(Order);

    /// <summary>In a Byzantine cluster, the member whose table it is.</summary>
    internal string? Member { get; init; }

    internal override long Size => _entries.Bytes;

    internal override LeaseTime? NextDue => _expiry.NextDue;

    internal override StateFormat? Format => AccessFormat.Declare;

    /// <summary>A table that belongs to no state, to be read.</summary>
    public static AccessTable Of(IEnumerable<AccessEntry> entries)
    {
        var table = new AccessTable();
        foreach (var entry in entries)
        {
            table.Store(entry);
        }

        return table;
    }

    public AccessEntry? Get(AccessKind kind, string name) => _entries.TryGet((kind, name), out var entry) ? entry : null;

    /// <summary>By name. The table must not change meanwhile.</summary>
    public IEnumerable<AccessEntry> All(AccessKind kind) => _entries.From((kind, "")).Select(pair => pair.Value).TakeWhile(entry => entry.Kind == kind);

    /// <summary>What belongs to an account.</summary>
    public IEnumerable<AccessEntry> OwnedBy(string account, AccessKind kind) => All(kind).Where(entry => entry.Values[0] == account);

    internal static long SizeOf(string name, IReadOnlyList<string> values) => StateSize.Of(name) + values.Sum(value => 2L * value.Length);

    internal override IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(AccessFormat.EntryTag, _entries.Freeze(), AccessFormat.Write);

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != AccessFormat.EntryTag)
        {
            return false;
        }

        Store(AccessFormat.ReadEntry(ref reader));
        return true;
    }

    internal CommandResult Apply(AccessPut put, in ApplyContext context)
    {
        if (put.Kind.IsOwned() && (put.Values.Count == 0 || Get(AccessKind.Account, put.Values[0]) is null))
        {
            return new AccessResult.NoAccount();
        }

        if (context.Rules.EndsStaleAccess)
        {
            EndSupersededBy(put, context);
        }

        var former = Remove(put.Kind, put.Name);
        Store(new AccessEntry(put.Kind, put.Name, put.Values, former?.CreatedAt ?? context.Time, put.TtlMs is { } ttl ? context.Lease.AddMs(ttl) : null));
        context.Events.Add(new AccessChanged(put.Kind, put.Name) { Member = Member });
        return new AccessResult.Written(former is not null);
    }

    internal CommandResult Apply(AccessDelete delete, in ApplyContext context)
    {
        if (delete.Kind == AccessKind.Account)
        {
            foreach (var owned in Enum.GetValues<AccessKind>().Where(kind => kind.IsOwned()).SelectMany(kind => OwnedBy(delete.Name, kind)).ToList())
            {
                End(owned, context);
            }
        }

        var former = Get(delete.Kind, delete.Name);
        if (former is not null)
        {
            if (context.Rules.EndsStaleAccess)
            {
                EndReferencesTo(former, context);
            }

            End(former, context);
        }

        return new AccessResult.Deleted(former is not null);
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        while (_expiry.TryTakeDue(context.Over, out var key))
        {
            End(Get(key.Kind, key.Name)!, context);
        }
    }

    private void End(AccessEntry entry, in ApplyContext context)
    {
        Remove(entry.Kind, entry.Name);
        context.Events.Add(new AccessChanged(entry.Kind, entry.Name, entry.Kind.IsOwned() ? entry.Values[0] : null) { Member = Member });
    }

    private void Store(AccessEntry entry)
    {
        _entries.Set((entry.Kind, entry.Name), entry);
        _expiry.Add(entry.ExpiresAt, (entry.Kind, entry.Name));
    }

    private AccessEntry? Remove(AccessKind kind, string name)
    {
        if (Get(kind, name) is not { } entry)
        {
            return null;
        }

        _entries.Remove((kind, name));
        _expiry.Remove(entry.ExpiresAt, (kind, name));
        return entry;
    }
}
