using System.Diagnostics;
using Quorate.Core.StateMachine.Access;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Security.Access;

/// <summary>
/// Keeps a gateway's own token valid for as long as the gateway runs. The token expires in lease time, which stops without a
/// quorum, so it still works during an outage. A token that was issued without expiry is neither renewed nor revoked.
/// </summary>
/// <param name="ttlMs">Null: new tokens are permanent.</param>
internal sealed class TokenLease(ClusterClient cluster, long? ttlMs)
{
    private const int RenewalsPerTtl = 3;

    /// <summary>A gateway must also stop promptly without a quorum.</summary>
    private static readonly TimeSpan RevocationLimit = TimeSpan.FromSeconds(2);

    private long? _renewedAt;

    /// <summary>Adds the expiry to the command that issues a token.</summary>
    public AccessPut Limit(AccessPut issue)
    {
        _renewedAt = Stopwatch.GetTimestamp();
        return issue with { TtlMs = ttlMs };
    }

    /// <returns>The time until the next renewal is due.</returns>
    public async Task<TimeSpan> RenewAsync(string token, CancellationToken cancel)
    {
        if (ttlMs is not { } ttl || cluster.Peek(state => Leased(state, token)) is null)
        {
            return Timeout.InfiniteTimeSpan;
        }

        var interval = TimeSpan.FromMilliseconds(ttl / RenewalsPerTtl);
        var remaining = _renewedAt is { } at ? interval - Stopwatch.GetElapsedTime(at) : TimeSpan.Zero;
        if (remaining > TimeSpan.Zero)
        {
            return remaining;
        }

        if (await cluster.ReadAsync(state => Leased(state, token), cancel) is not { } entry)
        {
            return interval;
        }

        var result = await cluster.ExecuteAsync(new AccessPut(entry.Kind, entry.Name, entry.Values, ttl), WriteOptions.None, cancel);
        if (result is AccessResult.Written { Existed: false })
        {
            // An administrator revoked the token after the read, and the renewal has created it again.
            await cluster.ExecuteAsync(new AccessDelete(entry.Kind, entry.Name), WriteOptions.None, cancel);
        }

        _renewedAt = Stopwatch.GetTimestamp();
        return interval;
    }

    /// <summary>If the revocation fails, the token expires instead.</summary>
    public async Task RevokeAsync(string? token, WriteOptions options)
    {
        if (ttlMs is null || cluster.Peek(state => Leased(state, token)) is not { } entry)
        {
            return;
        }

        using var limit = new CancellationTokenSource(cluster.Deadlines.Of(RevocationLimit));
        Task revocation = cluster.ExecuteAsync(new AccessDelete(entry.Kind, entry.Name), options, limit.Token);
        await revocation.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static AccessEntry? Leased(ClusterState state, string? token)
    {
        var entry = state.Access.Get(AccessKind.Token, AccessDirectory.IdOf(token) ?? "");

        // A fourth value is the fixed end of a token that an administrator issued and put into the file.
        return entry is { ExpiresAt: not null, Values.Count: 3 } ? entry : null;
    }
}
