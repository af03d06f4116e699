using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Ledger;

namespace Quorate.Core.StateMachine.Consortium;

/// <param name="Sequence">The transfer's position in the journal.</param>
/// <param name="Payer">A member, or empty for the cluster.</param>
internal sealed record RetainedTransfer(long Sequence, string Payer, Transfer Transfer);

/// <summary>
/// Finished transfers by payer. Any member can flush the shared journal, and a retry would then pay twice. Here, only the payer that uses the most space
/// loses transfers, so each payer keeps at least an equal part. An evicted transfer leaves a marker, which counts in its
/// payer's share.
/// </summary>
internal sealed class RetainedTransfers(ClusterState state) : IRetainedTransfers
{
    /// <summary>Bounds the work of one log entry after an idle period.</summary>
    private const int MaxExpiredPerPayer = 250;

    private readonly SortedList<string, CowTree<long, RetainedTransfer>> _byPayer = new(StringComparer.Ordinal);

    // Looked up, never enumerated.
    private readonly Dictionary<string, Transfer> _byId = new(StringComparer.Ordinal);

    public long Bytes { get; private set; }

    /// <summary>The member whose procedure call is being applied. A grant lets it debit another member's account, but not evict that member's ids.</summary>
    public string? Caller { get; set; }

    /// <summary>
    /// Together with the journal's minimum, an eighth of the quota. The cluster has no share for its markers.
    /// </summary>
    private long MaxBytes =>
        Math.Max((state.Quota.Bytes / 32 * 3) - state.Ledger.EvictedIds.BytesOf(EvictedTransferIds.Cluster), 0);

    public Transfer? Get(string id) => _byId.GetValueOrDefault(id);

    public void Add(long sequence, Transfer transfer)
    {
        if (state.Consortium.IsolatesMembers && state.Rules.RetainsTransfers && !transfer.Id.StartsWith(LedgerTable.SystemPrefix, StringComparison.Ordinal))
        {
            var requester = transfer.Status == TransferStatus.Expired
                ? state.Consortium.Owners.Get(new(state.Ledger.Area, transfer.Id, ItemKind.Part))?.Member
                : Caller;
            Store(new(sequence, PayerOf(transfer.From, requester), transfer));
        }
    }

    public string PayerOf(string account) => PayerOf(account, Caller);

    public bool IsFull(string payer, long markerBytes)
    {
        if (payer == EvictedTransferIds.Cluster)
        {
            return markerBytes >= state.Quota.Bytes / 32;
        }

        return markerBytes >= state.Consortium.ShareOf(state.Quota.Bytes) / 2;
    }

    public void Store(RetainedTransfer retained)
    {
        if (!_byPayer.TryGetValue(retained.Payer, out var own))
        {
            _byPayer[retained.Payer] = own = new(Comparer<long>.Default, each => each.Transfer.Size);
        }

        own.Set(retained.Sequence, retained);
        _byId[retained.Transfer.Id] = retained.Transfer;
        Bytes += retained.Transfer.Size;
    }

    public void ExpireDue(LeaseTime now)
    {
        for (var i = _byPayer.Count - 1; i >= 0; i--)
        {
            var own = _byPayer.GetValueAtIndex(i);
            for (var count = 0; count < MaxExpiredPerPayer && own.Count > 0 && own.First.Value.Transfer.Until <= now; count++)
            {
                EvictOldest(own);
            }
        }
    }

    /// <summary>Call it only between commands: a repeated transfer needs no rights, so its id must stay known until it has been answered.</summary>
    public void Shorten()
    {
        while (Bytes > MaxBytes)
        {
            var largest = _byPayer.Values.MaxBy(own => own.Bytes)!;
            var oldest = largest.First.Value;
            EvictOldest(largest);
            if (state.Formats.Rules.KeepsUsedIds)
            {
                state.Ledger.EvictedIds.Add(oldest.Payer, oldest.Transfer);
            }
        }
    }

    public IEnumerable<RetainedTransfer> Freeze() =>
        _byPayer.Values.Select(own => own.Freeze()).ToList().SelectMany(own => own.All()).Select(pair => pair.Value);

    private string PayerOf(string account, string? requester)
    {
        if (state.Ledger.Get(account)?.IsIssuer == true)
        {
            return EvictedTransferIds.Cluster;
        }

        return requester ?? state.Consortium.AccountOwner(account) ?? EvictedTransferIds.Cluster;
    }

    private void EvictOldest(CowTree<long, RetainedTransfer> own)
    {
        var (sequence, payer, transfer) = own.First.Value;
        own.Remove(sequence);
        _byId.Remove(transfer.Id);
        Bytes -= transfer.Size;
        if (own.Count == 0)
        {
            _byPayer.Remove(payer);
        }
    }
}
