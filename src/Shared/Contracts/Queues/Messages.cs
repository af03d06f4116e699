using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <param name="Messages">1 to 1,000 messages, enqueued atomically in this order.</param>
/// <example>{ "messages": [{ "body": { "item": "anvil" }, "priority": 7, "headers": { "tenant": "acme" } }] }</example>
public sealed record EnqueueRequest(IReadOnlyList<NewQueueMessage> Messages);

/// <param name="Body">Any JSON value.</param>
/// <param name="Priority">0 (default) to 9; 9 is delivered first.</param>
/// <param name="DelayMs">Milliseconds until the message can be delivered: 0 (default) to 2,592,000,000.</param>
/// <param name="DedupId">
/// The deduplication id: 1 to 512 bytes of UTF-8. Another message with this id is not enqueued within the queue's deduplication window.
/// </param>
/// <param name="Headers">At most 32 headers, with names of 1 to 128 bytes and values of at most 4,096 bytes.</param>
public sealed record NewQueueMessage(
    JsonElement? Body, int? Priority = null, long? DelayMs = null, string? DedupId = null, IReadOnlyDictionary<string, string>? Headers = null);

/// <param name="Messages">The result for each message, in request order.</param>
public sealed record EnqueueResponse(IReadOnlyList<EnqueuedMessageView> Messages);

/// <param name="Duplicate">
/// True if the message was not enqueued. <paramref name="Id"/> then identifies the earlier message with the same deduplication id.
/// </param>
public sealed record EnqueuedMessageView(long Id, bool Duplicate);

/// <param name="Max">
/// The maximum number of messages: 1 (default) to 1,000. Fewer are returned if they exceed 4 MiB in total, but the first is always included.
/// </param>
/// <param name="VisibilityMs">Milliseconds for which the messages are hidden from other consumers: 1 to 86,400,000. Null: the queue's setting.</param>
/// <param name="WaitMs">Milliseconds to wait for the first message: 0 (default) to 600,000. Waiting consumers are served in arrival order.</param>
/// <param name="Consumer">The name shown in the queue's list of consumers. Default <c>anonymous</c>.</param>
/// <example>{ "max": 10, "visibilityMs": 30000, "waitMs": 0, "consumer": "worker-1" }</example>
public sealed record DequeueRequest(int? Max = null, long? VisibilityMs = null, long? WaitMs = null, string? Consumer = null) : IWaitingRequest;

/// <param name="Messages">The messages, highest priority first and FIFO within a priority. Empty if none were available.</param>
public sealed record DequeueResponse(IReadOnlyList<DeliveredMessage> Messages);

/// <param name="Id">The message id, which is the same in every delivery.</param>
/// <param name="Receipt">Identifies this delivery in ack, nack and extend requests. Valid until <paramref name="VisibleAt"/>.</param>
/// <param name="Deliveries">The number of deliveries, including this one.</param>
/// <param name="VisibleAt">When the visibility timeout expires and the message can be redelivered.</param>
public sealed record DeliveredMessage(
    long Id,
    string Receipt,
    JsonElement Body,
    int Priority,
    int Deliveries,
    IReadOnlyDictionary<string, string> Headers,
    string? DedupId,
    DateTimeOffset EnqueuedAt,
    DateTimeOffset VisibleAt)
{
    /// <summary>The visibility timeout of this delivery in milliseconds. Absent in the result of a transaction or batch.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? VisibilityMs { get; init; }
}

/// <param name="Receipts">1 to 1,000 receipts returned by dequeue.</param>
/// <example>{ "receipts": ["1-1"] }</example>
public sealed record AckRequest(IReadOnlyList<string> Receipts);

/// <param name="Receipts">1 to 1,000 receipts returned by dequeue.</param>
/// <param name="DelayMs">
/// Milliseconds until redelivery: at most 2,592,000,000. With 0, messages return to their original positions immediately; with a delay, to the end of
/// the queue. Default: the queue's retry delay if there is an <c>error</c>, and otherwise 0.
/// </param>
/// <param name="Uncounted">
/// If true, this delivery does not count toward <c>maxDeliveries</c>. Use it when the consumer is shutting down. Cannot be combined with a delay.
/// </param>
/// <example>{ "receipts": ["1-1"], "delayMs": 5000 }</example>
public sealed record NackRequest(IReadOnlyList<string> Receipts, long? DelayMs = null, bool? Uncounted = null)
{
    /// <summary>Why the delivery failed. The message keeps the first 1,000 characters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Error { get; init; }

    /// <summary>False makes the messages dead letters immediately. It needs an <c>error</c>. Default true.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Retry { get; init; }
}

/// <param name="Receipts">1 to 1,000 receipts returned by dequeue.</param>
/// <param name="VisibilityMs">The new visibility timeout in milliseconds, counted from now: 1 to 86,400,000. Null: the queue's setting.</param>
/// <example>{ "receipts": ["1-1"], "visibilityMs": 60000 }</example>
public sealed record ExtendRequest(IReadOnlyList<string> Receipts, long? VisibilityMs = null);

/// <param name="Count">The number of messages acknowledged or returned to the queue.</param>
/// <param name="Stale">The receipts that were invalid because the message was already settled or its visibility timeout had expired.</param>
public sealed record SettleResponse(int Count, IReadOnlyList<string> Stale);

/// <param name="VisibleAt">When the messages become visible to others.</param>
public sealed record ExtendResponse(int Count, DateTimeOffset VisibleAt, IReadOnlyList<string> Stale);

/// <param name="State">One of <see cref="MessageStates"/>: the state of the messages to delete.</param>
/// <param name="Max">The maximum number of messages to delete, in queue order: 1 to 100,000. Null: all.</param>
/// <example>{ "state": "dead", "max": 100 }</example>
public sealed record PurgeRequest(string State, int? Max = null)
{
    /// <summary>
    /// The <c>asOf</c> of a dry run. Messages that have entered the state since that dry run are left alone.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AsOf { get; init; }
}

/// <param name="Remaining">Messages left in that state.</param>
public sealed record PurgeResponse(long Purged, long Remaining)
{
    /// <summary>Only in a dry run. Send it in the request to affect only the messages that were counted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AsOf { get; init; }
}

/// <param name="Ids">The ids of 1 to 1,000 dead letters. Null: the oldest dead letters.</param>
/// <param name="Max">The maximum number of messages to move: 1 to 100,000. One request never moves more than 100,000.</param>
/// <example>{ "max": 100 }</example>
public sealed record RedriveRequest(IReadOnlyList<long>? Ids = null, int? Max = null)
{
    /// <summary>The id of a group of errors. Only its dead letters are moved. Cannot be combined with <c>ids</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ErrorGroup { get; init; }

    /// <summary>
    /// The <c>asOf</c> of a dry run. Messages that have entered the state since that dry run are left alone.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AsOf { get; init; }
}

/// <param name="State">One of <c>delayed</c>, <c>inflight</c>: the state of the messages to requeue. Receipts of in-flight messages become invalid.</param>
/// <param name="Ids">The ids of 1 to 1,000 messages. Null: the oldest messages.</param>
/// <param name="Max">The maximum number of messages to move: 1 to 100,000. One request never moves more than 100,000.</param>
/// <example>{ "state": "delayed", "max": 100 }</example>
public sealed record RequeueRequest(string State, IReadOnlyList<long>? Ids = null, int? Max = null)
{
    /// <summary>
    /// The <c>asOf</c> of a dry run. Messages that have entered the state since that dry run are left alone.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AsOf { get; init; }
}

/// <param name="Moved">The number of messages that are ready again.</param>
/// <param name="Remaining">The number of messages left in the source state.</param>
public sealed record MoveResponse(int Moved, long Remaining)
{
    /// <summary>Only in a dry run. Send it in the request to affect only the messages that were counted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AsOf { get; init; }
}

/// <summary>A message as seen without consuming it.</summary>
/// <param name="State">One of <see cref="MessageStates"/>.</param>
/// <param name="Body">The JSON body; null in lists if it is larger than 4 KiB (see <paramref name="Truncated"/>).</param>
/// <param name="Size">Bytes of the body as UTF-8 JSON.</param>
/// <param name="Since">When the message entered this state.</param>
/// <param name="DueAt">When the message's delay or visibility timeout ends; null if it is ready or dead.</param>
/// <param name="Consumer">The current or last consumer; null before the first delivery.</param>
public sealed record QueueMessageView(
    long Id,
    string State,
    JsonElement? Body,
    int Size,
    bool Truncated,
    int Priority,
    int Deliveries,
    IReadOnlyDictionary<string, string> Headers,
    string? DedupId,
    DateTimeOffset EnqueuedAt,
    DateTimeOffset Since,
    DateTimeOffset? DueAt,
    string? Consumer)
{
    /// <summary>Why the last delivery failed. It is <c>(hidden)</c> unless the caller may read the queue's payloads.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Error { get; init; }
}
