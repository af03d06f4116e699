using System.Text.Json;

namespace Quorate.Extensions;

/// <summary>Implement <see cref="IQueueHandler{TMessage}"/>.</summary>
public interface IQueueHandler
{
    internal Task DispatchAsync(DeliveredMessage delivery, QuorateJson json, CancellationToken cancellation);
}

/// <summary>Handles the messages of a queue. Each message gets an instance in a scope of its own.</summary>
/// <typeparam name="TMessage">The type of the body. A body that cannot be converted becomes a dead letter.</typeparam>
public interface IQueueHandler<in TMessage> : IQueueHandler
{
    /// <summary>
    /// Returning acknowledges the message. After an exception it is delivered again, unless that is a
    /// <see cref="PermanentFailureException"/>.
    /// </summary>
    /// <param name="delivery">The message's id, headers and number of deliveries.</param>
    public Task HandleAsync(TMessage message, DeliveredMessage delivery, CancellationToken cancellation);

    Task IQueueHandler.DispatchAsync(DeliveredMessage delivery, QuorateJson json, CancellationToken cancellation)
    {
        TMessage message;
        try
        {
            message = json.Read<TMessage>(delivery.Body);
        }
        catch (JsonException error)
        {
            throw new PermanentFailureException($"The body is not a valid {typeof(TMessage).Name}.", error);
        }

        return HandleAsync(message, delivery, cancellation);
    }
}
