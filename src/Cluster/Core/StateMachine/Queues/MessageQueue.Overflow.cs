namespace Quorate.Core.StateMachine.Queues;

/// <summary>Which messages a queue with <see cref="QueueOverflow.DropOldest"/> drops.</summary>
/// <remarks>
/// The drop order is by priority from the lowest, and then by id. Most ready messages are already stored in that order,
/// because their position is their id. The others are displaced: they are delayed, or have moved to the end.
/// </remarks>
public sealed partial class MessageQueue
{
    /// <summary>The displaced messages in drop order. Derived at the first overflow; null until then.</summary>
    private CowTree<(int Priority, long Id), QueueMessage>? _displaced;

    private static bool IsDisplaced(QueueMessage message) => message.Due is not null || message.Position != message.Id;

    /// <param name="firstNewId">Messages with this id or a higher one belong to the current request.</param>
    private void DropOverflow(long firstNewId, in ApplyContext context)
    {
        if (Settings.Overflow != QueueOverflow.DropOldest || Fits(Length, Bytes))
        {
            return;
        }

        if (!context.Rules.DropsInOrder)
        {
            DropReadyFirst();
            return;
        }

        // A request of duplicates needs no room, even if a redrive has left the queue above its limits.
        if (firstNewId <= _sequence.Last)
        {
            foreach (var message in ChooseDropped(firstNewId))
            {
                Drop(message);
            }
        }
    }

    /// <summary>The shortest prefix of the drop order that makes room for the new messages that stay.</summary>
    private List<QueueMessage> ChooseDropped(long firstNewId)
    {
        var length = Length;
        var bytes = Bytes;
        var prefix = new Stack<QueueMessage>();
        foreach (var message in InDropOrder().TakeWhile(_ => !Fits(length, bytes)))
        {
            prefix.Push(message);
            length--;
            bytes -= message.Size;
        }

        // If a new message is dropped itself, the messages before it need not make room for it.
        var dropped = new List<QueueMessage>();
        while (prefix.Count > 0)
        {
            var last = prefix.Peek();
            if (Fits(length + 1, bytes + last.Size))
            {
                length++;
                bytes += last.Size;
            }
            else if (last.Id >= firstNewId)
            {
                dropped.Add(last);
            }
            else
            {
                break;
            }

            prefix.Pop();
        }

        return [.. dropped, .. prefix];
    }

    private IEnumerable<QueueMessage> InDropOrder()
    {
        using var displaced = Displaced().All().GetEnumerator();
        var hasDisplaced = displaced.MoveNext();
        foreach (var ready in Enumerable.Range(0, QueueMessage.MaxPriority + 1).SelectMany(ReadyOf))
        {
            while (hasDisplaced && displaced.Current.Key.CompareTo((ready.Priority, ready.Position)) < 0)
            {
                yield return displaced.Current.Value;
                hasDisplaced = displaced.MoveNext();
            }

            if (!IsDisplaced(ready))
            {
                yield return ready;
            }
        }

        while (hasDisplaced)
        {
            yield return displaced.Current.Value;
            hasDisplaced = displaced.MoveNext();
        }
    }

    private IEnumerable<QueueMessage> ReadyOf(int priority)
    {
        var following = _ready.From((QueueMessage.MaxPriority - priority, long.MinValue)).Select(pair => pair.Value);
        return following.TakeWhile(message => message.Priority == priority);
    }

    private CowTree<(int Priority, long Id), QueueMessage> Displaced()
    {
        if (_displaced is null)
        {
            _displaced = new(Comparer<(int, long)>.Default);
            foreach (var message in Browse(MessageState.Ready).Concat(Browse(MessageState.Delayed)))
            {
                NoteIfDisplaced(message);
            }
        }

        return _displaced;
    }

    private void NoteIfDisplaced(QueueMessage message)
    {
        if (_displaced is not null && IsDisplaced(message))
        {
            _displaced.Set((message.Priority, message.Id), message);
        }
    }

    /// <summary>The order of the log formats before <see cref="Formats.LogRules.DropsInOrder"/>.</summary>
    private void DropReadyFirst()
    {
        while (Length > 0 && !Fits(Length, Bytes))
        {
            if (Ready > 0)
            {
                Drop(ReadyOf(Array.FindIndex(_readyByPriority, count => count > 0)).First());
            }
            else
            {
                Drop(_delayed.All().First().Value);
            }
        }
    }

    private void Drop(QueueMessage message)
    {
        // Of the waiting messages, only a delayed one has a due time.
        Take(message.Due is null ? MessageState.Ready : MessageState.Delayed, message);
        _counters = _counters with { Dropped = _counters.Dropped + 1 };
    }

    private bool Fits(long length, long bytes) =>
        length <= (Settings.MaxLength ?? long.MaxValue) && bytes <= (Settings.MaxBytes ?? long.MaxValue);
}
