using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>What operations of transactions and batches are called.</summary>
public static class OperationNames
{
    public const string Put = "put";
    public const string Delete = "delete";
    public const string Get = "get";
    public const string Add = "add";
    public const string Set = "set";
    public const string Enqueue = "enqueue";
    public const string Dequeue = "dequeue";
    public const string Ack = "ack";
    public const string Nack = "nack";
    public const string Renew = "renew";
    public const string Release = "release";
    public const string Proclaim = "proclaim";
    public const string Resign = "resign";
    public const string Publish = "publish";
    public const string Transfer = "transfer";
    public const string Post = "post";
    public const string Void = "void";

    public static readonly IReadOnlyList<string> All =
        [Put, Delete, Get, Add, Set, Enqueue, Dequeue, Ack, Nack, Renew, Release, Proclaim, Resign, Publish, Transfer, Post, Void];
}

/// <summary>One operation of a transaction or batch. It has the same effect and limits as the equivalent standalone request.</summary>
[JsonDerivedType(typeof(Put))]
[JsonDerivedType(typeof(Delete))]
[JsonDerivedType(typeof(Get))]
[JsonDerivedType(typeof(PutDocument))]
[JsonDerivedType(typeof(DeleteDocument))]
[JsonDerivedType(typeof(PutCached))]
[JsonDerivedType(typeof(DeleteCached))]
[JsonDerivedType(typeof(Add))]
[JsonDerivedType(typeof(Set))]
[JsonDerivedType(typeof(Enqueue))]
[JsonDerivedType(typeof(Dequeue))]
[JsonDerivedType(typeof(Ack))]
[JsonDerivedType(typeof(Nack))]
[JsonDerivedType(typeof(Renew))]
[JsonDerivedType(typeof(Release))]
[JsonDerivedType(typeof(Proclaim))]
[JsonDerivedType(typeof(Resign))]
[JsonDerivedType(typeof(Publish))]
[JsonDerivedType(typeof(Transfer))]
[JsonDerivedType(typeof(Post))]
[JsonDerivedType(typeof(Void))]
public abstract record Operation
{
    private Operation(string op) => Op = op;

    /// <summary>One of <see cref="OperationNames"/>.</summary>
    [JsonPropertyOrder(-1)]
    public string Op { get; }

    /// <param name="Value">Any JSON value.</param>
    /// <param name="TtlMs">Milliseconds until the key expires, 1 to 31,536,000,000; null: never.</param>
    /// <param name="IfRevision">The revision that the key must have; 0: it must not exist. Batches only; transactions use <c>compare</c>.</param>
    /// <param name="SessionId">Binds the key to a session, so that it is deleted when the session ends. Null: no session.</param>
    public sealed record Put([property: Name] string Key, JsonElement Value, long? TtlMs = null, long? IfRevision = null, string? SessionId = null)
        : Operation(OperationNames.Put)
    {
        /// <summary>
        /// The revision of an object that is sent back. It is a condition: if the object has changed, a batch skips the
        /// operation, and a transaction fails.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? Revision { get; init; }

        /// <summary>When the key expires, as a read returned it. At most 365 days from now. <c>ttlMs</c> overrides it.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public DateTimeOffset? ExpiresAt { get; init; }

        /// <summary>The remaining lifetime in milliseconds, as a read returned it. <c>ttlMs</c> and <c>expiresAt</c> override it.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? ExpiresInMs { get; init; }
    }

    /// <param name="IfRevision">The revision that the key must have. Batches only.</param>
    public sealed record Delete([property: Name] string Key, long? IfRevision = null) : Operation(OperationNames.Delete)
    {
        /// <inheritdoc cref="Put.Revision"/>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? Revision { get; init; }
    }

    public sealed record Get([property: Name] string Key) : Operation(OperationNames.Get);

    /// <param name="Collection">The document's collection. <c>key</c> is then the document's key.</param>
    /// <param name="Value">Any JSON value.</param>
    /// <param name="Rev">The revision that the document must have; empty: it must not exist; null: any.</param>
    public sealed record PutDocument([property: Name] string Collection, [property: Name] string Key, JsonElement Value, string? Rev = null) : Operation(OperationNames.Put);

    /// <param name="Collection">The document's collection. <c>key</c> is then the document's key.</param>
    /// <param name="Rev">The revision that the document must have; null: any.</param>
    public sealed record DeleteDocument([property: Name] string Collection, [property: Name] string Key, string? Rev = null) : Operation(OperationNames.Delete);

    /// <param name="Cache">A cache key, used instead of <c>key</c>.</param>
    /// <param name="Value">Any JSON value.</param>
    /// <param name="TtlMs">Milliseconds until the key expires, 1 to 31,536,000,000; null: never.</param>
    public sealed record PutCached([property: Name] string Cache, JsonElement Value, long? TtlMs = null) : Operation(OperationNames.Put)
    {
        /// <inheritdoc cref="Put.Revision"/>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? Revision { get; init; }

        /// <summary>When the key expires, as a read returned it. At most 365 days from now. <c>ttlMs</c> overrides it.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public DateTimeOffset? ExpiresAt { get; init; }

        /// <summary>The remaining lifetime in milliseconds, as a read returned it. <c>ttlMs</c> and <c>expiresAt</c> override it.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? ExpiresInMs { get; init; }
    }

    /// <param name="Cache">A cache key, used instead of <c>key</c>.</param>
    public sealed record DeleteCached([property: Name] string Cache) : Operation(OperationNames.Delete)
    {
        /// <inheritdoc cref="Put.Revision"/>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? Revision { get; init; }
    }

    /// <param name="Counter">The counter's name. A counter that does not exist has value 0.</param>
    /// <param name="Delta">The amount to add. May be negative; 0 only reads the counter.</param>
    /// <param name="Min">The minimum allowed result.</param>
    /// <param name="Max">The maximum allowed result.</param>
    /// <param name="IfValue">The value that the counter must currently have. Null: no condition.</param>
    /// <param name="IfRevision">The revision that the counter must have; 0: it must not exist. Batches only; transactions use <c>compare</c>.</param>
    public sealed record Add([property: Name] string Counter, long Delta, long? Min = null, long? Max = null, long? IfValue = null, long? IfRevision = null) : Operation(OperationNames.Add)
    {
        /// <inheritdoc cref="Put.Revision"/>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? Revision { get; init; }
    }

    /// <param name="Counter">The counter's name.</param>
    /// <param name="Value">The new value, a 64-bit integer.</param>
    /// <param name="IfValue">The value that the counter must currently have. Null: no condition.</param>
    /// <param name="IfRevision">The revision that the counter must have; 0: it must not exist. Batches only; transactions use <c>compare</c>.</param>
    public sealed record Set([property: Name] string Counter, long Value, long? IfValue = null, long? IfRevision = null)
        : Operation(OperationNames.Set)
    {
        /// <inheritdoc cref="Put.Revision"/>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? Revision { get; init; }
    }

    /// <param name="Messages">1 to 1,000 messages, enqueued atomically.</param>
    public sealed record Enqueue([property: Name] string Queue, IReadOnlyList<NewQueueMessage> Messages) : Operation(OperationNames.Enqueue);

    /// <summary>Receives messages without waiting. Allowed only in a batch.</summary>
    /// <param name="Max">The maximum number of messages: 1 (default) to 1,000.</param>
    /// <param name="VisibilityMs">The visibility timeout in milliseconds: 1 to 86,400,000. Null: the queue's setting.</param>
    /// <param name="Consumer">The name shown in the queue's list of consumers. Default <c>anonymous</c>.</param>
    public sealed record Dequeue([property: Name] string Queue, int? Max = null, long? VisibilityMs = null, string? Consumer = null) : Operation(OperationNames.Dequeue);

    /// <param name="Receipts">1 to 1,000 receipts returned by dequeue. In a transaction, all must be valid.</param>
    public sealed record Ack([property: Name] string Queue, IReadOnlyList<string> Receipts) : Operation(OperationNames.Ack);

    /// <param name="Receipts">1 to 1,000 receipts returned by dequeue. In a transaction, all must be valid.</param>
    /// <param name="DelayMs">Milliseconds until redelivery: 0 (default) to 2,592,000,000.</param>
    public sealed record Nack([property: Name] string Queue, IReadOnlyList<string> Receipts, long? DelayMs = null) : Operation(OperationNames.Nack);

    /// <param name="Owner">The owner that holds the lock.</param>
    /// <param name="FencingToken">The fencing token returned when the lock was acquired.</param>
    /// <param name="TtlMs">The new time to live in milliseconds, counted from now. Null: the previous duration.</param>
    public sealed record Renew([property: Name] string Lock, string Owner, long FencingToken, long? TtlMs = null) : Operation(OperationNames.Renew);

    /// <param name="Owner">The owner that holds the lock.</param>
    /// <param name="FencingToken">The fencing token returned when the lock was acquired.</param>
    public sealed record Release([property: Name] string Lock, string Owner, long FencingToken) : Operation(OperationNames.Release);

    /// <param name="Candidate">The leader's candidate name.</param>
    /// <param name="FencingToken">The term's fencing token, as returned by campaign.</param>
    /// <param name="Value">The value to publish: any JSON. If omitted, the leader has no value.</param>
    public sealed record Proclaim(
        [property: Name] string Election,
        string Candidate,
        long FencingToken,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Value = default) : Operation(OperationNames.Proclaim);

    /// <param name="Candidate">The name of the leader or of a waiting candidate.</param>
    /// <param name="FencingToken">
    /// Resigns only from the term with this token. Null: resigns unconditionally, whether the candidate is the leader or waiting.
    /// </param>
    public sealed record Resign([property: Name] string Election, string Candidate, long? FencingToken = null) : Operation(OperationNames.Resign);

    /// <summary>Publishes a cluster-scoped event.</summary>
    /// <param name="Payload">Any JSON value.</param>
    public sealed record Publish([property: Name] string Topic, JsonElement Payload) : Operation(OperationNames.Publish);

    /// <summary>Moves or reserves an amount in the ledger. If the id was used before, a transaction fails and a batch reports the earlier transfer.</summary>
    /// <param name="Id">The transfer's id, unique in the ledger.</param>
    /// <param name="From">The ledger account that is debited.</param>
    /// <param name="To">The ledger account that is credited.</param>
    /// <param name="Amount">A positive 64-bit integer.</param>
    /// <param name="Pending">Reserves the amount until the transfer is posted, is voided or expires. Default false.</param>
    /// <param name="TtlMs">For a pending transfer: milliseconds until it expires, 100 to 2,592,000,000. Default 3,600,000.</param>
    /// <param name="Memo">A note for the statements of both accounts: at most 256 bytes of UTF-8.</param>
    public sealed record Transfer(
        [property: Name] string Id,
        [property: Name] string From,
        [property: Name] string To,
        long Amount,
        bool? Pending = null,
        long? TtlMs = null,
        string? Memo = null) : Operation(OperationNames.Transfer);

    /// <summary>Posts a pending transfer.</summary>
    /// <param name="Id">The transfer's id, unique in the ledger.</param>
    /// <param name="From">The ledger account that is debited.</param>
    /// <param name="Amount">The part of the reserved amount to move. Default: the whole amount.</param>
    public sealed record Post([property: Name] string Id, [property: Name] string From, long? Amount = null) : Operation(OperationNames.Post);

    /// <summary>Voids a pending transfer.</summary>
    /// <param name="Id">The transfer's id, unique in the ledger.</param>
    /// <param name="From">The ledger account that is debited.</param>
    public sealed record Void([property: Name] string Id, [property: Name] string From) : Operation(OperationNames.Void);
}

/// <summary>A transaction condition. Name one key, lock, queue, election, counter, document or ledger account, and the property to compare.</summary>
/// <param name="Key">
/// The key to test, with one of <c>revision</c>, <c>createRevision</c>, <c>version</c>, <c>exists</c> or <c>value</c>. With <c>collection</c>, the key of a
/// document.
/// </param>
/// <param name="Lock">The lock to test, with <c>fencingToken</c>, with <c>held</c>, or with <c>owner</c> alone.</param>
/// <param name="Queue">The queue to test, with one of <c>length</c>, <c>ready</c>, <c>delayed</c>, <c>inFlight</c>, <c>dead</c> or <c>exists</c>.</param>
/// <param name="Ready">Compared with the queue's number of ready messages.</param>
/// <param name="Delayed">Compared with the queue's number of delayed messages.</param>
/// <param name="InFlight">Compared with the queue's number of in-flight messages.</param>
/// <param name="Dead">Compared with the queue's number of dead letters.</param>
/// <param name="Election">The election to test, with <c>leader</c>, <c>fencingToken</c> or both, or with <c>held</c>.</param>
/// <param name="Counter">The counter to test, with one of <c>value</c>, <c>revision</c> or <c>exists</c>.</param>
/// <param name="Collection">The collection of the document to test, with <c>key</c> and either <c>rev</c> or <c>exists</c>.</param>
/// <param name="Op">
/// One of <c>=</c>, <c>!=</c>, <c>&lt;</c>, <c>&gt;</c>: the comparison operator. JSON values and document revisions support only the first two. Default
/// <c>=</c>.
/// </param>
/// <param name="Revision">Compared with the revision of the key's last write, which is 0 if the key does not exist.</param>
/// <param name="CreateRevision">Compared with the revision that created the key, which is 0 if the key does not exist.</param>
/// <param name="Version">Compared with the number of writes since the key was created, which is 0 if the key does not exist.</param>
/// <param name="Exists">True: the key, queue or document must exist. False: it must not exist.</param>
/// <param name="Value">Compared by value: whitespace, member order and number notation are ignored. The condition is false if the key does not exist.</param>
/// <param name="FencingToken">The fencing token that the lock's holder or the election's leader must have.</param>
/// <param name="Owner">The owner that must hold the lock. Null: any owner.</param>
/// <param name="Held">True: the lock must be held, or the election must have a leader. False: it must not.</param>
/// <param name="Leader">The candidate that must be the leader. Null: any candidate.</param>
/// <param name="Rev">Compared with the document's revision. The condition is false if the document does not exist.</param>
/// <param name="Length">Compared with the number of ready and delayed messages. The condition is false if the queue does not exist.</param>
public sealed record TransactionCompare(
    [property: Name] string? Key = null,
    [property: Name] string? Lock = null,
    string? Op = null,
    long? Revision = null,
    long? CreateRevision = null,
    long? Version = null,
    bool? Exists = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Value = default,
    long? FencingToken = null,
    string? Owner = null,
    bool? Held = null,
    [property: Name] string? Queue = null,
    long? Length = null,
    long? Ready = null,
    long? Delayed = null,
    long? InFlight = null,
    long? Dead = null,
    [property: Name] string? Election = null,
    string? Leader = null,
    [property: Name] string? Collection = null,
    string? Rev = null,
    [property: Name] string? Counter = null)
{
    /// <summary>The ledger account to test, with <c>balance</c> or <c>available</c>. The condition is false if the account does not exist.</summary>
    [Name]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Account { get; init; }

    /// <summary>Compared with the account's balance.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Balance { get; init; }

    /// <summary>Compared with the account's balance minus its pending debits.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Available { get; init; }
}
