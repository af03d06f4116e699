namespace Quorate.Client;

/// <summary>The time for which this process leads. By its own clock it ends before the backend grants the lock to another process.</summary>
public sealed class Leadership : Lease
{
    private readonly ICandidate _candidate;
    private readonly SyncLock _held;

    internal Leadership(ICandidate candidate, SyncLock held, LeaseTiming timing, TimeProvider clock, long sentAt)
        : base(timing, clock, sentAt)
    {
        _candidate = candidate;
        _held = held;
    }

    /// <summary>Who leads, as the backend knows it.</summary>
    public string Owner => _held.Owner;

    /// <summary>For resources that refuse the writes of an earlier leader.</summary>
    public LockFence Fence => new(_held.Name, _held.Token);

    internal Task BeginAsync(CancellationToken cancellation) => StartAsync(cancellation);

    protected override async Task<Renewal> RenewAsync(CancellationToken cancellation)
    {
        try
        {
            return await _candidate.RenewAsync(_held, cancellation) ? Renewal.Renewed : Renewal.Refused;
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            return Unanswered(error);
        }
    }

    protected override async Task ReleaseAsync(CancellationToken cancellation)
    {
        try
        {
            await _candidate.ReleaseAsync(_held, cancellation);
        }
        catch (Exception error) when (error is SyncBackendException or QuorateException || Outages.IsTransient(error))
        {
            // It was lost already, or nobody answers: its time to live ends it.
        }
    }

    protected override LockLostException Loss() => new(Fence);
}
