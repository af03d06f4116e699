namespace Quorate.Core.StateMachine.Ledger;

/// <summary>The accounts and transfers that a Byzantine cluster manages itself. <see cref="Footprint.Unreserved"/> keeps commands away from them.</summary>
public sealed partial class LedgerTable
{
    /// <summary>Begins the names of system accounts, and the ids of system transfers.</summary>
    public const string SystemPrefix = "_system.";

    /// <summary>Creates an account that is never low, unless it exists.</summary>
    internal void Open(string name, bool isIssuer, in ApplyContext context)
    {
        if (Get(name) is null)
        {
            Apply(new LedgerAccountPut(name, isIssuer, LowBalance: 0), context);
        }
    }

    /// <summary>Moves an amount between two different accounts, regardless of owners and the quota.</summary>
    /// <param name="amount">0 moves nothing.</param>
    /// <param name="memo">Null: as for a metering charge, the journal gets no entry.</param>
    /// <returns>Why nothing was moved; null on success.</returns>
    internal LedgerResult? Post(string from, string to, long amount, string? memo, in ApplyContext context)
    {
        var (id, movement) = ($"{SystemPrefix}{Journal.LastSequence + 1}", new Movement(from, to, amount, Reserved: 0));
        var (debited, credited) = (Get(from), Get(to));
        var refusal = movement.Refusal(id, debited, credited);
        if (refusal is null && amount > 0)
        {
            var until = context.Lease.AddMs(LedgerJournal.KeptMs);
            var transfer = new Transfer(id, from, to, amount, TtlMs: null, memo, TransferStatus.Posted, amount, context.Index, context.Time, until);
            Move(movement, debited!, credited!, memo is null ? null : transfer, context);
        }

        return refusal;
    }
}
