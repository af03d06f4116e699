using System.Diagnostics;
using Medallion.Threading;

namespace Quorate.Extensions;

/// <summary>Locks for code that is written against DistributedLock.Core. They renew themselves and are not reentrant; each handle is a <see cref="QuorateLockHandle"/>.</summary>
public sealed class QuorateLockProvider : IDistributedLockProvider
{
    /// <summary>How much longer than its wait a gateway may take to answer.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(15);

    private readonly LockClient _locks;
    private readonly LockOptions _options;

    /// <param name="ttl">See <see cref="LockOptions.Ttl"/>.</param>
    /// <param name="maxHold">See <see cref="LockOptions.MaxHold"/>.</param>
    public QuorateLockProvider(QuorateClient client, TimeSpan? ttl = null, TimeSpan? maxHold = null)
    {
        var options = new LockOptions { MaxHold = maxHold };
        _locks = client.Locks;
        _options = options with { Ttl = ttl ?? options.Ttl };
        _options.Validate();
    }

    public IDistributedLock CreateLock(string name) => new NamedLock(_locks, Calls.Name(name), _options);

    private sealed class NamedLock(LockClient locks, string name, LockOptions options) : IDistributedLock
    {
        public string Name => name;

        public IDistributedSynchronizationHandle Acquire(TimeSpan? timeout, CancellationToken cancellationToken) => Calls.Block(() => AcquireAsync(timeout, cancellationToken).AsTask());

        public IDistributedSynchronizationHandle? TryAcquire(TimeSpan timeout, CancellationToken cancellationToken) => Calls.Block(() => TryAcquireAsync(timeout, cancellationToken).AsTask());

        public async ValueTask<IDistributedSynchronizationHandle> AcquireAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
            await TryAcquireAsync(timeout ?? Timeout.InfiniteTimeSpan, cancellationToken) ?? throw new TimeoutException($"The lock '{name}' was not free within {timeout}.");

        public async ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(TimeSpan timeout, CancellationToken cancellationToken)
        {
            timeout = timeout == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : timeout;
            ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
            var waited = Stopwatch.StartNew();
            while (true)
            {
                var wait = TimeSpan.FromTicks(Math.Clamp((timeout - waited.Elapsed).Ticks, 0, LockOptions.LongestWait.Ticks));
                try
                {
                    var held = await Calls.InTimeAsync(cancel => locks.TryAcquireAsync(name, options with { Wait = wait }, cancel), cancellationToken, wait + Grace);
                    if (held is not null || wait < LockOptions.LongestWait)
                    {
                        return held is null ? null : new QuorateLockHandle(held);
                    }
                }
                catch (Exception error) when ((error is LockLostException || Calls.IsOutage(error)) && waited.Elapsed < timeout)
                {
                    await Task.Delay(Calls.Pause, cancellationToken);
                }
            }
        }
    }
}

/// <summary>A held lock, with the fencing token for which the interface has no place.</summary>
public sealed class QuorateLockHandle(LockHandle held) : IDistributedSynchronizationHandle
{
    public LockFence Fence => held.Fence;

    public CancellationToken HandleLostToken => held.LostToken;

    public ValueTask DisposeAsync() => held.DisposeAsync();

    public void Dispose() => Calls.Block(() => DisposeAsync().AsTask());
}
