namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>
/// A request that the gateway sends and the worker executes. The record and its result cross the pipe as JSON, so a new call needs no registration.
/// Only <see cref="RunAsync"/> may use the native library.
/// </summary>
internal abstract record KafkaCall<TResult> : IKafkaCall
{
    /// <summary>Runs in the worker, concurrently with other calls. A <c>KafkaException</c> reaches the caller with the broker's error.</summary>
    /// <param name="cancel">Cancelled when the caller stops waiting. If the call does not end within 30 s after that, the worker is restarted.</param>
    public abstract Task<TResult> RunAsync(KafkaSession session, CancellationToken cancel);

    async Task<byte[]> IKafkaCall.RespondAsync(KafkaSession session, CancellationToken cancel) => PipeJson.Write(await RunAsync(session, cancel));
}

internal interface IKafkaCall
{
    Task<byte[]> RespondAsync(KafkaSession session, CancellationToken cancel);
}
