namespace Quorate.Core.StateMachine.Queues;

/// <summary>The bytes of commands and results about queues, and of what they have in common with snapshots. Never reuse a tag.</summary>
internal static class QueueFormat
{
    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(60, (ref reader) => new QueueConfigure(reader.String(), ReadSettings(ref reader)), (writer, configure) => Write(writer.String(configure.Name), configure.Settings))
            .Add(61, (ref reader) => new QueueDelete(reader.String()), (writer, delete) => writer.String(delete.Name))
            .Add(62, (ref reader) => new QueueEnqueue(reader.String(), reader.List(ReadNewMessage)), (writer, enqueue) => writer.String(enqueue.Name).List(enqueue.Messages, Write))
            .Add(
                63,
                (ref reader) => new QueueDequeue(reader.String(), reader.String(), (int)reader.VarInt(), reader.OptionalInt64(), reader.VarInt()),
                (writer, dequeue) => writer
                    .String(dequeue.Name).String(dequeue.Consumer).VarInt(dequeue.Max).OptionalInt64(dequeue.VisibilityMs).VarInt(dequeue.WaitMs))
            .Add(64, (ref reader) => new QueueCancelWait(reader.String(), reader.VarInt()), (writer, cancel) => writer.String(cancel.Name).VarInt(cancel.Ticket))
            .Add(65, (ref reader) => new QueueAck(reader.String(), reader.List(ReadReceipt)), (writer, ack) => writer.String(ack.Name).List(ack.Receipts, Write))
            .Add(
                66,
                (ref reader) => new QueueNack(reader.String(), reader.List(ReadReceipt), reader.VarInt()),
                (writer, nack) => writer.String(nack.Name).List(nack.Receipts, Write).VarInt(nack.DelayMs))
            .Add(
                67,
                (ref reader) => new QueueExtend(reader.String(), reader.List(ReadReceipt), reader.OptionalInt64()),
                (writer, extend) => writer.String(extend.Name).List(extend.Receipts, Write).OptionalInt64(extend.VisibilityMs))
            .Add<QueuePurge>(68, ReadPurge, WritePurge)
            .Add<QueueRedrive>(69, ReadRedrive, WriteRedrive)
            .Add<QueueRequeue>(70, ReadRequeue, WriteRequeue)
            .Add(71, (ref reader) => new QueueGiveBack(reader.String(), reader.List(ReadReceipt)), (writer, back) => writer.String(back.Name).List(back.Receipts, Write));
        AddBounded<QueuePurge>(commands, 72, ReadPurge, WritePurge);
        AddBounded<QueueRedrive>(commands, 73, ReadRedrive, WriteRedrive);
        AddBounded<QueueRequeue>(commands, 74, ReadRequeue, WriteRequeue);
        commands
            .Add(
                75,
                (ref reader) => new QueueConfigure(
                    reader.String(), ReadSettings(ref reader) with { Retries = ReadRetries(ref reader) }),
                (writer, configure) =>
                    writer.String(configure.Name).Item(configure.Settings, Write).Item(configure.Settings.Retries, Write),
                when: configure => configure.Settings.Retries != QueueRetries.Default,
                since: 12)
            .Add(
                76,
                (ref reader) => new QueuePause(reader.String(), reader.Bool()),
                (writer, pause) => writer.String(pause.Name).Bool(pause.IsPaused),
                since: 12)
            .Add(
                77,
                (ref reader) => new QueueFail(
                    reader.String(), reader.List(ReadReceipt), reader.String(), reader.OptionalInt64(), reader.Bool()),
                (writer, fail) => writer.String(fail.Name).List(fail.Receipts, Write).String(fail.Error)
                    .OptionalInt64(fail.DelayMs).Bool(fail.IsPermanent),
                since: 12);
        results
            .Add(
                72,
                (ref reader) => new QueueResult.PauseSet(reader.Bool(), reader.Bool()),
                (writer, set) => writer.Bool(set.IsPaused).Bool(set.Changed))
            .Add(60, (ref _) => new QueueResult.NotFound())
            .Add(61, (ref reader) => new QueueResult.Configured(reader.Bool()), (writer, configured) => writer.Bool(configured.Created))
            .Add(62, (ref reader) => new QueueResult.Deleted(reader.VarInt()), (writer, deleted) => writer.VarInt(deleted.Messages))
            .Add(
                63,
                (ref reader) => new QueueResult.Enqueued(reader.List((ref reader) => new EnqueuedMessage(reader.VarInt(), reader.Bool()))),
                (writer, enqueued) => writer.List(enqueued.Messages, (each, message) => each.VarInt(message.Id).Bool(message.Duplicate)))
            .Add(64, ReadFull, WriteFull)
            .Add(
                252,
                (ref reader) => new QueueResult.Oversized((int)reader.VarInt(), reader.VarInt(), ReadFull(ref reader)),
                (writer, large) => writer.VarInt(large.Message).VarInt(large.Size).Item(large.Limits, WriteFull))
            .Add(65, (ref reader) => new QueueResult.Delivered(reader.List(ReadMessage)), (writer, delivered) => writer.List(delivered.Messages, Write))
            .Add(66, (ref reader) => new QueueResult.Waiting(reader.VarInt()), (writer, waiting) => writer.VarInt(waiting.Ticket))
            .Add(67, (ref reader) => new QueueResult.TooManyWaiters((int)reader.VarInt()), (writer, many) => writer.VarInt(many.Limit))
            .Add(
                68,
                (ref reader) => new QueueResult.Settled((int)reader.VarInt(), reader.List(ReadReceipt)),
                (writer, settled) => writer.VarInt(settled.Count).List(settled.Stale, Write))
            .Add(
                69,
                (ref reader) => new QueueResult.Extended((int)reader.VarInt(), reader.Lease(), reader.List(ReadReceipt)),
                (writer, extended) => writer.VarInt(extended.Count).Lease(extended.VisibleAt).List(extended.Stale, Write))
            .Add(70, (ref reader) => new QueueResult.Purged(reader.VarInt(), reader.VarInt()), (writer, purged) => writer.VarInt(purged.Count).VarInt(purged.Remaining))
            .Add(71, (ref reader) => new QueueResult.Moved((int)reader.VarInt(), reader.VarInt()), (writer, moved) => writer.VarInt(moved.Count).VarInt(moved.Remaining));
    }

    public static void Write(ByteWriter writer, QueueSettings settings) => writer
        .VarInt(settings.MaxDeliveries)
        .VarInt(settings.VisibilityMs)
        .OptionalInt64(settings.MaxLength)
        .OptionalInt64(settings.MaxBytes)
        .Byte((byte)settings.Overflow)
        .VarInt(settings.DedupWindowMs);

    public static QueueSettings ReadSettings(ref ByteReader reader) => new(
        (int)reader.VarInt(), reader.VarInt(), reader.OptionalInt64(), reader.OptionalInt64(), reader.OneOf<QueueOverflow>(), reader.VarInt());

    public static void Write(ByteWriter writer, QueueRetries retries) =>
        writer.VarInt(retries.DelayMs).VarInt(retries.MaxDelayMs);

    public static QueueRetries ReadRetries(ref ByteReader reader) => new(reader.VarInt(), reader.VarInt());

    /// <summary>Default delays add no bytes, so that a queue of an earlier format keeps its digests.</summary>
    public static ByteWriter WriteIfSet(ByteWriter writer, QueueRetries retries) =>
        retries == QueueRetries.Default ? writer : writer.Item(retries, Write);

    public static void Write(ByteWriter writer, QueueMessage message) => writer
        .VarInt(message.Id)
        .Byte(message.Priority)
        .VarInt(message.Position)
        .Bytes(message.Body.Span)
        .List(message.Headers, WriteHeader)
        .OptionalString(message.DedupId)
        .Time(message.EnqueuedAt)
        .VarInt(message.Deliveries)
        .Time(message.Since)
        .OptionalLease(message.Due)
        .VarInt(message.Delivery)
        .OptionalString(message.Consumer);

    /// <summary>Copies the body: what it is read from may be a large buffer.</summary>
    public static QueueMessage ReadMessage(ref ByteReader reader) => new(
        reader.VarInt(),
        ReadPriority(ref reader),
        reader.VarInt(),
        reader.Bytes().ToArray(),
        reader.List(ReadHeader),
        reader.OptionalString(),
        reader.Time(),
        (int)reader.VarInt(),
        reader.Time(),
        reader.OptionalLease(),
        reader.VarInt(),
        reader.OptionalString());

    public static void Write(ByteWriter writer, NewMessage message) => writer
        .Json(message.Body.Span)
        .Byte(message.Priority)
        .VarInt(message.DelayMs)
        .OptionalString(message.DedupId)
        .List(writer.IsCanonical ? [.. message.Headers.OrderBy(header => header.Key, StringComparer.Ordinal)] : message.Headers, WriteHeader);

    public static NewMessage ReadNewMessage(ref ByteReader reader) =>
        new(reader.OwnedBytes(), ReadPriority(ref reader), reader.VarInt(), reader.OptionalString(), reader.List(ReadHeader));

    private static QueueResult.Full ReadFull(ref ByteReader reader) =>
        new(reader.VarInt(), reader.OptionalInt64(), reader.VarInt(), reader.OptionalInt64());

    private static void WriteFull(ByteWriter writer, QueueResult.Full full) =>
        writer.VarInt(full.Length).OptionalInt64(full.MaxLength).VarInt(full.Bytes).OptionalInt64(full.MaxBytes);

    private static void Write(ByteWriter writer, Receipt receipt) => writer.VarInt(receipt.Message).VarInt(receipt.Delivery);

    private static Receipt ReadReceipt(ref ByteReader reader) => new(reader.VarInt(), reader.VarInt());

    private static void WriteIds(ByteWriter writer, IReadOnlyList<long> ids) => writer.List(ids, (each, id) => each.VarInt(id));

    private static long[]? ReadIds(ref ByteReader reader) => reader.Optional((ref reader) => reader.List((ref reader) => reader.VarInt()));

    private static MessageState ReadSource(ref ByteReader reader) => reader.OneOf<MessageState>() is (MessageState.Delayed or MessageState.InFlight) and var state
        ? state
        : throw new FormatException("only messages that are delayed or in flight can be requeued");

    private static byte ReadPriority(ref ByteReader reader) =>
        reader.Byte() is <= QueueMessage.MaxPriority and var priority ? priority : throw new FormatException("a priority is out of range");

    private static void WriteHeader(ByteWriter writer, KeyValuePair<string, string> header) => writer.String(header.Key).String(header.Value);

    private static KeyValuePair<string, string> ReadHeader(ref ByteReader reader) => new(reader.String(), reader.String());

    /// <summary>The form with <see cref="QueueBulkCommand.AsOf"/>, which follows the bytes of the plain form.</summary>
    private static void AddBounded<T>(
        TaggedFormat<Command> commands, byte tag, Reader<T> read, Action<ByteWriter, T> write)
        where T : QueueBulkCommand
    {
        commands.Add<T>(
            tag,
            (ref reader) => read(ref reader) with { AsOf = new MessageBound(reader.VarInt(), reader.Time()) },
            (writer, command) =>
            {
                write(writer, command);
                writer.VarInt(command.AsOf!.Value.LastId).Time(command.AsOf.Value.LastSince);
            },
            when: command => command.AsOf is not null,
            since: 12);
    }

    private static QueuePurge ReadPurge(ref ByteReader reader) =>
        new(reader.String(), reader.OneOf<MessageState>(), (int?)reader.OptionalInt64());

    private static void WritePurge(ByteWriter writer, QueuePurge purge) =>
        writer.String(purge.Name).Byte((byte)purge.State).OptionalInt64(purge.Max);

    private static QueueRedrive ReadRedrive(ref ByteReader reader) =>
        new(reader.String(), ReadIds(ref reader), (int?)reader.OptionalInt64());

    private static void WriteRedrive(ByteWriter writer, QueueRedrive redrive) =>
        writer.String(redrive.Name).Optional(redrive.Ids, WriteIds).OptionalInt64(redrive.Max);

    private static QueueRequeue ReadRequeue(ref ByteReader reader) =>
        new(reader.String(), ReadSource(ref reader), ReadIds(ref reader), (int?)reader.OptionalInt64());

    private static void WriteRequeue(ByteWriter writer, QueueRequeue requeue) =>
        writer.String(requeue.Name).Byte((byte)requeue.From).Optional(requeue.Ids, WriteIds).OptionalInt64(requeue.Max);
}
