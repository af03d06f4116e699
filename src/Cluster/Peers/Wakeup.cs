namespace Quorate.Peers;

/// <summary>An auto-reset event for one asynchronous waiter. The waiter never resumes on the thread that sets it.</summary>
internal sealed class Wakeup
{
    private volatile TaskCompletionSource _set = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Set() => _set.TrySetResult();

    /// <summary>Returns when the event is set, the time has passed or the token is cancelled. Never throws.</summary>
    public async Task WaitAsync(TimeSpan timeout, CancellationToken ct)
    {
        await _set.Task.WaitAsync(timeout, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_set.Task.IsCompleted)
        {
            _set = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }
}
