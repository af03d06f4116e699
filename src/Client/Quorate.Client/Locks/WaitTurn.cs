using System.Collections.Concurrent;

namespace Quorate.Client;

/// <summary>
/// Lets one task at a time wait for a lock in the name of an owner. The cluster takes a second waiting request for a
/// retry, and gives both one hold, which the first release would end.
/// </summary>
internal sealed class WaitTurn((string Owner, string Locks) key) : IDisposable
{
    private static readonly ConcurrentDictionary<(string Owner, string Locks), Task> Current = new();

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <returns>How long the request may still wait. Zero if the turn did not come in time.</returns>
    public async Task<TimeSpan> TakeAsync(TimeSpan wait, TimeProvider clock, CancellationToken cancellation)
    {
        var start = clock.GetTimestamp();
        var left = wait;
        while (left > TimeSpan.Zero)
        {
            var other = Current.GetOrAdd(key, _ended.Task);
            if (other == _ended.Task)
            {
                return left;
            }

            await other.WaitAsync(left, clock, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            left = wait - clock.GetElapsedTime(start);
        }

        return TimeSpan.Zero;
    }

    public void Dispose()
    {
        Current.TryRemove(KeyValuePair.Create(key, (Task)_ended.Task));
        _ended.TrySetResult();
    }
}
