using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine.Ledger;

/// <summary>Creates an account, or replaces its settings. The balance does not change.</summary>
/// <param name="IsIssuer">Null: an existing account keeps its kind, and a new one is not an issuer.</param>
/// <param name="LowBalance">See <see cref="LedgerAccount.LowBalance"/>.</param>
public sealed record LedgerAccountPut(string Name, bool? IsIssuer, long? LowBalance) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Ledger.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Ledger.Get(Name) is null ? LedgerAccount.SizeOf(Name) : 0;

    internal override void Declare(Footprint footprint)
    {
        footprint.Manages(Name);

        // Any member may repeat the request for an issuer. For other accounts, success must mean that the caller's member owns the account.
        var known = footprint.State.Ledger.Get(Name);
        if (known is not { IsIssuer: true } || IsIssuer == false || LowBalance != known.LowBalance)
        {
            footprint.Writes(footprint.State.Ledger, Name).Owns().Governs("issuers", when: IsIssuer == true || known?.IsIssuer == true);
        }
    }
}

/// <summary>Deletes an account that has no balance, no pending transfer and no meter.</summary>
public sealed record LedgerAccountDelete(string Name) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        state.ClusterLinks.MayRefund(Name) ? new LedgerResult.AccountInUse(Name, AccountUse.PendingTransfers) : state.Ledger.Apply(this);

    internal override void Declare(Footprint footprint) =>
        footprint.Manages(Name).Writes(footprint.State.Ledger, Name).Owns().Governs("issuers", when: footprint.State.Ledger.Get(Name)?.IsIssuer == true);
}

/// <summary>A command about one transfer.</summary>
/// <param name="From">The debited account. The gateway authorizes the caller for it, so a command never acts on a transfer from another account.</param>
/// <remarks>Operations of one transaction can share accounts, so <see cref="LedgerTable.Refusal"/> checks them together.</remarks>
public abstract record TransferCommand(string Id, string From) : Command
{
    internal override IEnumerable<Claim> Claims => [new("transfer", Id)];

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Ledger.Apply(this, context);

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) =>
        answer is LedgerResult.Transferred { Transfer.Status: TransferStatus.Pending } first
        && state.Ledger.GetTransfer(Id) is { } current && current.CreatedAt == first.Transfer.CreatedAt
            ? first with { Transfer = current }
            : answer;

    internal override void Declare(Footprint footprint)
    {
        // A repeated request moves nothing, so it needs neither the account nor a second vote. The ledger decides it before anything can be evicted.
        var ledger = footprint.State.Ledger;
        if (ledger.GetTransfer(Id) is not { } known || (this is not LedgerTransfer && known.Status == TransferStatus.Pending))
        {
            footprint.Unreserved(From, "from").Writes(ledger, From).Owns().Debits(From).On(ledger, Id).Changes(ItemKind.Part);
        }
    }
}

/// <summary>Moves or reserves an amount, once for each id.</summary>
/// <param name="TtlMs">Makes the transfer pending for this long. Null: it is posted immediately.</param>
public sealed record LedgerTransfer(string Id, string From, string To, long Amount, long? TtlMs, string? Memo) : TransferCommand(Id, From)
{
    private const int MaxMemoLength = 256;

    internal override long? MaxGrowth => Transfer.SizeOf(Id, From, To, Memo);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Ledger.GetTransfer(Id) is null ? MaxGrowth!.Value : 0;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) =>
        Refusal(state, context) ?? Carry(state, context);

    internal override CommandResult? Refusal(ClusterState state, in ApplyContext context) =>
        state.Ledger.RefuseNewId(this, state, context.Over);

    /// <summary>
    /// Skips <see cref="Refusal"/>: an earlier transfer of the transaction may have taken the last room.
    /// </summary>
    internal override CommandResult Carry(ClusterState state, in ApplyContext context) =>
        state.Ledger.Apply(this, context);

    internal override void Declare(Footprint footprint)
    {
        footprint.Name(To, "to").Require(To != From, "to").Require(Amount > 0, "amount").Range(TtlMs, 1, 30 * Footprint.DayMs, "ttlMs")
            .Text(Memo, MaxMemoLength, "memo").Unreserved(Id, "id").Credits(To, "to");

        // A transfer with a known id moves nothing.
        if (footprint.State.Ledger is var ledger && ledger.GetTransfer(Id) is null)
        {
            base.Declare(footprint);

            // A policy keeps other members from taking an id first. A procedure needs no grant for the id.
            footprint.Writes(ledger, Id, needsGrant: false);
        }
    }
}

/// <summary>Completes a pending transfer. It needs no funds and no quota, because both were reserved.</summary>
/// <param name="Amount">The part to move; the rest is released. Null: the whole amount.</param>
public sealed record LedgerPost(string Id, string From, long? Amount) : TransferCommand(Id, From);

/// <summary>Cancels a pending transfer.</summary>
public sealed record LedgerVoid(string Id, string From) : TransferCommand(Id, From);

/// <summary>Applies transfers in order, either all or none.</summary>
public sealed record LedgerLink(IReadOnlyList<LedgerTransfer> Transfers) : Command
{
    public const int MaxTransfers = 1000;

    internal override bool HasLongAnswer => true;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        foreach (var transfer in Transfers)
        {
            if (transfer.Refusal(state, context) is { } full)
            {
                return full;
            }
        }

        return state.Ledger.Apply(this, context);
    }

    internal override long Growth(ClusterState state, in ApplyContext context)
    {
        var growth = 0L;
        foreach (var transfer in Transfers)
        {
            growth += transfer.Growth(state, context);
        }

        return growth;
    }

    internal override CommandResult AsOfNow(CommandResult answer, ClusterState state) => answer is LedgerResult.Linked linked
        ? new LedgerResult.Linked([.. Transfers.Zip(linked.Results, (transfer, result) => (LedgerResult.Transferred)transfer.AsOfNow(result, state))])
        : answer;

    internal override void Declare(Footprint footprint) => footprint.Each(Transfers, 1, MaxTransfers, "transfers", transfer => footprint.Includes(transfer));
}

/// <summary>Creates a meter, or replaces its settings. Its totals are kept.</summary>
public sealed record LedgerMeterPut(string Prefix, string Account, string To, long PricePerByte, MeteredAreas Areas) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Ledger.Apply(this);

    internal override long Growth(ClusterState state, in ApplyContext context) => state.Ledger.GetMeter(Prefix) is null ? StateSize.Of(Prefix) : 0;

    internal override void Declare(Footprint footprint)
    {
        var known = footprint.State.Ledger.GetMeter(Prefix);
        footprint.Governs("meters", when: known is null || (known.Account, known.To, known.PricePerByte, known.Areas) != (Account, To, PricePerByte, Areas))
            .Text(Prefix, Footprint.MaxNameBytes, "prefix").Name(Account, "account").Name(To, "to").Unreserved(Account, "account").Credits(To, "to");
    }
}

public sealed record LedgerMeterDelete(string Prefix) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Ledger.Apply(this);

    internal override void Declare(Footprint footprint) => footprint.Governs("meters", when: footprint.State.Ledger.GetMeter(Prefix) is not null);
}

public enum LedgerField : byte
{
    Balance = 1,
    Available = 2,
}

/// <summary>Compares an amount of an account with <paramref name="Operand"/>. False if the account does not exist.</summary>
public sealed record LedgerCondition(string Account, LedgerField Field, Relation Relation, long Operand) : Condition
{
    internal override bool Holds(ClusterState state) =>
        state.Ledger.Get(Account) is { } account && Relation.Holds(Field == LedgerField.Balance ? account.Balance : account.Available, Operand);
}
