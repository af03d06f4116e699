namespace Quorate.Client;

/// <summary>
/// A candidate in an election. Each campaign waits for a third of the TTL, so that the next one keeps the place in the queue.
/// </summary>
internal sealed class Candidacy(QuorateClient client, string election, string owner, TimeSpan ttl) : ICandidate, IAsyncDisposable
{
    private const string WithoutExclusion = "Below log format 12, a program of version 0.9.0 can lead through a lock "
        + "of this name at the same time. Finish the cluster's upgrade, or choose a LeaderPrimitive.";

    private static readonly TimeSpan ResignPatience = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Null while this process is not waiting. Each term has another name, so that a term that was lost is never resumed.
    /// </summary>
    private string? _waitingAs;

    public static string DefaultOwner => $"{Environment.MachineName}/{Environment.ProcessId}";

    /// <summary>
    /// Whether the program has left the primitive to the default. Built with 0.9.0, the same program leads through a
    /// lock, so this one must not lead unless the cluster excludes that lock.
    /// </summary>
    public bool RequiresExclusion { get; init; }

    public async Task<SyncLock?> TryAcquireAsync(CancellationToken cancellation)
    {
        var candidate = _waitingAs ??= $"{owner}/{Guid.NewGuid():N}";
        var ttlMs = (long)ttl.TotalMilliseconds;
        var request = new CampaignRequest(candidate, TtlMs: ttlMs, WaitMs: Math.Min(ttlMs / 3, Outages.LongPollMs));
        try
        {
            var standing = await client.CampaignAsync(election, request, cancellation);
            if (RequiresExclusion && !standing.ExcludesLock)
            {
                _waitingAs = null;
                await ResignAsync(candidate, cancellation);
                throw new QuorateException(QuorateException.ProblemOf(
                    409, "The cluster is being upgraded", WithoutExclusion, ErrorCodes.ClusterUpgrading));
            }

            if (standing.FencingToken is not { } token)
            {
                return null;
            }

            _waitingAs = null;
            return new SyncLock(election, candidate, token);
        }
        catch (QuorateException over) when (
            over.Code == ErrorCodes.ResultUnavailable || (over.Code == ErrorCodes.StaleToken && !client.IsFenced))
        {
            // An attempt whose response was lost began a candidacy, which has ended since.
            return null;
        }
    }

    public async Task<bool> RenewAsync(SyncLock term, CancellationToken cancellation)
    {
        try
        {
            await client.RenewTermAsync(election, new RenewTermRequest(term.Owner, term.Token), cancellation);
            return true;
        }
        catch (QuorateException refused) when (refused.Code == ErrorCodes.StaleToken)
        {
            return false;
        }
    }

    public Task ReleaseAsync(SyncLock term, CancellationToken cancellation) =>
        client.ResignAsync(election, new ResignRequest(term.Owner), cancellation: cancellation);

    /// <summary>Leaves the queue. If that fails, the candidacy ends with its TTL.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_waitingAs is null)
        {
            return;
        }

        using var patience = new CancellationTokenSource(ResignPatience);
        await ResignAsync(_waitingAs, patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ResignAsync(string candidate, CancellationToken cancellation) =>
        await client.ResignAsync(election, new ResignRequest(candidate), cancellation: cancellation);
}
