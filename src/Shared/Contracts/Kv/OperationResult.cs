using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>What an operation came to, beyond what concerns keys. Members that say nothing about it are left out.</summary>
public abstract record OperationResult
{
    /// <summary>For enqueue: the enqueued messages, in request order.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<EnqueuedMessageView>? Messages { get; init; }

    /// <summary>For dequeue: the delivered messages, highest priority first; empty if none were available.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<DeliveredMessage>? Delivered { get; init; }

    /// <summary>For ack and nack: the number of messages acknowledged or returned to the queue.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Count { get; init; }

    /// <summary>For ack and nack in a batch: the receipts that were no longer valid.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Stale { get; init; }

    /// <summary>For release: the number of reentrant acquisitions that the owner has yet to release.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Remaining { get; init; }

    /// <summary>For renew and proclaim: when the lease expires unless it is renewed. For get: when the key expires.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>For resign: whether the candidate was the leader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Led { get; init; }

    /// <summary>For publish: the event's id; omitted if a routing rule dropped the event.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Id { get; init; }

    /// <summary>For publish: the number of copies forwarded by routing rules.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Forwarded { get; init; }

    /// <summary>For put and delete of a document: the revision of the change.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Rev { get; init; }

    /// <summary>For put and delete of a document: the sequence number in the change log.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Sequence { get; init; }

    /// <summary>For transfer, post and void: the transfer afterwards.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LedgerTransferView? Transfer { get; init; }

    /// <summary>For get: the session that the key is bound to.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SessionId { get; init; }
}

/// <param name="Op">One of <see cref="OperationNames"/>.</param>
/// <param name="Key">For put, delete and get: the key.</param>
/// <param name="Exists">
/// Whether the key or document existed before a put or delete, or at the time of a get. In a replayed response, false for a renew or proclaim whose lock or
/// leadership has since ended. Null for other operations.
/// </param>
/// <param name="Revision">
/// For put: the new revision. For get: the key's revision. For add and set: the counter's revision. Null if the key does not exist, and for other operations.
/// </param>
/// <param name="Value">For get: the value. For add and set: the counter's new value.</param>
public sealed record TransactionResult(string Op, string? Key = null, bool? Exists = null, long? Revision = null, JsonElement? Value = null) : OperationResult;

/// <summary>The result of one operation.</summary>
/// <param name="Ok">Whether the operation succeeded.</param>
/// <param name="Code">One of <see cref="ErrorCodes"/> if the operation failed.</param>
/// <param name="Revision">The revision of the key or counter after a change, or as read by a get.</param>
/// <param name="Created">For put: whether the key or document is new.</param>
/// <param name="Value">For get: the value. For add and set: the counter's new value.</param>
/// <param name="Current">
/// With <c>revision_mismatch</c>, <c>out_of_bounds</c> and <c>rev_conflict</c>: the object's current state; null if it does not exist.
/// </param>
/// <param name="Detail">For a failed operation on anything other than a key: the cause and how to fix it.</param>
public sealed record BatchResult(
    bool Ok,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Code = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Revision = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] bool? Created = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] JsonElement? Value = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] BatchCurrent? Current = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Detail = null) : OperationResult
{
    /// <summary>With <c>stale_token</c>: the newest fencing token of the lock or the election; null when there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? NewestToken { get; init; }

    /// <summary>With <c>queue_full</c>: the queue's current size and limits.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public QueueLimits? Limits { get; init; }

    /// <summary>With <c>conflict_open</c>: the id of the unresolved conflict.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Conflict { get; init; }

    /// <summary>With <c>quota_exceeded</c>: the quota of the replicated state in bytes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? QuotaBytes { get; init; }

    /// <summary>With an error of a ledger transfer: its id.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TransferId { get; init; }

    /// <summary>With an error that concerns a ledger account: its name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Account { get; init; }

    /// <summary>With <c>insufficient_funds</c> for a transfer: the amount that the account can spend.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Available { get; init; }
}

/// <param name="Revision">The revision of a key or counter; null for a document.</param>
/// <param name="Rev">The revision of a document; null otherwise.</param>
/// <param name="ModifiedAt">When the document was last written.</param>
public sealed record BatchCurrent(
    JsonElement Value,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Revision = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Rev = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? ModifiedAt = null)
{
    /// <summary>When the key expires, if it has a TTL.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The session that the key is bound to, if any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SessionId { get; init; }
}
