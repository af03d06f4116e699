using System.Diagnostics;
using Quorate.Core.StateMachine.Formats;

namespace Quorate.Core.StateMachine.Queues;

/// <summary>
/// Message queues: priorities, first in first out within one, delays, visibility timeouts with receipts, dead letters, deduplication
/// and limits. Delivery is at least once; a message that was acked is never delivered again.
/// </summary>
public sealed class QueueTable : StateTable
{
    /// <summary>
    /// Messages whose time ends within one entry. The rest follows with the next entry, so that a million delays that end
    /// together do not hold up everything else.
    /// </summary>
    public const int MaxDuePerEntry = 10_000;

    internal const string AreaName = "queues";

    /// <summary>A queue's own trees and indexes, and its samples, rows and problems in a gateway.</summary>
    private const int UpkeepBytes = 8 * 1024;

    private readonly CowTree<string, MessageQueue> _queues = new(StringComparer.Ordinal);
    private readonly ExpiryIndex<string> _due = new(StringComparer.Ordinal);
    private readonly MessageQueue.Sequence _sequence = new();
    private MessageQueue? _restored;
    private long _size;

    public int Count => _queues.Count;

    /// <summary>The sum of <see cref="MessageQueue.Length"/> over all queues.</summary>
    public long Length { get; private set; }

    /// <summary>What all queues count for; see <see cref="StateSize"/>.</summary>
    internal override long Size => _size + (Count * Upkeep);

    /// <summary>The rules of the cluster's present log format.</summary>
    internal Func<LogRules> CurrentRules { get; set; } = () => LogRules.Of(1);

    /// <summary>What each queue counts for, besides its name and its contents.</summary>
    internal long Upkeep => CurrentRules().CountsQueueUpkeep ? UpkeepBytes : 0;

    internal override LeaseTime? NextDue => _due.NextDue;

    /// <summary>To be read while nothing is applied.</summary>
    public MessageQueue? Get(string name) => _queues.TryGet(name, out var queue) ? queue : null;

    /// <summary>Queues by name with a prefix, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<MessageQueue> Range(string prefix, string? from = null) => _queues.Range(prefix, from);

    internal QueueResult Apply(QueueCommand command, in ApplyContext context)
    {
        if (command is QueueConfigure configure)
        {
            return Configure(configure, context);
        }

        if (Get(command.Name) is not { } queue)
        {
            return new QueueResult.NotFound();
        }

        var result = command is QueueDelete ? Delete(queue, context) : Apply(queue, command, context);
        context.Events.Add(new StateEvent.QueueChanged(command.Name));
        return result;
    }

    internal void DeadLetter(string name, Receipt receipt, string consumer, in ApplyContext context)
    {
        if (Get(name) is { } queue)
        {
            queue.DeadLetter(receipt, consumer, context);
            Schedule(queue);
            context.Events.Add(new StateEvent.QueueChanged(name));
        }
    }

    /// <summary>A delivery as it is now: the messages that are still the consumer's.</summary>
    internal QueueResult AsOfNow(string name, QueueResult.Delivered delivered)
    {
        Receipt[] receipts = [.. delivered.Messages.Select(message => message.Receipt)];
        return Get(name)?.Current(receipts) is { Count: > 0 } current ? new QueueResult.Delivered(current) : new QueueResult.Settled(0, receipts);
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        var budget = MaxDuePerEntry;
        while (budget > 0 && _due.TryTakeDue(context.Over, out var name))
        {
            var queue = Get(name)!;
            queue.Scheduled = null;
            queue.ExpireDue(context, ref budget);
            Schedule(queue);
            context.Events.Add(new StateEvent.QueueChanged(name));
        }
    }

    internal override StateFormat? Format => QueueFormat.Declare;

    internal override void TurnTimeBack(HlcTimestamp latest, HlcTimestamp now)
    {
        foreach (var (_, queue) in _queues.All())
        {
            queue.DateBack(now);
        }
    }

    internal override IEnumerable<SnapshotRecord> Freeze() => QueueRecords.Of(_sequence.Last, [.. _queues.All().Select(pair => pair.Value.Freeze())]);

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case QueueRecords.QueueSequenceTag:
                _sequence.Last = reader.VarInt();
                return true;
            case QueueRecords.QueueTag:
                // The records that follow belong to it.
                _restored = QueueRecords.ReadQueue(ref reader, _sequence);
                _queues.Set(_restored.Name, _restored);
                break;
            case QueueRecords.QueueItemTag:
                QueueRecords.ReadItem(ref reader, _restored ?? throw new FormatException("an item of a queue comes before its queue"));
                break;
            default:
                return false;
        }

        Schedule(_restored);
        return true;
    }

    internal override string Area => AreaName;

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) => item.Kind switch
    {
        ItemKind.Whole => writer.Optional(Get(item.Name), (to, queue) =>
            QueueFormat.WriteIfSet(to.Time(queue.CreatedAt).Item(queue.Settings, QueueFormat.Write), queue.Settings.Retries)),
        ItemKind.Contents => writer.OptionalInt64(Get(item.Name)?.Counters.Enqueued),
        ItemKind.Delivery => writer.OptionalInt64(Get(item.Name)?.Find(MessageState.InFlight, item.Number)?.Receipt.Delivery),
        _ => null,
    };

    internal override long? Measure(StateItem item) =>
        Get(item.Name)?.Measure(item) + (item.Kind == ItemKind.Whole ? Upkeep : 0);

    private QueueResult Configure(QueueConfigure configure, in ApplyContext context)
    {
        var queue = Get(configure.Name);
        var created = queue is null;
        if (queue is null)
        {
            queue = new MessageQueue(configure.Name, context.Time, configure.Settings, default, _sequence);
            _queues.Set(configure.Name, queue);
            Schedule(queue);
        }

        queue.Settings = configure.Settings;
        context.Events.Add(new StateEvent.QueueChanged(configure.Name));
        return new QueueResult.Configured(created);
    }

    private QueueResult Delete(MessageQueue queue, in ApplyContext context)
    {
        queue.EndWaits(context);
        _due.Remove(queue.Scheduled, queue.Name);
        _queues.Remove(queue.Name);
        _size -= queue.Counted;
        Length -= queue.CountedLength;
        return new QueueResult.Deleted(queue.Length + queue.InFlight + queue.Dead);
    }

    private QueueResult Apply(MessageQueue queue, QueueCommand command, in ApplyContext context)
    {
        QueueResult result = command switch
        {
            QueueEnqueue enqueue => queue.Apply(enqueue, context),
            QueueDequeue dequeue => queue.Apply(dequeue, context),
            QueueCancelWait cancel => queue.Apply(cancel, context),
            QueueAck ack => queue.Apply(ack, context),
            QueueNack nack => queue.Apply(nack, context),
            QueueFail fail => queue.Apply(fail, context),
            QueuePause pause => queue.Apply(pause, context),
            QueueGiveBack back => queue.Apply(back, context),
            QueueExtend extend => queue.Apply(extend, context),
            QueuePurge purge => queue.Apply(purge),
            QueueRedrive redrive => queue.Apply(redrive, context),
            QueueRequeue requeue => queue.Apply(requeue, context),
            _ => throw new UnreachableException(command.GetType().Name),
        };
        Schedule(queue);
        if (result is QueueResult.Purged { Count: > 0 } purged && command is QueuePurge { State: var state })
        {
            context.Events.Add(new StateEvent.QueuePurged(queue.Name, state, purged.Count, context.Reason));
        }

        return result;
    }

    /// <summary>Comes after every change of a queue: notes when something in it is due, and what it counts for.</summary>
    private void Schedule(MessageQueue queue)
    {
        _size += queue.Size - queue.Counted;
        queue.Counted = queue.Size;
        Length += queue.Length - queue.CountedLength;
        queue.CountedLength = queue.Length;
        var next = queue.NextDue;
        if (next != queue.Scheduled)
        {
            _due.Remove(queue.Scheduled, queue.Name);
            _due.Add(next, queue.Name);
            queue.Scheduled = next;
        }
    }
}
