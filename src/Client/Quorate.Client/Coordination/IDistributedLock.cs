namespace Quorate.Client.Coordination;

/// <summary>Mutual exclusion with fencing tokens. The guard, a <see cref="LockHandle"/>, renews itself and gives the lock back when it is disposed.</summary>
public interface IDistributedLock
{
    /// <summary>Waits in line until the lock is granted. <paramref name="ttl"/>, 100 ms to a day, is how long it outlives its holder.</summary>
    Task<LockHandle> AcquireAsync(string resource, TimeSpan ttl, CancellationToken cancellation = default);

    /// <summary>As <see cref="AcquireAsync"/>, but null when somebody holds it.</summary>
    Task<LockHandle?> TryAcquireAsync(string resource, TimeSpan ttl, CancellationToken cancellation = default);

    /// <summary>Renews it now, and from now on, for <paramref name="ttl"/>, but never for less than it was taken for. Throws <see cref="LockLostException"/> when it is not held any more.</summary>
    Task RenewAsync(LockHandle guard, TimeSpan ttl, CancellationToken cancellation = default);

    /// <summary>Who holds it and who waits; null when it is free.</summary>
    Task<LockView?> GetStatusAsync(string resource, CancellationToken cancellation = default);

    /// <summary>All locks that are held or waited for, by name.</summary>
    Task<IReadOnlyList<LockView>> ListLocksAsync(CancellationToken cancellation = default);
}
