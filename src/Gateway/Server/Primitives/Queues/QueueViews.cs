using System.Diagnostics;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Server.Primitives.Queues;

/// <summary>Queues in the words of the contract.</summary>
internal static class QueueViews
{
    private const int ShownConsumers = 100;

    /// <param name="recent">The newest depths; null leaves them out.</param>
    public static QueueView Of(MessageQueue queue, DateTimeOffset now, QueueRates rates, IReadOnlyList<long>? recent, LeaseCalendar calendar)
    {
        DateTimeOffset? oldest = Times.Of(queue.OldestEnqueuedAt);
        var counters = queue.Counters;
        return new QueueView(
            queue.Name,
            Of(queue.Settings),
            Times.Of(queue.CreatedAt),
            queue.Ready,
            [.. queue.ReadyByPriority],
            queue.Delayed,
            queue.InFlight,
            queue.Dead,
            queue.Bytes,
            oldest is { } at ? AgeMs(at, now) : null,
            oldest,
            queue.Waiting,
            new QueueCounts(
                counters.Enqueued, counters.Delivered, counters.Acked, counters.Redelivered,
                counters.DeadLettered, counters.Purged, counters.Dropped, counters.Duplicates),
            rates,
            Consumers(queue, calendar),
            recent)
        {
            IsPaused = queue.IsPaused,
            Revision = DefinitionRevision.Of(queue),
            ContentRevision = ContentRevision.Of(queue),
        };
    }

    public static long AgeMs(DateTimeOffset enqueuedAt, DateTimeOffset now) => Math.Max(0, (long)(now - enqueuedAt).TotalMilliseconds);

    public static QueueConfiguration Of(QueueSettings settings) => new(
        settings.MaxDeliveries,
        settings.VisibilityMs,
        settings.MaxLength,
        settings.MaxBytes,
        settings.Overflow == QueueOverflow.DropOldest ? QueueOverflows.DropOldest : QueueOverflows.Reject,
        settings.DedupWindowMs)
    {
        RetryDelayMs = settings.Retries.DelayMs,
        MaxRetryDelayMs = settings.Retries.MaxDelayMs,
    };

    /// <param name="preview">Leaves a large body out.</param>
    public static QueueMessageView Of(QueueMessage message, MessageState state, bool preview, LeaseCalendar calendar)
    {
        var truncated = preview && message.Body.Length > PageQuery.PreviewBytes;
        return new QueueMessageView(
            message.Id,
            Of(state),
            truncated ? null : JsonElement.Parse(message.Body.Span),
            message.Body.Length,
            truncated,
            message.Priority,
            message.Deliveries,
            message.Headers.ToDictionary(header => header.Key, header => header.Value),
            message.DedupId,
            Times.Of(message.EnqueuedAt),
            Times.Of(message.Since),
            Times.Of(message.Due, calendar),
            message.Consumer)
        {
            Error = message.Error,
        };
    }

    public static string Of(MessageState state) => state switch
    {
        MessageState.Ready => MessageStates.Ready,
        MessageState.Delayed => MessageStates.Delayed,
        MessageState.InFlight => MessageStates.InFlight,
        MessageState.Dead => MessageStates.Dead,
        _ => throw new UnreachableException(state.ToString()),
    };

    public static IReadOnlyList<EnqueuedMessageView> Of(QueueResult.Enqueued enqueued) =>
        [.. enqueued.Messages.Select(message => new EnqueuedMessageView(message.Id, message.Duplicate))];

    public static SettleResponse Of(QueueResult.Settled settled) => new(settled.Count, Of(settled.Stale));

    public static ExtendResponse Of(QueueResult.Extended extended, LeaseCalendar calendar) =>
        new(extended.Count, Times.Of(extended.VisibleAt, calendar), Of(extended.Stale));

    public static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        QueueResult.Configured configured => new("queue_configured", new { configured.Created }),
        QueueResult.PauseSet set => new(set.IsPaused ? "queue_paused" : "queue_resumed", new { set.Changed }),
        QueueResult.Deleted deleted => new("queue_deleted", new { deleted.Messages }),
        QueueResult.Enqueued enqueued => new("messages_enqueued", new { enqueued.Messages }),
        QueueResult.Delivered delivered => new(
            "messages_delivered", new { Messages = delivered.Messages.Select(message => new { message.Id, Receipt = QueueRequests.Text(message.Receipt) }) }),
        QueueResult.Waiting => new("messages_awaited", new { }),
        QueueResult.Settled { Count: > 0 } settled => new("messages_settled", Of(settled)),
        QueueResult.Extended { Count: > 0 } extended => new("messages_extended", Of(extended, calendar)),
        QueueResult.Purged purged => new("messages_purged", new PurgeResponse(purged.Count, purged.Remaining)),
        QueueResult.Moved moved => new("messages_moved", new MoveResponse(moved.Count, moved.Remaining)),
        _ => null,
    };

    public static IReadOnlyList<string> Of(IReadOnlyList<Receipt> receipts) => [.. receipts.Select(QueueRequests.Text)];

    private static List<QueueConsumerView> Consumers(MessageQueue queue, LeaseCalendar calendar)
    {
        var waiting = queue.Waits().Take(MessageQueue.MaxConsumers).CountBy(wait => wait.Consumer).ToDictionary();
        return
        [
            .. queue.Consumers()
                .OrderByDescending(consumer => consumer.InFlight)
                .ThenByDescending(consumer => waiting.ContainsKey(consumer.Name))
                .ThenByDescending(queue.LastActiveAt)
                .Take(ShownConsumers)
                .Select(consumer => new QueueConsumerView(
                    consumer.Name, consumer.InFlight, waiting.GetValueOrDefault(consumer.Name), consumer.Delivered, consumer.Acked, Times.Of(consumer.LastSeen, calendar))
                {
                    LastActiveAt = Times.Of(queue.LastActiveAt(consumer), calendar),
                }),
        ];
    }
}
