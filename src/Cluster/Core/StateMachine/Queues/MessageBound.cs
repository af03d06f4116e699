namespace Quorate.Core.StateMachine.Queues;

/// <summary>
/// Separates the messages that a preview has counted from those that arrived later. A message arrives in a state
/// when it is enqueued, which gives it a higher id, or when it comes from another state, which gives it a later time.
/// </summary>
/// <param name="LastId">The highest id among the counted messages.</param>
/// <param name="LastSince">The latest <see cref="QueueMessage.Since"/> among them.</param>
public readonly record struct MessageBound(long LastId, HlcTimestamp LastSince)
{
    /// <summary>It depends only on the messages, so that two previews of an unchanged queue give one request.</summary>
    public static MessageBound Of(IEnumerable<QueueMessage> messages)
    {
        var lastId = 0L;
        var lastSince = 0L;
        foreach (var message in messages)
        {
            lastId = Math.Max(lastId, message.Id);
            lastSince = Math.Max(lastSince, message.Since.Value);
        }

        return new MessageBound(lastId, new HlcTimestamp(lastSince));
    }

    public bool Includes(QueueMessage message) => message.Id <= LastId && message.Since <= LastSince;
}
