using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Queues = Api + "/queues";

    public static string Queue(string name) => $"{Queues}/{Segment(name)}";
}

/// <summary>A queue's settings. In a request, an omitted setting stays, and null resets one.</summary>
/// <param name="MaxDeliveries">The number of unacknowledged deliveries after which a message becomes a dead letter: 1 to 1,000,000. Default 5.</param>
/// <param name="VisibilityMs">
/// Milliseconds for which a delivered message is hidden from other consumers, unless the dequeue request overrides it: 1 to 86,400,000. Default 30,000.
/// </param>
/// <param name="MaxLength">The maximum number of ready and delayed messages: 1 to 100,000,000. Null (default): no limit.</param>
/// <param name="MaxBytes">
/// The maximum total size of the bodies and headers of ready and delayed messages: 1 to 1,099,511,627,776 bytes. Null (default): no limit.
/// </param>
/// <param name="Overflow">
/// One of <see cref="QueueOverflows"/>: the behavior when the queue is full. Default <c>reject</c>. <c>dropOldest</c> drops the oldest messages of the lowest
/// priority.
/// </param>
/// <param name="DedupWindowMs">Milliseconds for which deduplication ids are retained: 0 (no deduplication) to 604,800,000. Default 300,000.</param>
/// <example>{ "maxDeliveries": 5, "visibilityMs": 30000, "maxLength": 100000, "overflow": "reject" }</example>
public sealed record QueueConfiguration(
    int? MaxDeliveries = null,
    long? VisibilityMs = null,
    long? MaxLength = null,
    long? MaxBytes = null,
    string? Overflow = null,
    long? DedupWindowMs = null) : IDefinitionSettings
{
    /// <summary>
    /// Milliseconds until a message is delivered again after its first failure: 0 to 2,592,000,000. The delay
    /// doubles with each further failure. Default 1,000.
    /// </summary>
    public long? RetryDelayMs { get; init; }

    /// <summary>The limit of that doubling in milliseconds: 0 to 2,592,000,000. Default 64,000.</summary>
    public long? MaxRetryDelayMs { get; init; }
}

/// <summary>A queue's settings. They can be top-level members, or members of <c>configuration</c> as in responses.</summary>
/// <param name="MaxDeliveries">Overrides <c>configuration.maxDeliveries</c>.</param>
/// <param name="VisibilityMs">Overrides <c>configuration.visibilityMs</c>.</param>
/// <param name="MaxLength">Overrides <c>configuration.maxLength</c>.</param>
/// <param name="MaxBytes">Overrides <c>configuration.maxBytes</c>.</param>
/// <param name="Overflow">One of <see cref="QueueOverflows"/>. Overrides <c>configuration.overflow</c>.</param>
/// <param name="DedupWindowMs">Overrides <c>configuration.dedupWindowMs</c>.</param>
/// <param name="Configuration">Supplies the settings that the top-level members omit.</param>
/// <example>{ "maxDeliveries": 5, "visibilityMs": 30000, "maxLength": 100000, "overflow": "reject" }</example>
public sealed record PutQueueRequest(
    int? MaxDeliveries = null,
    long? VisibilityMs = null,
    long? MaxLength = null,
    long? MaxBytes = null,
    string? Overflow = null,
    long? DedupWindowMs = null,
    QueueConfiguration? Configuration = null)
{
    /// <summary>Overrides <c>configuration.retryDelayMs</c>.</summary>
    public long? RetryDelayMs { get; init; }

    /// <summary>Overrides <c>configuration.maxRetryDelayMs</c>.</summary>
    public long? MaxRetryDelayMs { get; init; }
}

/// <summary>The values of <see cref="QueueConfiguration.Overflow"/>.</summary>
public static class QueueOverflows
{
    public const string Reject = "reject";
    public const string DropOldest = "dropOldest";
}

/// <summary>Where a message is.</summary>
public static class MessageStates
{
    public const string Ready = "ready";
    public const string Delayed = "delayed";
    public const string InFlight = "inflight";
    public const string Dead = "dead";

    public static readonly IReadOnlyList<string> All = [Ready, Delayed, InFlight, Dead];
}

/// <param name="Created">True if the queue is new; false if an existing queue was reconfigured and kept its messages.</param>
public sealed record PutQueueResponse(string Name, bool Created, QueueConfiguration Configuration)
{
    /// <summary>The value for <c>If-Match</c> in a change or a deletion.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <param name="Changed">False if the queue already was in that state.</param>
public sealed record PauseQueueResponse(string Name, bool IsPaused, bool Changed);

/// <param name="Messages">The number of messages deleted.</param>
public sealed record DeleteQueueResponse(string Name, long Messages);

/// <summary>A queue's configuration, current contents and cumulative counters.</summary>
/// <remarks><c>enqueued = ready + delayed + inFlight + acked + dead + purged + dropped</c>, always.</remarks>
/// <param name="ReadyByPriority">Ready messages by priority, from 0 to 9.</param>
/// <param name="Bytes">The size of the bodies and headers of ready and delayed messages.</param>
/// <param name="OldestAgeMs">The age in milliseconds of the oldest message that is next for delivery; null if none is ready.</param>
/// <param name="OldestEnqueuedAt">When the oldest message that is next for delivery was enqueued.</param>
/// <param name="Waiting">The number of consumers waiting for a message.</param>
/// <param name="Rates">Messages per second over the last few seconds, as measured by this gateway.</param>
/// <param name="Consumers">At most 100 consumers, ordered by in-flight messages, highest first.</param>
/// <param name="RecentDepths">Up to 60 per-second samples of the number of ready messages, oldest first. Omitted in deltas of the live feed.</param>
public sealed record QueueView(
    string Name,
    QueueConfiguration Configuration,
    DateTimeOffset CreatedAt,
    long Ready,
    IReadOnlyList<long> ReadyByPriority,
    long Delayed,
    long InFlight,
    long Dead,
    long Bytes,
    long? OldestAgeMs,
    DateTimeOffset? OldestEnqueuedAt,
    long Waiting,
    QueueCounts Counters,
    QueueRates Rates,
    IReadOnlyList<QueueConsumerView> Consumers,
    IReadOnlyList<long>? RecentDepths) : RegionalItem
{
    /// <summary>The value for <c>If-Match</c> in a change or a deletion. It covers the configuration.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }

    /// <summary>Whether deliveries are paused. Absent if they are not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPaused { get; init; }

    /// <summary>The trend of the ready messages, without its history. Only the live topic has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RowTrend? Trend { get; init; }

    /// <summary>
    /// The value for <c>If-Match</c> in a deletion that must fail if a message has been enqueued since.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? ContentRevision { get; init; }
}

/// <summary>Cumulative counters since the queue was created.</summary>
/// <param name="Delivered">Deliveries, including redeliveries.</param>
/// <param name="Redelivered">Deliveries of messages that had been delivered before.</param>
/// <param name="DeadLettered">The number of times that a message became a dead letter.</param>
/// <param name="Dropped">Messages dropped to make space for newer ones.</param>
/// <param name="Duplicates">Messages not enqueued because their deduplication id was known.</param>
public sealed record QueueCounts(
    long Enqueued, long Delivered, long Acked, long Redelivered, long DeadLettered, long Purged, long Dropped, long Duplicates);

/// <summary>Messages per second.</summary>
public sealed record QueueRates(double Enqueued, double Delivered, double Acked);

/// <param name="Name">The name that the consumer supplied.</param>
/// <param name="InFlight">Messages delivered to the consumer and not yet settled.</param>
/// <param name="Waiting">The consumer's waiting dequeue requests.</param>
/// <param name="LastSeen">The time of the consumer's last dequeue request.</param>
public sealed record QueueConsumerView(string Name, long InFlight, long Waiting, long Delivered, long Acked, DateTimeOffset LastSeen)
{
    /// <summary>
    /// When the consumer last requested, awaited, settled or extended a message. Absent if that is unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? LastActiveAt { get; init; }
}

/// <summary>Per-second samples of a queue.</summary>
/// <param name="Samples">At most 300 samples, oldest first.</param>
public sealed record QueueHistory(string Name, IReadOnlyList<QueueSample> Samples);

public sealed record QueueSample(
    DateTimeOffset At, IReadOnlyList<long> ReadyByPriority, long Delayed, long InFlight, long Dead, QueueRates Rates);
