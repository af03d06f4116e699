namespace Quorate.Core.StateMachine.Queues;

/// <summary>What an operator may do with messages.</summary>
public sealed partial class MessageQueue
{
    /// <summary>The messages that a command would purge or move. The queue must not change meanwhile.</summary>
    public IEnumerable<QueueMessage> Select(QueueBulkCommand command)
    {
        var state = command.Source;
        var limit = Math.Min(command.Max ?? MaxMoved, MaxMoved);
        var messages = Browse(state);
        if (command.Chosen is { } ids)
        {
            messages = ids.Distinct().Take(limit).Select(id => Find(state, id)).OfType<QueueMessage>();
        }

        if (command.AsOf is { } bound)
        {
            messages = messages.Where(bound.Includes);
        }

        return command is QueuePurge { Max: null } ? messages : messages.Take(limit);
    }

    /// <summary>The number of messages that remain in the command's state if it takes this many.</summary>
    public long RemainingAfter(QueueBulkCommand command, long count) => CountOf(command.Source) - count;

    internal QueueResult Apply(QueuePurge purge)
    {
        var state = purge.State;
        var before = CountOf(state);
        if (purge.Max < before || (purge.AsOf is not null && state == MessageState.InFlight))
        {
            foreach (var message in Select(purge).ToList())
            {
                Remove(state, message);
            }
        }
        else
        {
            ClearUpTo(state, purge.AsOf);
        }

        var count = before - CountOf(state);
        _counters = _counters with { Purged = _counters.Purged + count };
        return new QueueResult.Purged(count, CountOf(state));
    }

    internal QueueResult Apply(QueueRedrive redrive, in ApplyContext context)
    {
        var chosen = Select(redrive).ToList();
        foreach (var message in chosen)
        {
            Take(MessageState.Dead, message);
            MakeReady(message with { Deliveries = 0, Error = null }, atEnd: true, context);
        }

        ServeWaiting(context);
        return new QueueResult.Moved(chosen.Count, Dead);
    }

    internal QueueResult Apply(QueueRequeue requeue, in ApplyContext context)
    {
        var chosen = Select(requeue).ToList();
        foreach (var message in chosen)
        {
            Remove(requeue.From, message);
            MakeReady(message, atEnd: requeue.From == MessageState.Delayed, context);
        }

        ServeWaiting(context);
        return new QueueResult.Moved(chosen.Count, CountOf(requeue.From));
    }

    /// <summary>Few messages arrive after a preview, so putting those back is cheaper than removing the others.</summary>
    private void ClearUpTo(MessageState state, MessageBound? asOf)
    {
        List<QueueMessage> later = [];
        if (asOf is { } bound)
        {
            later.AddRange(Browse(state).Where(message => !bound.Includes(message)));
        }

        Clear(state);
        foreach (var message in later)
        {
            Put(state, message);
        }
    }

    private void Remove(MessageState state, QueueMessage message)
    {
        if (state == MessageState.InFlight)
        {
            TakeBack(message, acked: false);
        }
        else
        {
            Take(state, message);
        }
    }
}
