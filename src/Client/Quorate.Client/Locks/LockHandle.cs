namespace Quorate.Client;

/// <summary>
/// A lock that is held, or the term of an election that a leader service has won. It renews itself in the background and is
/// given back when disposed.
/// </summary>
public sealed class LockHandle : Lease
{
    private readonly QuorateClient _client;
    private readonly TimeSpan _ttl;
    private readonly TimeSpan _atLeast;
    private readonly TimeProvider _clock;
    private readonly long _grantedBy;
    private readonly Candidacy? _candidate;
    private long? _longerMs;

    internal LockHandle(QuorateClient client, TimeProvider clock, AcquireLockResponse granted, LockOptions options, long sentAt)
        : base(options.Timing, clock, sentAt)
    {
        (_client, _ttl, _atLeast, _clock, _grantedBy) = (client, options.Ttl, options.AtLeast, clock, clock.GetTimestamp());
        Owner = granted.Owner;
        Fence = new LockFence(granted.Name, granted.FencingToken);
        Errors = client.ReporterFor($"Renewing the lock '{Name}'");
    }

    internal LockHandle(QuorateClient client, Candidacy candidate, SyncLock term, LockOptions options, long sentAt)
        : base(options.Timing, BootClock.Instance, sentAt)
    {
        _client = client;
        _clock = BootClock.Instance;
        _candidate = candidate;
        Owner = term.Owner;
        Fence = new LockFence(term.Name, term.Token);
        Errors = client.ReporterFor($"Renewing the term of '{Name}'");
    }

    public string Name => Fence.Lock;

    public string Owner { get; }

    /// <summary>
    /// Acquires nested locks with this handle's owner, so that the cluster can detect a deadlock. A lock that the owner
    /// already holds is reentered. A nested handle is lost with this one. Dispose of each nested handle too.
    /// </summary>
    public LockClient Locks { get; internal set; } = null!;

    /// <summary>For <see cref="QuorateClient.With"/> and for resources that check tokens themselves.</summary>
    public LockFence Fence { get; }

    /// <summary>A lock that its caller never received guarded no work, so it is released regardless of <see cref="LockOptions.AtLeast"/>.</summary>
    internal bool WasHandedOut { get; set; }

    /// <summary>What remains of <see cref="LockOptions.AtLeast"/>. It counts from the response, so it never ends early.</summary>
    private long MinimumMs => (long)Math.Ceiling((_atLeast - _clock.GetElapsedTime(_grantedBy)).TotalMilliseconds);

    /// <summary>Renews it now, and from now on, for longer than it was taken for. A shorter time renews it for as long as before: somebody may count on that.</summary>
    /// <exception cref="LockLostException">It is not held any more.</exception>
    /// <exception cref="NotSupportedException">It is the term of an election.</exception>
    public async Task ExtendAsync(TimeSpan ttl, CancellationToken cancellation = default)
    {
        if (_candidate is not null)
        {
            throw new NotSupportedException("The TTL of an election's term cannot be changed.");
        }

        new LeaseTiming(ttl).Validate();
        ThrowIfLost();
        _longerMs = ttl > _ttl ? (long)ttl.TotalMilliseconds : null;
        try
        {
            await _client.RenewLockAsync(Name, new RenewLockRequest(Owner, Fence.Token, _longerMs ?? (long)_ttl.TotalMilliseconds), cancellation);
        }
        catch (QuorateException refused) when (refused.Code == ErrorCodes.StaleToken)
        {
            throw Refused();
        }
    }

    protected override async Task<Renewal> RenewAsync(CancellationToken cancellation)
    {
        try
        {
            if (_candidate is not null)
            {
                return await _candidate.RenewAsync(new SyncLock(Name, Owner, Fence.Token), cancellation)
                    ? Renewal.Renewed
                    : Renewal.Refused;
            }

            var ttlMs = _atLeast > _ttl ? Math.Max(MinimumMs, _longerMs ?? (long)_ttl.TotalMilliseconds) : _longerMs;
            await _client.RenewLockAsync(Name, new RenewLockRequest(Owner, Fence.Token, ttlMs), cancellation);
            return Renewal.Renewed;
        }
        catch (QuorateException refused) when (refused.Code == ErrorCodes.StaleToken)
        {
            return Renewal.Refused;
        }
        catch (Exception error) when (error is QuorateException or HttpRequestException or IOException)
        {
            return Unanswered(error);
        }
    }

    protected override async Task ReleaseAsync(CancellationToken cancellation)
    {
        try
        {
            if (_candidate is not null)
            {
                await _candidate.ReleaseAsync(new SyncLock(Name, Owner, Fence.Token), cancellation);
                return;
            }

            await (WasHandedOut && MinimumMs is > 0 and var leftMs
                ? _client.RenewLockAsync(Name, new RenewLockRequest(Owner, Fence.Token, leftMs), cancellation)
                : (Task)_client.ReleaseLockAsync(Name, new ReleaseLockRequest(Owner, Fence.Token), cancellation));
        }
        catch (Exception error) when (error is QuorateException or HttpRequestException or IOException or OperationCanceledException)
        {
            // It was lost already, or nobody answers: its time to live ends it.
        }
    }

    protected override LockLostException Loss() => new(Fence);
}
