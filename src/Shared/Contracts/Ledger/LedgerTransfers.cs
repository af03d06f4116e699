using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static class TransferStatuses
{
    /// <summary>The amount is reserved.</summary>
    public const string Pending = "pending";

    /// <summary>The amount, or a part of it, has moved.</summary>
    public const string Posted = "posted";

    public const string Voided = "voided";
    public const string Expired = "expired";
}

/// <param name="Id">
/// Chosen by the caller and unique in the ledger: 1 to 512 bytes of UTF-8. Repeating a transfer with the same id and contents has no further effect. An id is
/// remembered while its transfer is pending and for 7 days afterwards; for less if 1,000,000 newer transfers finish or the state nears its quota.
/// </param>
/// <param name="From">The account to debit.</param>
/// <param name="To">The account to credit.</param>
/// <param name="Amount">A positive 64-bit integer.</param>
/// <param name="Pending">Reserves the amount until the transfer is posted, is voided or expires. Default false.</param>
/// <param name="TtlMs">For a pending transfer: milliseconds until it expires, 100 to 2,592,000,000. Default 3,600,000.</param>
/// <param name="Memo">A note for the statements of both accounts: at most 256 bytes of UTF-8.</param>
/// <example>{ "id": "top-up-1042", "from": "bank", "to": "tenants/acme", "amount": 1000 }</example>
public sealed record LedgerTransferRequest(
    [property: Name] string Id,
    [property: Name] string From,
    [property: Name] string To,
    long Amount,
    bool? Pending = null,
    long? TtlMs = null,
    string? Memo = null);

/// <param name="Amount">The requested amount.</param>
/// <param name="Status">One of <see cref="TransferStatuses"/>.</param>
/// <param name="PostedAmount">The amount that has moved: 0 unless the transfer is posted, and less than <c>amount</c> after a partial post.</param>
/// <param name="Revision">Log index of the last change.</param>
/// <param name="ExpiresAt">When a pending transfer expires; otherwise null.</param>
public sealed record LedgerTransferView(
    string Id,
    string From,
    string To,
    long Amount,
    string Status,
    long PostedAmount,
    string? Memo,
    long Revision,
    DateTimeOffset CreatedAt,
    DateTimeOffset? ExpiresAt)
{
    /// <summary>In the response to a write: true if an earlier request had already applied it, so that this one changed nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Replayed { get; init; }

    /// <summary>In the response to a write: the amount that the debited account can still spend.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Available { get; init; }
}

/// <param name="Amount">The part of the reserved amount to move, at least 1. The rest is released. Default: the whole amount.</param>
/// <example>{ "amount": 7 }</example>
public sealed record PostTransferRequest(long? Amount = null);

/// <param name="Transfers">1 to 1,000 transfers with different ids. They are applied in order, so one can spend what an earlier one credited.</param>
/// <example>
/// { "transfers": [
///   { "id": "order-7", "from": "bank", "to": "tenants/acme", "amount": 100 },
///   { "id": "order-7-fee", "from": "tenants/acme", "to": "revenue", "amount": 3 }
/// ] }
/// </example>
public sealed record LinkedTransfersRequest(IReadOnlyList<LedgerTransferRequest> Transfers);

/// <param name="Transfers">The transfers, in request order.</param>
public sealed record LinkedTransfersResponse(IReadOnlyList<LedgerTransferView> Transfers);
