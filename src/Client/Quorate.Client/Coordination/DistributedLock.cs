namespace Quorate.Client.Coordination;

internal sealed class DistributedLock(QuorateClient client) : IDistributedLock
{
    public async Task<LockHandle> AcquireAsync(string resource, TimeSpan ttl, CancellationToken cancellation = default)
    {
        while (true)
        {
            if (await client.Locks.TryAcquireAsync(resource, new LockOptions { Ttl = ttl, Wait = LockOptions.LongestWait }, cancellation) is { } guard)
            {
                return guard;
            }
        }
    }

    public Task<LockHandle?> TryAcquireAsync(string resource, TimeSpan ttl, CancellationToken cancellation = default) =>
        client.Locks.TryAcquireAsync(resource, new LockOptions { Ttl = ttl }, cancellation);

    public Task RenewAsync(LockHandle guard, TimeSpan ttl, CancellationToken cancellation = default) => guard.ExtendAsync(ttl, cancellation);

    public async Task<LockView?> GetStatusAsync(string resource, CancellationToken cancellation = default) =>
        await client.GetLockAsync(resource, cancellation).OrNullAsync() is { Holders.Count: > 0 } held ? held : null;

    public Task<IReadOnlyList<LockView>> ListLocksAsync(CancellationToken cancellation = default) =>
        Answers.AllAsync(cursor => client.ListLocksAsync(limit: Answers.PageSize, cursor: cursor, cancellation: cancellation));
}
