namespace Quorate.Server.Security.Access;

/// <summary>
/// Gives each caller the result of a fetch that begins after its call. Waiting callers share that fetch, and a pause
/// follows each one, so unauthenticated requests cannot raise the rate.
/// </summary>
internal sealed class SharedFetch<T>(TimeSpan pause, Func<Task<T>> fetch)
{
    private readonly Lock _gate = new();
    private Task _paused = Task.CompletedTask;
    private Task<T>? _next;

    public Task<T> NextAsync()
    {
        lock (_gate)
        {
            if (_next is null)
            {
                _next = FetchAfterAsync(_paused);
                _paused = PauseAfterAsync(_next);
            }

            return _next;
        }
    }

    private async Task<T> FetchAfterAsync(Task paused)
    {
        await paused.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_gate)
        {
            _next = null;
        }

        return await fetch();
    }

    private async Task PauseAfterAsync(Task fetched)
    {
        await fetched.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(pause);
    }
}
