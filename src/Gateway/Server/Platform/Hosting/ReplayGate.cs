using System.Runtime.CompilerServices;

namespace Quorate.Gateway.Hosting;

/// <summary>
/// While a mirror replays the log (<see cref="ClusterClient.IsReplaying"/>), it passes through past states. Nothing may sample, publish or alert from them.
/// This class lists what a gateway observes without the mirror. Every other metric and rule is withheld, including those that are added later.
/// </summary>
internal static class ReplayGate
{
    /// <summary>Prefixes of the metrics that come from the nodes, from external systems or from the gateway's own work.</summary>
    private static readonly string[] ObservedMetrics =
    [
        "quorate_state_loading", "quorate_problems", "quorate_has_quorum", "quorate_fault_tolerance", "quorate_node_", "quorate_consensus_",
        "quorate_member_voting", "quorate_member_missed_votes", "quorate_member_lag_blocks", "quorate_member_diverged", "quorate_system_", "quorate_redis_",
        "quorate_commands_", "quorate_reads_", "quorate_write_", "quorate_pending_", "quorate_ignored_input_",
    ];

    /// <summary>Prefixes of the problem kinds that have the same sources. A custom rule can only see observed metrics.</summary>
    private static readonly string[] ObservedProblems =
    [
        ProblemKinds.NoQuorum, ProblemKinds.NoSpareVoter, ProblemKinds.NodeAway, ProblemKinds.MemberMissingVotes, ProblemKinds.StateDiverged,
        ProblemKinds.ClockOff, ProblemKinds.CertificateEnding, ProblemKinds.ChannelFailing, ProblemKinds.RedisAway, ProblemKinds.Custom,
        "disk_", "system_", "reader_", "jobs_",
    ];

    public static bool MetricNeedsMirror(string name) => !HasPrefix(name, ObservedMetrics);

    /// <param name="kind">One of <see cref="ProblemKinds"/>.</param>
    public static bool NeedsMirror(string kind) => !HasPrefix(kind, ObservedProblems);

    /// <summary>Whether the mirror follows a leader. Only then does a missing record prove anything, and only then can a change be replicated.</summary>
    public static bool IsCurrent(this ClusterClient cluster) => cluster is { HasLeader: true, IsReplaying: false };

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

    private static bool HasPrefix(string name, string[] prefixes) => Array.Exists(prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));
}
