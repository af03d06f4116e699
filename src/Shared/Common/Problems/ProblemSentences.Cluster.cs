using static Quorate.Common.Problems.Counts;
using static System.FormattableString;

namespace Quorate.Common.Problems;

internal static partial class ProblemSentences
{
    private static string? OfQuorum(string kind, QuorumEvidence quorum, Tense t) => (kind, quorum) switch
    {
        (ProblemKinds.NoQuorum, { IsStalled: true }) =>
            $"Committed entries {t.Are} not applied, so writes {t["time", "timed"]} out.",
        (ProblemKinds.NoQuorum, { LogBackend: { } address }) => $"Writes {t.Are} blocked by the log backend at {address}.",
        (ProblemKinds.NoQuorum, { Leader: { } leader }) =>
            $"Gateway {quorum.Gateway} {t["does", "did"]} not reach the leader, {leader}, so it {t.Rejects} writes.",
        (ProblemKinds.NoQuorum, { Gateway: { } gateway }) =>
            $"Gateway {gateway} {t["reaches", "reached"]} no node, so it {t.Rejects} writes.",
        (ProblemKinds.NoQuorum, _) => $"The cluster {t.Has} no quorum, so writes {t.Are} rejected.",
        (ProblemKinds.NoSpareVoter, { BrokenLink: { } link }) =>
            $"The leader's failure {t.Can} stop writes: {FaultOf(link, quorum.IsLinkSlow, t)}.",
        (ProblemKinds.NoSpareVoter, { HealthyVoters: null }) => $"The spare voters {t.Cannot} be counted without a leader.",
        (ProblemKinds.NoSpareVoter, { IsStopCertain: false }) =>
            $"One more failure {t.Can} stop writes: {quorum.HealthyVoters} of {quorum.Voters} voters {t.Are} healthy.",
        (ProblemKinds.NoSpareVoter, _) => $"One more failure {t["will", "would"]} stop writes: "
            + $"{quorum.HealthyVoters} of {quorum.Voters} voters {t.Are} healthy.",
        (ProblemKinds.LeadersLost, _) =>
            $"The leader {t.Is} unstable: it was lost {quorum.LeadersLost} times within 10 minutes.",
        _ => null,
    };

    private static string FaultOf(LinkEnds link, bool isSlow, Tense t)
    {
        var way = $"from {link.From} to {link.To}";
        return isSlow ? $"the link {way} {t.Is} too slow for an election" : $"there {t.Is} no contact {way}";
    }

    private static string? OfNode(string kind, string? name, NodeEvidence node, Tense t) => kind switch
    {
        ProblemKinds.NodeAway when node.Organization is not null => OfAbsentMember(name, node, t),
        ProblemKinds.NodeAway => $"{name} {t.Is} {AbsenceOf(node)}.",
        ProblemKinds.NodeBehind when node.EndangersWrites =>
            $"{name} {t.Is} {LagOf(node)}. One more failure {t.Can} stop writes.",
        ProblemKinds.NodeBehind => $"{name} {t.Is} {LagOf(node)}.",
        ProblemKinds.DiskFull =>
            $"The disk of {name} {t.Is} full and {t["accepts", "accepted"]} no new entries: {FreeOf(node)}.",
        ProblemKinds.DiskLow => $"The disk of {name} {t.Is} nearly full: {FreeOf(node)}.",
        ProblemKinds.DiskSlow =>
            Invariant($"The disk of {name} {t.Is} slow: fsync {t["takes", "took"]} {node.FsyncP99Ms:0} ms (p99)."),
        ProblemKinds.ClockOff => $"{name} {t.Has} clock skew: its clock {t.Is} {SkewOf(node.ClockAheadMs ?? 0)}.",
        ProblemKinds.NodeTooSmall =>
            $"{name} {t.Has} too little memory for the replicated state and {t.Cannot} become a voter.",
        ProblemKinds.ChunksMissing => $"{name} {t.Is} missing {Many(node.Chunks, "blob chunk")}.",
        ProblemKinds.ChunksDamaged => $"{name} {t.Has} {Many(node.Chunks, "corrupt blob chunk")} that could not be repaired.",
        _ => null,
    };

    private static string AbsenceOf(NodeEvidence node) => node switch
    {
        { Condition: NodeConditions.NotReachable } => $"not reachable from gateway {node.Gateway}",
        { Condition: NodeConditions.Partitioned, LacksQuorum: true } => "partitioned from other voters",
        { Condition: NodeConditions.Partitioned } => "partitioned from the leader",
        { IsStopped: true } => "down (stopped)",
        _ => "down (not responding)",
    };

    private static string LagOf(NodeEvidence node)
    {
        if (node.Condition == NodeConditions.CatchingUp)
        {
            return "catching up";
        }

        if (node is not { LagSeconds: >= 1 and var seconds, LagEntries: { } entries })
        {
            return "behind the leader";
        }

        var bound = node.IsLagAtLeast ? "over " : "";
        return Invariant($"{bound}{seconds:N0} s ({entries:N0} {(entries == 1 ? "entry" : "entries")}) behind the leader");
    }

    private static string FreeOf(NodeEvidence node) => Invariant($"{node.FreeBytes >> 20:N0} MiB free");

    private static string SkewOf(long aheadMs) =>
        Invariant($"{Math.Abs(aheadMs) / 1000.0:0.0} s {(aheadMs > 0 ? "fast" : "slow")}");

    private static string? OfCluster(string kind, ClusterEvidence cluster, Tense t) => kind switch
    {
        ProblemKinds.QuotaFull => $"{UseOf(cluster, t)} Writes that add data {t.Are} rejected.",
        ProblemKinds.QuotaNear => $"{UseOf(cluster, t)} At 100%, writes that add data {t.Are} rejected.",
        ProblemKinds.LogUntrimmed when cluster.LogBackend is { } address =>
            $"The log in {address} {t.Cannot} be trimmed and {t["keeps", "kept"]} growing.",
        ProblemKinds.LogUntrimmed => $"Old blocks {t.Cannot} be trimmed, because the snapshot failed.",
        ProblemKinds.BackupOld => Invariant($"No backup {t.Has} been taken for {cluster.BackupAgeHours:0} hours."),
        ProblemKinds.TimeAhead => OfTime(cluster, t),
        ProblemKinds.FormatOld => OfFormat(cluster, t),
        _ => null,
    };

    private static string UseOf(ClusterEvidence cluster, Tense t) =>
        Invariant($"The replicated state {t["uses", "used"]} {100 * cluster.QuotaShare:0}% of its quota.");

    private static string OfTime(ClusterEvidence cluster, Tense t)
    {
        var data = cluster.IsOfDocuments ? "documents" : "data";
        var until = Invariant($"{cluster.AheadSeconds:N0} s ahead of this gateway's clock");
        return $"The cluster {t["dates", "dated"]} new {data} {until}, and {t.Cannot} set that time back. "
            + $"Their ages {t.Are} wrong.";
    }

    private static string OfFormat(ClusterEvidence cluster, Tense t)
    {
        var effect = cluster.RejectsWrites ? $", so writes {t.Are} rejected" : "";
        var sentence = $"The log format {t.Is} {cluster.Format} and {t.Cannot} be raised to {cluster.NewestFormat}{effect}.";

        // The obstacles are written in the present tense.
        return t.IsPast ? sentence : $"{sentence} {string.Join(' ', cluster.Obstacles ?? [])}";
    }
}
