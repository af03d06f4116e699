namespace Quorate.Core.StateMachine.Queues;

/// <summary>What a Byzantine cluster needs to know about a queue.</summary>
public sealed partial class MessageQueue
{
    // The ready messages by id. Built on first use, so that other clusters do not maintain it. Looked up, never enumerated.
    private Dictionary<long, QueueMessage>? _readyById;

    /// <summary>As <see cref="StateTable.Measure"/>. A delivery is free, because the producer is charged for the message.</summary>
    internal long? Measure(StateItem item) => item.Kind switch
    {
        ItemKind.Whole => StateSize.Of(Name),
        ItemKind.Part when _dedup.TryGet(item.Part, out _) => StateSize.Of(item.Part),
        ItemKind.Consumer when _consumers.TryGet(item.Part, out _) => StateSize.Of(item.Part),
        ItemKind.Wait when _waits.TryGet(item.Number, out var wait) => StateSize.Of(wait.Consumer),
        ItemKind.Delivery when _inFlight.TryGet(item.Number, out _) => 0,
        ItemKind.Message when FindAnywhere(item.Number) is { } message => SizeOf(message),
        _ => null,
    };

    /// <summary>Makes a delivered message dead, if the receipt is current.</summary>
    /// <param name="consumer">Replaces the message's last consumer, to show the cause.</param>
    internal void DeadLetter(Receipt receipt, string consumer, in ApplyContext context)
    {
        foreach (var message in Current([receipt]))
        {
            TakeBack(message, acked: false);
            Bury(message with { Consumer = consumer }, context);
        }
    }

    private QueueMessage? FindAnywhere(long id) =>
        (_readyById ??= Browse(MessageState.Ready).ToDictionary(message => message.Id)).GetValueOrDefault(id)
        ?? Find(MessageState.InFlight, id) ?? Find(MessageState.Delayed, id) ?? Find(MessageState.Dead, id);
}
