namespace Quorate.Core.StateMachine.Queues;

/// <summary>Corrects the times that a wrong clock gave to messages.</summary>
public sealed partial class MessageQueue
{
    /// <summary>A message that stayed dated in the future would hide the age of all messages behind it.</summary>
    internal void DateBack(HlcTimestamp now)
    {
        DateBack(_ready, now);
        DateBack(_delayed, now);
        DateBack(_inFlight, now);
        DateBack(_dead, now);
    }

    private static void DateBack<TKey>(CowTree<TKey, QueueMessage> messages, HlcTimestamp now)
    {
        var misdated = messages.All().Where(pair => pair.Value.EnqueuedAt > now || pair.Value.Since > now).ToList();
        foreach (var (key, message) in misdated)
        {
            messages.Set(key, message with { EnqueuedAt = Earlier(message.EnqueuedAt), Since = Earlier(message.Since) });
        }

        HlcTimestamp Earlier(HlcTimestamp at) => at < now ? at : now;
    }
}
