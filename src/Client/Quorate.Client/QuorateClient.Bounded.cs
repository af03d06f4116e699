namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>As <see cref="GetLockAsync"/>, but lists only the first waiters and holders. The view's counts have the totals.</summary>
    /// <param name="maxHolders">Null lists all holders.</param>
    /// <exception cref="QuorateException"><c>lock_not_found</c> if the lock has no holders or waiters.</exception>
    public Task<LockView> GetBoundedLockAsync(string name, int maxWaiters, int? maxHolders = null, CancellationToken cancellation = default) =>
        GetAsync<LockView>(WithQuery(Routes.Lock(name), ("maxWaiters", Text(maxWaiters)), ("maxHolders", Text(maxHolders))), cancellation);

    /// <summary>As <see cref="GetElectionAsync"/>, but lists only the first candidates. <see cref="ElectionView.WaitingCount"/> has the total.</summary>
    /// <exception cref="QuorateException"><c>election_not_found</c> if the election never had a candidate, or is no longer retained.</exception>
    public Task<ElectionView> GetBoundedElectionAsync(string name, int maxWaiters, CancellationToken cancellation = default) =>
        GetAsync<ElectionView>(WithQuery(Routes.ElectionOf(name), ("maxWaiters", Text(maxWaiters))), cancellation);
}
