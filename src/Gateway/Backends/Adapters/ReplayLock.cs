using System.Security.Cryptography;
using System.Text;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Locks;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>A lock of the cluster, which lets one gateway at a time replay a topic.</summary>
internal sealed class ReplayLock(ClusterClient cluster, string name, string owner, long token)
{
    /// <summary>More than twice the longest time between two renewals.</summary>
    private const long TtlMs = 60_000;

    /// <exception cref="RefusedRequestException">Another gateway holds the lock.</exception>
    public static async Task<ReplayLock> AcquireAsync(ClusterClient cluster, string system, string topic, string owner)
    {
        // A caller that may list locks need not be allowed to see the names of topics.
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes($"{system}/{topic}"));
        var name = $"_system/replay/{Convert.ToHexStringLower(digest, 0, 12)}";
        if (cluster.Peek(state => state.LocalMember) is { } member)
        {
            name = ConsortiumTable.PrivatePrefix(member) + name;
        }

        var acquire = new LockAcquire(name, owner, LockMode.Exclusive, TtlMs, WaitMs: 0, Session: null);
        return await cluster.ExecuteAsync(acquire, WriteOptions.None, CancellationToken.None) switch
        {
            CommandResult.LockGranted granted => new(cluster, name, owner, granted.Hold.Token),
            CommandResult.LockHeld => throw Plan.Refuse($"Another gateway is replaying '{topic}'. Nothing was copied."),
            var other => throw Plan.Refuse($"The cluster cannot lock '{topic}' for the replay: {other.GetType().Name}."),
        };
    }

    /// <exception cref="RefusedRequestException">The lock is lost.</exception>
    public async Task RenewAsync()
    {
        var renew = new LockRenew(name, owner, token, TtlMs);
        if (await cluster.ExecuteAsync(renew, WriteOptions.None, CancellationToken.None) is not CommandResult.LockRenewed)
        {
            throw Plan.Refuse("The replay has lost its lock, and has stopped. The next one resumes there.");
        }
    }

    public async Task ReleaseAsync()
    {
        try
        {
            await cluster.ExecuteAsync(new LockRelease(name, owner, token), WriteOptions.None, CancellationToken.None);
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException or DiskFullException)
        {
            // The lock expires, and the result of the replay stands.
        }
    }
}
