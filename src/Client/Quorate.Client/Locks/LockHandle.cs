namespace Quorate.Client;

/// <summary>A lock that is held. It renews itself in the background and is given back when disposed.</summary>
public sealed class LockHandle : Lease
{
    private readonly QuorateClient _client;
    private readonly TimeSpan _ttl;
    private long? _longerMs;

    internal LockHandle(QuorateClient client, TimeProvider clock, AcquireLockResponse granted, LockOptions options, long sentAt)
        : base(options.Timing, clock, sentAt)
    {
        (_client, _ttl) = (client, options.Ttl);
        Owner = granted.Owner;
        Fence = new LockFence(granted.Name, granted.FencingToken);
    }

    public string Name => Fence.Lock;

    public string Owner { get; }

    /// <summary>For <see cref="QuorateClient.With"/> and for resources that check tokens themselves.</summary>
    public LockFence Fence { get; }

    /// <summary>Renews it now, and from now on, for longer than it was taken for. A shorter time renews it for as long as before: somebody may count on that.</summary>
    /// <exception cref="LockLostException">It is not held any more.</exception>
    public async Task ExtendAsync(TimeSpan ttl, CancellationToken cancellation = default)
    {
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
            await _client.RenewLockAsync(Name, new RenewLockRequest(Owner, Fence.Token, _longerMs), cancellation);
            return Renewal.Renewed;
        }
        catch (QuorateException refused) when (refused.Code == ErrorCodes.StaleToken)
        {
            return Renewal.Refused;
        }
        catch (Exception error) when (error is QuorateException or HttpRequestException or IOException)
        {
            return Renewal.Unanswered;
        }
    }

    protected override async Task ReleaseAsync(CancellationToken cancellation)
    {
        try
        {
            await _client.ReleaseLockAsync(Name, new ReleaseLockRequest(Owner, Fence.Token), cancellation);
        }
        catch (Exception error) when (error is QuorateException or HttpRequestException or IOException or OperationCanceledException)
        {
            // It was lost already, or nobody answers: its time to live ends it.
        }
    }

    protected override LockLostException Loss() => new(Fence);
}
