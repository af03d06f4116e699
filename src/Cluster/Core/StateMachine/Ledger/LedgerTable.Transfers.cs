namespace Quorate.Core.StateMachine.Ledger;

/// <summary>
/// Transfers, after the two-phase model of TigerBeetle:
/// <code>
///   transfer ──────────────────────────────▶ posted ─┐
///   transfer with a TTL ──▶ pending ──post──▶ posted ─┼──▶ journal ──▶ evicted
///                              ├─────void──▶ voided ─┤
///                              └──lease time─▶ expired┘
/// </code>
/// </summary>
public sealed partial class LedgerTable
{
    private static readonly Comparer<(string Account, string Id)> ByAccount = Comparer<(string Account, string Id)>.Create((a, b) =>
        string.CompareOrdinal(a.Account, b.Account) is var order and not 0 ? order : string.CompareOrdinal(a.Id, b.Id));

    private readonly CowTree<string, Transfer> _pending = new(StringComparer.Ordinal, transfer => transfer.Size);
    private readonly ExpiryIndex<string> _expiry = new(StringComparer.Ordinal);
    private CowTree<(string Account, string Id), Transfer>? _pendingByAccount;

    public int PendingCount => _pending.Count;

    internal override LeaseTime? NextDue => _expiry.NextDue;

    /// <returns>Null if no transfer had the id, or the transfer was evicted.</returns>
    public Transfer? GetTransfer(string id) => _pending.TryGet(id, out var pending) ? pending : Journal.Get(id) ?? Retained?.Get(id);

    /// <summary>The pending transfers from and to an account, by id, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<Transfer> Pending(string account, string? from = null) => _pendingByAccount?
        .From((account, from ?? ""))
        .TakeWhile(pair => pair.Key.Account == account)
        .Where(pair => pair.Key.Id != from)
        .Select(pair => pair.Value) ?? [];

    internal CommandResult Apply(TransferCommand command, in ApplyContext context)
    {
        if (Decide(command, out var known, out var movement) is { } answered)
        {
            return answered;
        }

        var (from, to) = (Get(movement.From), Get(movement.To));
        if (movement.Refusal(command.Id, from, to) is { } refusal)
        {
            return refusal;
        }

        Transfer transfer;
        if (command is not LedgerTransfer create)
        {
            transfer = EndPending(known!, command is LedgerPost ? TransferStatus.Posted : TransferStatus.Voided, movement.Posted, context);
        }
        else
        {
            transfer = new Transfer(
                create.Id, create.From, create.To, create.Amount, create.TtlMs, create.Memo,
                create.TtlMs is null ? TransferStatus.Posted : TransferStatus.Pending,
                movement.Posted, context.Index, context.Time, context.Lease.AddMs(create.TtlMs ?? LedgerJournal.KeptMs));
        }

        return new LedgerResult.Transferred(transfer, Replayed: false, Move(movement, from!, to!, transfer, context).Available);
    }

    /// <summary>A repeated chain succeeds without effect. A chain that repeats only some transfers is rejected.</summary>
    internal CommandResult Apply(LedgerLink link, in ApplyContext context)
    {
        var transfers = link.Transfers;
        if (transfers.DistinctBy(transfer => transfer.Id).Count() < transfers.Count)
        {
            return new CommandResult.Malformed("linked transfers share an id");
        }

        if (!transfers.All(transfer => Decide(transfer, out _, out _) is LedgerResult.Transferred))
        {
            var draft = new Draft(this);
            foreach (var transfer in transfers)
            {
                if (draft.Add(transfer, context) is { } refusal)
                {
                    return refusal;
                }
            }
        }

        var results = new LedgerResult.Transferred[transfers.Count];
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = (LedgerResult.Transferred)Apply(transfers[i], context);
        }

        return new LedgerResult.Linked(results);
    }

    /// <summary>Checks the transfers and metering charges of a transaction's branch in order, because they can share accounts. Changes nothing.</summary>
    /// <returns>The first operation that fails; null if all succeed.</returns>
    internal (int Operation, CommandResult Result)? Refusal(IReadOnlyList<Command> branch, ClusterState state, in ApplyContext context)
    {
        Draft? draft = null;
        for (var i = 0; i < branch.Count; i++)
        {
            var refusal = branch[i] is TransferCommand transfer ? (draft ??= new Draft(this)).Add(transfer, context)
                : ChargeFor(branch[i], state, context) is { } charge ? (draft ??= new Draft(this)).Add(charge, context)
                : null;
            if (refusal is not null)
            {
                return (i, refusal);
            }
        }

        return null;
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        while (_expiry.TryTakeDue(context.Over, out var id))
        {
            var pending = GetTransfer(id)!;
            var expired = EndPending(pending, TransferStatus.Expired, posted: 0, context);
            Move(new Movement(pending.From, pending.To, Posted: 0, -pending.Amount), Get(pending.From)!, Get(pending.To)!, expired, context);
        }

        Journal.ExpireDue(context.Over);
        EvictedIds.ExpireDue(context.Over);
    }

    /// <summary>Decides what a command does, regardless of balances.</summary>
    /// <param name="known">The transfer that has the command's id.</param>
    /// <returns>The result of a command that is rejected or repeated; null if <paramref name="movement"/> is to be applied.</returns>
    private CommandResult? Decide(TransferCommand command, out Transfer? known, out Movement movement)
    {
        (known, movement) = (GetTransfer(command.Id), default);
        if (command is LedgerTransfer create)
        {
            movement = new Movement(create.From, create.To, create.TtlMs is null ? create.Amount : 0, create.TtlMs is null ? 0 : create.Amount);
            return create.Amount <= 0 || create.From == create.To || create.TtlMs <= 0 ? new CommandResult.Malformed("the transfer is not valid")
                : known is null ? EvictedIds.Refuse(create)
                : (known.From, known.To, known.Amount, known.TtlMs, known.Memo) == (create.From, create.To, create.Amount, create.TtlMs, create.Memo)
                    ? Replay(known)
                : new LedgerResult.IdReused(create.Id);
        }

        if (known is null || known.From != command.From)
        {
            return new LedgerResult.TransferNotFound(command.Id);
        }

        var (status, posted) = command is LedgerPost post ? (TransferStatus.Posted, post.Amount ?? known.Amount) : (TransferStatus.Voided, 0);
        movement = new Movement(known.From, known.To, posted, -known.Amount);
        return known.Status == TransferStatus.Pending
                ? (posted >= 0 && posted <= known.Amount ? null : new LedgerResult.ExceedsReservation(known.Id, known.Amount))
            : known.TtlMs is not null && known.Status == status && known.PostedAmount == posted ? Replay(known)
            : new LedgerResult.NotPending(known.Id, known.Status);
    }

    private LedgerResult.Transferred Replay(Transfer known) => new(known, Replayed: true, Get(known.From)?.Available ?? 0);

    /// <summary>Applies a movement, and records its transfer as pending or in the journal.</summary>
    /// <param name="transfer">Null for a metering charge.</param>
    /// <returns>The debited account afterwards.</returns>
    private LedgerAccount Move(in Movement movement, LedgerAccount from, LedgerAccount to, Transfer? transfer, in ApplyContext context)
    {
        long? entry = transfer is { Status: not TransferStatus.Pending } ? Journal.LastSequence + 1 : null;
        var (debited, credited) = (movement.Debit(from, entry, context), movement.Credit(to, entry, context));
        Store(debited, from);
        Store(credited, to);
        if (entry is { } sequence)
        {
            Journal.Append(new JournalEntry(sequence, transfer!, context.Time, debited.Balance, credited.Balance, from.LastEntry, to.LastEntry));
            Retained?.Add(sequence, transfer!);
        }
        else if (transfer is not null)
        {
            AddPending(transfer);
        }

        return debited;
    }

    private void AddPending(Transfer transfer)
    {
        _pending.Set(transfer.Id, transfer);
        _expiry.Add(transfer.Until, transfer.Id);
        _pendingByAccount ??= new(ByAccount);
        _pendingByAccount.Set((transfer.From, transfer.Id), transfer);
        _pendingByAccount.Set((transfer.To, transfer.Id), transfer);
    }

    private Transfer EndPending(Transfer pending, TransferStatus status, long posted, in ApplyContext context)
    {
        _pending.Remove(pending.Id);
        _expiry.Remove(pending.Until, pending.Id);
        _pendingByAccount!.Remove((pending.From, pending.Id));
        _pendingByAccount.Remove((pending.To, pending.Id));
        return pending with { Status = status, PostedAmount = posted, Revision = context.Index, Until = context.Lease.AddMs(LedgerJournal.KeptMs) };
    }

    /// <summary>The accounts as they would be after some operations, on top of a table that does not change.</summary>
    private sealed class Draft(LedgerTable table)
    {
        // Looked up, never enumerated.
        private readonly Dictionary<string, LedgerAccount> _changed = new(StringComparer.Ordinal);

        public CommandResult? Add(TransferCommand command, in ApplyContext context) => table.Decide(command, out _, out var movement) switch
        {
            null => Add(command.Id, movement, context),
            LedgerResult.Transferred => new LedgerResult.AlreadyApplied(command.Id),
            var refusal => refusal,
        };

        public CommandResult? Add(Charge charge, in ApplyContext context) =>
            charge.Movement is { } movement && Add(id: "", movement, context) is null ? null : charge.Failure;

        private LedgerResult? Add(string id, in Movement movement, in ApplyContext context)
        {
            var (from, to) = (Get(movement.From), Get(movement.To));
            if (movement.Refusal(id, from, to) is { } refusal)
            {
                return refusal;
            }

            _changed[movement.From] = movement.Debit(from!, entry: null, context);
            _changed[movement.To] = movement.Credit(to!, entry: null, context);
            return null;
        }

        private LedgerAccount? Get(string name) => _changed.GetValueOrDefault(name) ?? table.Get(name);
    }
}
