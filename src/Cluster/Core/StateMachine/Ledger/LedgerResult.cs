namespace Quorate.Core.StateMachine.Ledger;

/// <summary>What prevents the deletion of an account, or its change from an issuer to an ordinary account.</summary>
public enum AccountUse : byte
{
    Balance = 1,
    PendingTransfers = 2,
    Meter = 3,
    Overdrawn = 4,
}

/// <summary>The result of a ledger command. A closed hierarchy; <see cref="LedgerFormat"/> encodes every case.</summary>
public abstract record LedgerResult : CommandResult
{
    public sealed record AccountWritten(LedgerAccount Account) : LedgerResult;

    public sealed record MeterWritten(LedgerMeter Meter) : LedgerResult;

    public sealed record Deleted(bool Existed) : LedgerResult;

    /// <param name="Replayed">The same command was applied earlier, so nothing changed.</param>
    /// <param name="Available">The amount that the debited account can still spend.</param>
    public sealed record Transferred(Transfer Transfer, bool Replayed, long Available) : LedgerResult;

    public sealed record Linked(IReadOnlyList<Transferred> Results) : LedgerResult;

    /// <param name="Id">The transfer that names the account; null for a meter.</param>
    public sealed record AccountNotFound(string? Id, string Account) : LedgerResult;

    public sealed record AccountInUse(string Account, AccountUse Use) : LedgerResult;

    public sealed record InsufficientFunds(string Id, string Account, long Amount, long Available) : LedgerResult;

    /// <summary>An amount of the account would not fit in 64 bits.</summary>
    public sealed record Overflow(string Id, string Account) : LedgerResult;

    /// <summary>The id belongs to a transfer with other contents.</summary>
    public sealed record IdReused(string Id) : LedgerResult;

    /// <summary>The command was applied earlier, so the operations that are tied to it must not be applied now.</summary>
    public sealed record AlreadyApplied(string Id) : LedgerResult;

    public sealed record TransferNotFound(string Id) : LedgerResult;

    public sealed record NotPending(string Id, TransferStatus Status) : LedgerResult;

    /// <param name="Reserved">The amount of the pending transfer.</param>
    public sealed record ExceedsReservation(string Id, long Reserved) : LedgerResult;

    /// <summary>A metered write was not applied, because its price could not be transferred.</summary>
    public sealed record ChargeFailed(string Prefix, string Account, long Bytes) : LedgerResult;
}
