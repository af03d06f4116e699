namespace Quorate.Client;

/// <summary>Cancels a handler at its time limit. One that ignores that is abandoned, so that its worker can continue.</summary>
internal sealed class HandlerTimeLimit : IDisposable
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);

    /// <summary>A timer cannot wait much longer.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(49);

    private readonly CancellationTokenSource _passed = new();
    private readonly TimeSpan _limit;

    /// <param name="limit">Null or <see cref="Timeout.InfiniteTimeSpan"/> for none.</param>
    public HandlerTimeLimit(TimeSpan? limit) => _limit = limit <= Longest ? limit.Value : Timeout.InfiniteTimeSpan;

    public CancellationToken Token => _passed.Token;

    public TimeoutException Error() => new($"The handler did not end within its time limit of {_limit:c}.");

    /// <param name="abort">Abandons the handler at once.</param>
    /// <exception cref="TimeoutException">The handler was abandoned after the limit.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> handler, CancellationToken abort)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(abort);
        using var grace = Token.Register(() => abandoned.CancelAfter(Grace));
        _passed.CancelAfter(_limit);
        try
        {
            // A handler can also block before its first await.
            return await Task.Run(handler, CancellationToken.None).WaitAsync(abandoned.Token);
        }
        catch (OperationCanceledException) when (_passed.IsCancellationRequested)
        {
            throw Error();
        }
    }

    public void Dispose() => _passed.Dispose();
}
