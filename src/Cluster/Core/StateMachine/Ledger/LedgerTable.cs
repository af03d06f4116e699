namespace Quorate.Core.StateMachine.Ledger;

/// <summary>A double-entry ledger of 64-bit amounts. This file has the accounts and the snapshot; transfers and metering have files of their own.</summary>
/// <remarks>
/// Invariants: 1. all balances sum to zero; 2. only an issuer has less than nothing available; 3. the pending amounts of an account are the sums of its
/// pending transfers; 4. no pending transfer outlives its time; 5. the accounts of every pending transfer and meter exist.
/// </remarks>
public sealed partial class LedgerTable : StateTable
{
    private readonly AccountMap _accounts = new();
    private readonly SortedSet<string> _low = new(StringComparer.Ordinal);

    public LedgerJournal Journal { get; } = new();

    /// <summary>The number of transfers of which only the id is remembered.</summary>
    public long EvictedIdCount => EvictedIds.Count;

    internal EvictedTransferIds EvictedIds { get; } = new();

    /// <summary>Null outside of a Byzantine cluster.</summary>
    internal IRetainedTransfers? Retained { get; set; }

    public int Count => _accounts.Count;

    public int LowCount => _low.Count;

    /// <summary>The accounts that are running out, by name. The table must not change meanwhile.</summary>
    public IEnumerable<LedgerAccount> Low => _low.Select(name => Get(name)!);

    internal override long Size => _accounts.Bytes + _pending.Bytes + _meters.Bytes + Journal.Bytes + EvictedIds.Bytes;

    internal override StateFormat? Format => LedgerFormat.Declare;

    public LedgerAccount? Get(string name) => _accounts.Get(name);

    /// <summary>Accounts with a prefix, by name, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<LedgerAccount> Range(string prefix, string? from = null) => Range(_accounts.Sorted, prefix, from).Select(stale => Get(stale.Name)!);

    internal LedgerResult Apply(LedgerAccountPut put, in ApplyContext context)
    {
        var before = Get(put.Name);
        var account = before ?? new LedgerAccount(put.Name, IsIssuer: false, null, 0, 0, 0, 0, context.Index, context.Time, 0, SpendHistory.Empty);
        var isIssuer = put.IsIssuer ?? account.IsIssuer;
        if (!isIssuer && account.Available < 0)
        {
            return new LedgerResult.AccountInUse(put.Name, AccountUse.Overdrawn);
        }

        if (before is null || isIssuer != before.IsIssuer || put.LowBalance != before.LowBalance)
        {
            account = account with { IsIssuer = isIssuer, LowBalance = put.LowBalance, Revision = context.Index, ModifiedAt = context.Time };
            Store(account, before);
        }

        return new LedgerResult.AccountWritten(account);
    }

    internal LedgerResult Apply(LedgerAccountDelete delete)
    {
        var name = delete.Name;
        AccountUse? use = Get(name) switch
        {
            null => null,
            { Balance: not 0 } => AccountUse.Balance,
            { PendingDebits: > 0 } or { PendingCredits: > 0 } => AccountUse.PendingTransfers,
            _ => Meters("").Any(meter => meter.Account == name || meter.To == name) ? AccountUse.Meter : null,
        };
        if (use is { } reason)
        {
            return new LedgerResult.AccountInUse(name, reason);
        }

        _low.Remove(name);
        return new LedgerResult.Deleted(_accounts.Remove(name));
    }

    internal void Store(LedgerAccount account, LedgerAccount? before)
    {
        _accounts.Set(account);
        if (account.IsLow != (before?.IsLow ?? false))
        {
            _ = account.IsLow ? _low.Add(account.Name) : _low.Remove(account.Name);
        }
    }

    internal override IEnumerable<SnapshotRecord> Freeze() => Count == 0 && Journal.LastSequence == 0 ? [] :
        SnapshotRecord.Of(LedgerFormat.AccountTag, _accounts.Freeze(), LedgerFormat.Write)
            .Concat(SnapshotRecord.Of(LedgerFormat.MeterTag, _meters.Freeze(), LedgerFormat.Write))
            .Concat(SnapshotRecord.Of(LedgerFormat.PendingTag, _pending.Freeze(), LedgerFormat.Write))
            .Concat(Journal.Freeze())
            .Concat(EvictedIds.Freeze());

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case LedgerFormat.AccountTag:
                Store(LedgerFormat.ReadAccount(ref reader), before: null);
                return true;
            case LedgerFormat.MeterTag:
                Store(LedgerFormat.ReadMeter(ref reader));
                return true;
            case LedgerFormat.PendingTag:
                AddPending(LedgerFormat.ReadTransfer(ref reader));
                return true;
            case LedgerFormat.EntryTag:
                Journal.Append(LedgerFormat.ReadEntry(ref reader));
                return true;
            case LedgerFormat.JournalTag:
                Journal.Restore(reader.VarInt(), reader.Bool());
                return true;
            case LedgerFormat.EvictedIdsTag:
                EvictedIds.Restore(ref reader);
                return true;
            default:
                return false;
        }
    }

    internal override string Area => "ledger";

    /// <summary>Omits the balance, which any member can raise. A transfer happens once because of its id.</summary>
    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) =>
        item.Kind == ItemKind.Whole ? writer.Optional(Get(item.Name), (to, account) => to.Bool(account.IsIssuer).OptionalInt64(account.LowBalance)) : null;

    internal override long? Measure(StateItem item) => item.Kind == ItemKind.Whole
        ? (Get(item.Name) is null ? null : LedgerAccount.SizeOf(item.Name))
        : (_pending.TryGet(item.Name, out var transfer) ? transfer.Size : null);

    private static IEnumerable<T> Range<T>(CowTree<string, T> items, string prefix, string? from) => items
        .From(from is not null && string.CompareOrdinal(from, prefix) > 0 ? from : prefix)
        .TakeWhile(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal))
        .Where(pair => pair.Key != from)
        .Select(pair => pair.Value);
}
