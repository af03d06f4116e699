namespace Quorate.Core.StateMachine.Queues;

/// <summary>A delivery as of its last extension.</summary>
/// <param name="Timeouts">How many visibility timeouts it had lasted.</param>
public sealed record ExtendedDelivery(long Message, HlcTimestamp Since, double Timeouts);

/// <summary>What consumers do between two dequeue requests. It serves monitoring only.</summary>
public sealed partial class MessageQueue
{
    /// <summary>
    /// Not replicated: no snapshot or hash has it, and no command may read it. It has only names that are in
    /// <see cref="_consumers"/>, which bounds it.
    /// </summary>
    private readonly Dictionary<string, LeaseTime> _activeAt = new(StringComparer.Ordinal);

    /// <summary>By message. It is not replicated either. After a snapshot, the next extensions fill it again.</summary>
    private SortedDictionary<long, ExtendedDelivery>? _extended;

    /// <summary>Only a delivery that is extended can outlast its visibility timeout.</summary>
    public ExtendedDelivery? LongestExtended => _extended?.Values.MaxBy(delivery => delivery.Timeouts);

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

    private void NoteExtended(QueueMessage message, long visibilityMs, in ApplyContext context)
    {
        double heldMs = context.Time.UnixMs - message.Since.UnixMs;
        _extended ??= [];
        _extended[message.Id] = new(message.Id, message.Since, heldMs / Math.Max(visibilityMs, Settings.VisibilityMs));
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
