namespace Quorate.Core.StateMachine.Queues;

/// <summary>How messages come in: deduplication and the limits.</summary>
public sealed partial class MessageQueue
{
    internal QueueResult Apply(QueueEnqueue enqueue, in ApplyContext context)
    {
        if (Refuse(enqueue.Messages, context) is { } full)
        {
            return full;
        }

        ForgetDedupIds(context);
        var firstNewId = _sequence.Last + 1;
        var answers = new EnqueuedMessage[enqueue.Messages.Count];
        for (var i = 0; i < answers.Length; i++)
        {
            answers[i] = Enqueue(enqueue.Messages[i], context);
        }

        ServeWaiting(context);
        DropOverflow(firstNewId, context);
        return new QueueResult.Enqueued(answers);
    }

    private EnqueuedMessage Enqueue(NewMessage message, in ApplyContext context)
    {
        if (KnownDuplicate(message.DedupId, context) is { } known)
        {
            _counters = _counters with { Duplicates = _counters.Duplicates + 1 };
            return new EnqueuedMessage(known.Message, Duplicate: true);
        }

        var id = _sequence.Next();
        var delayed = message.DelayMs > 0;
        var stored = new QueueMessage(
            id, message.Priority, Position: id, message.Body, message.Headers, message.DedupId, context.Time, Deliveries: 0,
            Since: context.Time, Due: delayed ? context.Lease.AddMs(message.DelayMs) : null, Delivery: 0, Consumer: null);
        Put(delayed ? MessageState.Delayed : MessageState.Ready, stored);
        _counters = _counters with { Enqueued = _counters.Enqueued + 1 };
        if (message.DedupId is { } dedupId && Settings.DedupWindowMs > 0)
        {
            Remember(new DedupEntry(dedupId, id, context.Lease.AddMs(Settings.DedupWindowMs)));
        }

        return new EnqueuedMessage(id, Duplicate: false);
    }

    /// <summary>Whether the queue rejects the messages; duplicates take no room.</summary>
    internal QueueResult? Refuse(IReadOnlyList<NewMessage> messages, in ApplyContext context)
    {
        if (FindOversized(messages, context) is { } oversized)
        {
            return oversized;
        }

        if (Settings.Overflow != QueueOverflow.Reject || (Settings.MaxLength is null && Settings.MaxBytes is null))
        {
            return null;
        }

        var (count, bytes) = Added(messages, context);
        var fits = Fits(Length + count, Bytes + bytes);
        return fits || count == 0 ? null : new QueueResult.Full(Length, Settings.MaxLength, Bytes, Settings.MaxBytes);
    }

    /// <summary>The result of messages whose deduplication ids do not fit; null if they fit. Changes nothing.</summary>
    internal CommandResult.DeduplicationFull? RefuseDedupIds(IReadOnlyList<NewMessage> messages, in ApplyContext context)
    {
        if (_dedup.Count + messages.Count <= MaxDedupIds || Settings.DedupWindowMs == 0
            || !context.Rules.KeepsUsedIds)
        {
            return null;
        }

        var added = 0;
        foreach (var message in messages)
        {
            if (message.DedupId is not null && KnownDuplicate(message.DedupId, context) is null)
            {
                added++;
            }
        }

        var excess = _dedup.Count + added - MaxDedupIds;
        if (added == 0 || excess <= 0)
        {
            return null;
        }

        // Expired ids stay in the table until the next enqueue.
        var roomAt = _dedupDue.DueOfFirst(excess);
        return roomAt <= context.Over ? null : new(DeduplicatedIds.MessageIds, roomAt.Ms - context.Over.Ms);
    }

    /// <summary>By how much the messages would let the queue grow; nothing where they are rejected, or the oldest are dropped for them.</summary>
    internal long Growth(IReadOnlyList<NewMessage> messages, in ApplyContext context)
    {
        if (Refuse(messages, context) is not null)
        {
            return 0;
        }

        var (count, bytes) = Added(messages, context);
        return Length + count > Settings.MaxLength || Bytes + bytes > Settings.MaxBytes ? 0 : (count * StateSize.Item) + bytes;
    }

    /// <summary>What the messages would add that are no duplicates.</summary>
    internal (long Count, long Bytes) Added(IReadOnlyList<NewMessage> messages, in ApplyContext context)
    {
        long count = 0, bytes = 0;
        var seen = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var message in messages)
        {
            var repeated = Settings.DedupWindowMs > 0 && message.DedupId is { } dedupId && !seen.Add(dedupId);
            if (!repeated && KnownDuplicate(message.DedupId, context) is null)
            {
                count++;
                bytes += SizeOf(message);
            }
        }

        return (count, bytes);
    }

    /// <summary>The first new message that would not fit even into the empty queue.</summary>
    private QueueResult.Oversized? FindOversized(IReadOnlyList<NewMessage> messages, in ApplyContext context)
    {
        if (!context.Rules.DropsInOrder || Settings.MaxBytes is not { } maxBytes)
        {
            return null;
        }

        for (var i = 0; i < messages.Count; i++)
        {
            var size = SizeOf(messages[i]);
            if (size > maxBytes && KnownDuplicate(messages[i].DedupId, context) is null)
            {
                return new QueueResult.Oversized(i, size, new(Length, Settings.MaxLength, Bytes, maxBytes));
            }
        }

        return null;
    }

    private DedupEntry? KnownDuplicate(string? id, in ApplyContext context) =>
        id is not null && _dedup.TryGet(id, out var entry) && entry.Until > context.Over ? entry : null;

    private void Remember(DedupEntry entry)
    {
        if (_dedup.TryGet(entry.Id, out var previous))
        {
            _dedupDue.Remove(previous.Until, previous.Id);
        }

        _dedup.Set(entry.Id, entry);
        _dedupDue.Add(entry.Until, entry.Id);
    }

    /// <summary>Old ids go when new messages come: no clock entry is worth them.</summary>
    private void ForgetDedupIds(in ApplyContext context)
    {
        var maxIds = !context.Rules.KeepsUsedIds ? MaxDedupIds : int.MaxValue;
        while (_dedupDue.TryTakeDue(_dedup.Count > maxIds ? Clocks.LeaseTime.Never : context.Over, out var id))
        {
            _dedup.Remove(id);
        }
    }

    internal static long SizeOf(NewMessage message) =>
        message.Body.Length + message.Headers.Sum(header =>
            (long)System.Text.Encoding.UTF8.GetByteCount(header.Key) + System.Text.Encoding.UTF8.GetByteCount(header.Value));
}
