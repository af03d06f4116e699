using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Ledger = Api + "/ledger";
    public const string LedgerAccounts = Ledger + "/accounts";
    public const string LedgerTransfers = Ledger + "/transfers";
    public const string LinkedTransfers = Ledger + "/linked-transfers";
    public const string LedgerMeters = Ledger + "/meters";

    public static string LedgerAccount(string name) => $"{LedgerAccounts}/{Segment(name)}";

    public static string LedgerTransfer(string id) => $"{LedgerTransfers}/{Segment(id)}";

    public static string LedgerMeter(string prefix) => $"{LedgerMeters}/{Segment(prefix)}";
}

public static partial class AccessAreas
{
    /// <summary>Ledger accounts by name. Writing an account means debiting it.</summary>
    public const string Ledger = "ledger";
}

/// <summary>The state of the ledger as a whole.</summary>
/// <param name="LowAccounts">The number of accounts that are running out, among those that the caller may read.</param>
/// <param name="RememberedTransfers">The number of finished transfers that are remembered with their contents.</param>
/// <param name="RememberedSince">When the oldest of them finished; null if there is none.</param>
/// <param name="RetentionMs">Milliseconds for which the id of a finished transfer is remembered.</param>
/// <param name="Capacity">The maximum number of finished transfers that are remembered with their contents.</param>
/// <param name="Shortened">
/// Whether transfers are currently evicted before <c>retentionMs</c> has passed. Their ids are not.
/// </param>
public sealed record LedgerSummary(int LowAccounts, int RememberedTransfers, DateTimeOffset? RememberedSince, long RetentionMs, int Capacity, bool Shortened)
{
    /// <summary>
    /// The number of evicted transfers whose ids are still remembered. Each counts 32 bytes in the state.
    /// </summary>
    public long EvictedIds { get; init; }
}

/// <summary>A ledger account. All amounts are 64-bit integers.</summary>
/// <param name="Issuer">Whether the balance may be negative.</param>
/// <param name="Balance">Posted credits minus posted debits.</param>
/// <param name="Available">The amount that can be spent: <c>balance</c> minus <c>pendingDebits</c>.</param>
/// <param name="PendingDebits">The amount that pending transfers from this account have reserved.</param>
/// <param name="PendingCredits">The amount of the pending transfers to this account.</param>
/// <param name="LowBalance">The configured alert threshold; null if the default applies.</param>
/// <param name="LowThreshold">The alert threshold in effect; 0 if there is none.</param>
/// <param name="Low">Whether <c>available</c> is below <c>lowThreshold</c>. Always false for an issuer.</param>
/// <param name="SpentLastDay">The posted debits of the current hour and the 23 hours before it.</param>
/// <param name="Revision">Log index of the last change.</param>
public sealed record LedgerAccountView(
    string Name,
    bool Issuer,
    long Balance,
    long Available,
    long PendingDebits,
    long PendingCredits,
    long? LowBalance,
    long LowThreshold,
    bool Low,
    long SpentLastDay,
    long Revision,
    DateTimeOffset ModifiedAt) : RegionalItem
{
    /// <summary>In Byzantine mode, the member that may debit the account. Absent for an issuer, which needs a vote, and in other modes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Owner { get; init; }
}

/// <param name="Issuer">Lets the balance go negative, which is how credits are created. Setting or clearing it needs <c>manage</c>. Default false.</param>
/// <param name="LowBalance">
/// Raises an alert while less than this amount is available; 0 disables the alert. Default: the alert is raised at 10% of the account's highest balance.
/// </param>
/// <example>{ "lowBalance": 100 }</example>
public sealed record PutLedgerAccountRequest(bool? Issuer = null, long? LowBalance = null) : IDefinitionSettings;

/// <summary>A change of an account's balance, or a pending transfer that ended without one.</summary>
/// <param name="Kind">One of <c>transfer</c>, <c>metering</c>. A metering line is the net sum of the charges between two transfers.</param>
/// <param name="At">When the transfer was posted, voided or expired; null for metering.</param>
/// <param name="Change">The change of the balance; negative for a debit.</param>
/// <param name="Balance">The balance after the change.</param>
/// <param name="Transfer">Null for metering.</param>
public sealed record LedgerStatementLine(string Kind, DateTimeOffset? At, long Change, long Balance, LedgerTransferView? Transfer);

public static class SpendIntervals
{
    /// <summary>The last 60 minutes.</summary>
    public const string Minute = "minute";

    /// <summary>The last 48 hours.</summary>
    public const string Hour = "hour";

    /// <summary>The last 30 days, in UTC.</summary>
    public const string Day = "day";
}

/// <summary>The posted debits of an account over time, metering charges included.</summary>
/// <param name="Interval">One of <see cref="SpendIntervals"/>: the length of a time bucket.</param>
/// <param name="Buckets">Oldest first, without gaps. The last bucket is the current one.</param>
public sealed record LedgerSpendView(string Account, string Interval, IReadOnlyList<LedgerSpendBucket> Buckets);

/// <param name="At">The start of the time bucket.</param>
public sealed record LedgerSpendBucket(DateTimeOffset At, long Amount);

/// <summary>Charges the bytes that are written under a prefix to an account.</summary>
/// <param name="Account">The account that pays.</param>
/// <param name="To">The account that receives the charges.</param>
/// <param name="Areas">The areas in which the prefix is metered.</param>
/// <param name="Bytes">The bytes charged since the meter was created.</param>
/// <param name="Charged">The amount charged since the meter was created.</param>
public sealed record LedgerMeterView(
    string Prefix, string Account, string To, long PricePerByte, IReadOnlyList<string> Areas, long Bytes, long Charged) : RegionalItem
{
    /// <summary>The value for <c>If-Match</c> in a change or a deletion. It does not cover the totals.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <param name="Account">The account that pays.</param>
/// <param name="To">The account that receives the charges. Required, except with proof of stake: by default, the members share them by weight.</param>
/// <param name="PricePerByte">The amount charged for each byte: at least 1. Default 1.</param>
/// <param name="Areas">Any of <c>keys</c>, <c>queues</c>, <c>documents</c> and <c>events</c>. Default: all four.</param>
/// <example>{ "account": "tenants/acme", "to": "revenue", "pricePerByte": 1 }</example>
public sealed record PutLedgerMeterRequest(
    [property: Name] string Account, [property: Name] string? To = null, long? PricePerByte = null,
    IReadOnlyList<string>? Areas = null)
    : IDefinitionSettings;
