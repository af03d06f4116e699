namespace Quorate.Core.StateMachine.Queues;

/// <summary>What consumers do between two dequeue requests. It serves monitoring only.</summary>
public sealed partial class MessageQueue
{
    /// <summary>
    /// Not replicated: no snapshot or hash has it, and no command may read it. It has only names that are in
    /// <see cref="_consumers"/>, which bounds it.
    /// </summary>
    private readonly Dictionary<string, LeaseTime> _activeAt = new(StringComparer.Ordinal);

    /// <summary>
    /// When the consumer last requested, awaited, settled or extended a message. A snapshot restores only its last
    /// request.
    /// </summary>
    public LeaseTime LastActiveAt(QueueConsumer consumer)
    {
        if (_activeAt.TryGetValue(consumer.Name, out var at) && at > consumer.LastSeen)
        {
            return at;
        }

        return consumer.LastSeen;
    }

    private void NoteActivity(List<QueueMessage> held, in ApplyContext context)
    {
        string? previous = null;
        foreach (var message in held)
        {
            // The messages of a batch usually have one consumer.
            if (message.Consumer != previous)
            {
                previous = message.Consumer;
                NoteActivity(message.Consumer!, context);
            }
        }
    }

    private void NoteActivity(string consumer, in ApplyContext context)
    {
        if (_consumers.TryGet(consumer, out _))
        {
            _activeAt[consumer] = context.Lease;
        }
    }
}
