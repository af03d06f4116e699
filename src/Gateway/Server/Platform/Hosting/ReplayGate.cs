using System.Runtime.CompilerServices;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// While a mirror replays the log (<see cref="ClusterClient.IsReplaying"/>), it passes through past states. Nothing may sample, publish or alert from them.
/// This class lists what a gateway observes without the mirror. Every other metric is withheld, including those that are added
/// later.
/// </summary>
internal static class ReplayGate
{
    /// <summary>Prefixes of the metrics that come from the nodes, from external systems or from the gateway's own work.</summary>
    private static readonly string[] ObservedMetrics =
    [
        "quorate_state_loading", "quorate_problems", "quorate_has_quorum", "quorate_fault_tolerance", "quorate_node_", "quorate_consensus_",
        "quorate_member_voting", "quorate_member_missed_votes", "quorate_member_lag_blocks", "quorate_member_diverged", "quorate_system_", "quorate_redis_",
        "quorate_commands_", "quorate_reads_", "quorate_write_", "quorate_pending_",
    ];

    public static bool MetricNeedsMirror(string name) =>
        !Array.Exists(ObservedMetrics, prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Whether the mirror follows a leader. Only then does a missing record prove anything, and only then can a change be replicated.</summary>
    public static bool IsCurrent(this ClusterClient cluster) => cluster is { HasLeader: true, IsReplaying: false };

    /// <summary>The time of the mirror's last entry if a node has committed later ones; otherwise null.</summary>
    public static DateTimeOffset? BehindSince(this ClusterClient cluster)
    {
        var committed = cluster.Links.OfType<TcpNodeLink>().Select(link => link.Status)
            .Where(status => status?.Term == cluster.Leader?.Term).Max(status => status?.CommitIndex.Value);
        return cluster.Peek(state => state.AppliedIndex.Value < committed ? Times.Of(state.Time) : (DateTimeOffset?)null);
    }

    /// <summary>Waits briefly until the mirror has what other gateways have written. Without a quorum, it stays as it is.</summary>
    public static async Task TryCatchUpAsync(this ClusterClient cluster)
    {
        using var deadline = new CancellationTokenSource(cluster.Deadlines.Of(TimeSpan.FromSeconds(3)));
        try
        {
            if (cluster.IsCurrent())
            {
                await cluster.ReadAsync(state => state.AppliedIndex, deadline.Token);
            }
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException or OperationCanceledException)
        {
            // The caller also works without a quorum.
        }
    }

    /// <summary>The progress of the replay; null while the mirror is current.</summary>
    public static StateLoading? Loading(this ClusterClient cluster) =>
        cluster.Peek(state => cluster.IsReplaying ? new StateLoading(state.AppliedIndex.Value, cluster.ReplayTarget?.Value) : null);

    /// <summary>Skips the ticks of a sampler during a replay.</summary>
    /// <param name="ticks">The seconds since the previous tick. The next tick includes the skipped time, so that rates stay true.</param>
    public static async IAsyncEnumerable<double> WhileCurrent(
        this IAsyncEnumerable<double> ticks, ClusterClient cluster, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        var elapsed = 0.0;
        await foreach (var seconds in ticks.WithCancellation(cancel))
        {
            elapsed += seconds;
            if (!cluster.IsReplaying)
            {
                yield return elapsed;
                elapsed = 0;
            }
        }
    }
}
