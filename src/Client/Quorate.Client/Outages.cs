namespace Quorate.Client;

/// <summary>For what runs as long as the application does: a gateway or a quorum that is away is waited for.</summary>
internal static class Outages
{
    /// <summary>How long a request waits at the gateway: less than proxies allow.</summary>
    public const int LongPollMs = 20_000;

    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(2 * LongPollMs);

    /// <summary>Whether asking again can help.</summary>
    public static bool IsTransient(Exception error) =>
        error is HttpRequestException or IOException or OperationCanceledException
            or QuorateException { Problem.Status: 424 or 429 or >= 500 } or QuorateException { AwaitsNewToken: true };

    /// <summary>Asks until there is an answer, with pauses that grow from 50 ms to 3 s. Only for what may be asked twice.</summary>
    public static async Task<T> OutlastAsync<T>(Func<CancellationToken, Task<T>> ask, CancellationToken cancellation, Action<Exception>? failed = null)
    {
        for (var pause = TimeSpan.FromMilliseconds(50); ; pause = RetryDelay.Next(pause, TimeSpan.FromSeconds(3)))
        {
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            attempt.CancelAfter(Patience);
            try
            {
                return await ask(attempt.Token);
            }
            catch (Exception error) when (IsTransient(error))
            {
                cancellation.ThrowIfCancellationRequested();
                failed?.Invoke(error);
                await Task.Delay(pause * ((1 + Random.Shared.NextDouble()) / 2), cancellation);
            }
        }
    }
}
