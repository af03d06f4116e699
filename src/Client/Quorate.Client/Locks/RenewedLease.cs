namespace Quorate.Client;

/// <summary>A lease whose requests are given as functions.</summary>
/// <param name="renew">False, or a <see cref="QuorateException"/>, when it is refused.</param>
/// <param name="release">Null: its user's own report ends it.</param>
internal sealed class RenewedLease(LockFence fence, TimeSpan ttl, long sentAt, Func<CancellationToken, Task<bool>> renew, Func<CancellationToken, Task>? release = null)
    : Lease(new LeaseTiming(ttl), BootClock.Instance, sentAt)
{
    protected override async Task<Renewal> RenewAsync(CancellationToken cancellation)
    {
        try
        {
            return await renew(cancellation) ? Renewal.Renewed : Renewal.Refused;
        }
        catch (Exception error) when (error is QuorateException || Outages.IsTransient(error))
        {
            cancellation.ThrowIfCancellationRequested();
            if (Outages.IsTransient(error))
            {
                return Unanswered(error);
            }

            // These two statuses are the loss itself. Any other, as for a revoked token, is its cause.
            if (error is not QuorateException { Problem.Status: 404 or 409 })
            {
                Errors.Report(error);
            }

            return Renewal.Refused;
        }
    }

    protected override async Task ReleaseAsync(CancellationToken cancellation) =>
        await (release?.Invoke(cancellation) ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    protected override LockLostException Loss() => new(fence);
}
