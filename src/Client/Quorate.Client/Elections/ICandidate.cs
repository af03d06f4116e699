namespace Quorate.Client;

/// <summary>The requests with which one process competes for a <see cref="LeaderPrimitive"/>.</summary>
internal interface ICandidate
{
    /// <returns>The term; null while another process leads.</returns>
    Task<SyncLock?> TryAcquireAsync(CancellationToken cancellation);

    /// <returns>False if the term has ended.</returns>
    Task<bool> RenewAsync(SyncLock term, CancellationToken cancellation);

    Task ReleaseAsync(SyncLock term, CancellationToken cancellation);
}

internal sealed class LockCandidate(ISyncBackend backend, string name, string owner, TimeSpan ttl) : ICandidate
{
    public Task<SyncLock?> TryAcquireAsync(CancellationToken cancellation) =>
        backend.TryAcquireLockAsync(name, owner, ttl, cancellation);

    public Task<bool> RenewAsync(SyncLock term, CancellationToken cancellation) => backend.RenewLockAsync(term, ttl, cancellation);

    public Task ReleaseAsync(SyncLock term, CancellationToken cancellation) => backend.ReleaseLockAsync(term, cancellation);
}
