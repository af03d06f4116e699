namespace Quorate.Core.StateMachine.Queues;

/// <summary>Queues as records of a snapshot: the sequence, then each queue followed by what is in it.</summary>
internal static class QueueRecords
{
    public const byte QueueSequenceTag = 40;
    public const byte QueueTag = 41;
    public const byte QueueItemTag = 42;

    // What an item is; 1 to 4 are the states of a message. Part of the format: never reuse one.
    private const byte WaitItem = 10;
    private const byte DedupItem = 11;
    private const byte ConsumerItem = 12;

    public static IEnumerable<SnapshotRecord> Of(long sequence, IReadOnlyList<FrozenQueue> queues) => queues
        .SelectMany(queue => Items(queue).Prepend(new SnapshotRecord(QueueTag, writer => Write(writer, queue))))
        .Prepend(new SnapshotRecord(QueueSequenceTag, writer => writer.VarInt(sequence)));

    public static MessageQueue ReadQueue(ref ByteReader reader, MessageQueue.Sequence sequence)
    {
        var queue = new MessageQueue(
            reader.String(), reader.Time(), QueueFormat.ReadSettings(ref reader), ReadCounters(ref reader), sequence);
        if (reader.Remaining > 0)
        {
            queue.Settings = queue.Settings with { Retries = QueueFormat.ReadRetries(ref reader) };
            queue.IsPaused = reader.Bool();
        }

        return queue;
    }

    public static void ReadItem(ref ByteReader reader, MessageQueue queue)
    {
        switch (reader.Peek())
        {
            case WaitItem:
                reader.Byte();
                queue.Restore(new QueueWait(reader.VarInt(), reader.String(), (int)reader.VarInt(), reader.VarInt(), reader.Time(), reader.Lease()));
                break;
            case DedupItem:
                reader.Byte();
                queue.Restore(new DedupEntry(reader.String(), reader.VarInt(), reader.Lease()));
                break;
            case ConsumerItem:
                reader.Byte();
                queue.Restore(new QueueConsumer(reader.String(), reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.Lease()));
                break;
            default:
                queue.Restore(reader.OneOf<MessageState>(), ReadMessage(ref reader));
                break;
        }
    }

    private static IEnumerable<SnapshotRecord> Items(FrozenQueue queue) => Messages(MessageState.Ready, queue.Ready)
        .Concat(Messages(MessageState.Delayed, queue.Delayed))
        .Concat(Messages(MessageState.InFlight, queue.InFlight))
        .Concat(Messages(MessageState.Dead, queue.Dead))
        .Concat(SnapshotRecord.Of(QueueItemTag, queue.Waits, Write))
        .Concat(SnapshotRecord.Of(QueueItemTag, queue.Dedup, Write))
        .Concat(SnapshotRecord.Of(QueueItemTag, queue.Consumers, Write));

    private static IEnumerable<SnapshotRecord> Messages<TKey>(MessageState state, CowTree<TKey, QueueMessage>.Frozen messages) =>
        SnapshotRecord.Of(QueueItemTag, messages, (writer, message) => Write(writer.Byte((byte)state), message));

    private static QueueMessage ReadMessage(ref ByteReader reader)
    {
        var message = QueueFormat.ReadMessage(ref reader);
        return reader.Remaining > 0 ? message with { Error = reader.String() } : message;
    }

    private static void Write(ByteWriter writer, QueueMessage message)
    {
        QueueFormat.Write(writer, message);
        if (message.Error is not null)
        {
            writer.String(message.Error);
        }
    }

    /// <summary>What log format 12 has added ends the record, and only if it is in use.</summary>
    private static void Write(ByteWriter writer, FrozenQueue queue)
    {
        WriteBasics(writer, queue);
        if (queue.IsPaused || queue.Settings.Retries != QueueRetries.Default)
        {
            writer.Item(queue.Settings.Retries, QueueFormat.Write).Bool(queue.IsPaused);
        }
    }

    private static void WriteBasics(ByteWriter writer, FrozenQueue queue) => writer
        .String(queue.Name)
        .Time(queue.CreatedAt)
        .Item(queue.Settings, QueueFormat.Write)
        .VarInt(queue.Counters.Enqueued)
        .VarInt(queue.Counters.Delivered)
        .VarInt(queue.Counters.Acked)
        .VarInt(queue.Counters.Redelivered)
        .VarInt(queue.Counters.DeadLettered)
        .VarInt(queue.Counters.Purged)
        .VarInt(queue.Counters.Dropped)
        .VarInt(queue.Counters.Duplicates);

    private static QueueCounters ReadCounters(ref ByteReader reader) => new(
        reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt());

    private static void Write(ByteWriter writer, QueueWait wait) =>
        writer.Byte(WaitItem).VarInt(wait.Ticket).String(wait.Consumer).VarInt(wait.Max).VarInt(wait.VisibilityMs).Time(wait.Since).Lease(wait.Until);

    private static void Write(ByteWriter writer, DedupEntry entry) => writer.Byte(DedupItem).String(entry.Id).VarInt(entry.Message).Lease(entry.Until);

    private static void Write(ByteWriter writer, QueueConsumer consumer) => writer
        .Byte(ConsumerItem).String(consumer.Name).VarInt(consumer.InFlight).VarInt(consumer.Delivered).VarInt(consumer.Acked).Lease(consumer.LastSeen);
}
