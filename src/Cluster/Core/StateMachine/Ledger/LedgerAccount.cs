namespace Quorate.Core.StateMachine.Ledger;

/// <summary>An account. Immutable: a change creates a new record.</summary>
/// <param name="IsIssuer">Whether the balance may be negative. Credits enter the ledger as the debt of an issuer.</param>
/// <param name="LowBalance">The account is low while less than this is available. Null: see <see cref="LowThreshold"/>.</param>
/// <param name="Balance">Posted credits minus posted debits.</param>
/// <param name="PeakBalance">The highest balance so far.</param>
/// <param name="Revision">Log index of the last change.</param>
/// <param name="LastEntry">The sequence number of the account's newest journal entry; 0: none.</param>
public sealed record LedgerAccount(
    string Name,
    bool IsIssuer,
    long? LowBalance,
    long Balance,
    long PendingDebits,
    long PendingCredits,
    long PeakBalance,
    long Revision,
    HlcTimestamp ModifiedAt,
    long LastEntry,
    SpendHistory Spend)
{
    /// <summary>A flat share for the spend history, so that a debit never needs quota.</summary>
    private const int SpendBytes = 768;

    /// <summary>The balance minus what pending transfers have reserved.</summary>
    public long Available => Balance - PendingDebits;

    /// <summary>By default, an account is low at 10% of its peak balance.</summary>
    public long LowThreshold => IsIssuer ? 0 : LowBalance ?? (PeakBalance > 0 ? (PeakBalance / 10) + 1 : 0);

    public bool IsLow => !IsIssuer && Available < LowThreshold;

    internal static long SizeOf(string name) => StateSize.Of(name) + SpendBytes;
}

public enum TransferStatus : byte
{
    Pending = 1,
    Posted = 2,
    Voided = 3,
    Expired = 4,
}

/// <param name="Amount">The amount that was requested.</param>
/// <param name="TtlMs">Null unless the transfer was created as pending.</param>
/// <param name="PostedAmount">The amount that was moved; 0 unless the transfer is posted.</param>
/// <param name="Revision">Log index of the last change.</param>
/// <param name="Until">When a pending transfer expires, or when a finished one is evicted.</param>
public sealed record Transfer(
    string Id,
    string From,
    string To,
    long Amount,
    long? TtlMs,
    string? Memo,
    TransferStatus Status,
    long PostedAmount,
    long Revision,
    HlcTimestamp CreatedAt,
    LeaseTime Until)
{
    /// <summary>The size while the transfer is pending. Its journal entry is smaller, so finishing it never needs quota.</summary>
    internal long Size => SizeOf(Id, From, To, Memo);

    /// <summary>A character takes at most 3 bytes of UTF-8.</summary>
    internal static long SizeOf(string id, string from, string to, string? memo) =>
        StateSize.Item + (3L * (id.Length + from.Length + to.Length + (memo?.Length ?? 0)));
}

/// <summary>A change of two accounts by the same amounts. Every balance changes through one, which keeps the sum of all balances at zero.</summary>
/// <param name="Posted">The amount that moves.</param>
/// <param name="Reserved">The change of the pending amount; negative when a reservation ends.</param>
internal readonly record struct Movement(string From, string To, long Posted, long Reserved)
{
    /// <summary>Checks the funds and the 64-bit range. Reservations count as if they were posted, so that posting cannot fail.</summary>
    public LedgerResult? Refusal(string id, LedgerAccount? from, LedgerAccount? to)
    {
        var amount = Posted + Reserved;
        return from is null ? new LedgerResult.AccountNotFound(id, From)
            : to is null ? new LedgerResult.AccountNotFound(id, To)
            : amount <= 0 ? null
            : !from.IsIssuer && from.Available < amount ? new LedgerResult.InsufficientFunds(id, From, amount, from.Available)
            : from.Available < long.MinValue + amount || from.PendingDebits > long.MaxValue - Math.Max(Reserved, 0) ? new LedgerResult.Overflow(id, From)
            : to.Balance + to.PendingCredits > long.MaxValue - amount || to.PendingCredits > long.MaxValue - Math.Max(Reserved, 0)
                ? new LedgerResult.Overflow(id, To)
            : null;
    }

    /// <param name="entry">The journal entry that records the movement; null if there is none.</param>
    public LedgerAccount Debit(LedgerAccount account, long? entry, in ApplyContext context) => account with
    {
        Balance = account.Balance - Posted,
        PendingDebits = account.PendingDebits + Reserved,
        Revision = context.Index,
        ModifiedAt = context.Time,
        LastEntry = entry ?? account.LastEntry,
        Spend = account.Spend.Add(Posted, context.Time.UnixMs),
    };

    public LedgerAccount Credit(LedgerAccount account, long? entry, in ApplyContext context) => account with
    {
        Balance = account.Balance + Posted,
        PendingCredits = account.PendingCredits + Reserved,
        PeakBalance = Math.Max(account.PeakBalance, account.Balance + Posted),
        Revision = context.Index,
        ModifiedAt = context.Time,
        LastEntry = entry ?? account.LastEntry,
    };
}
