using static Quorate.Contracts.ProblemSeverities;

namespace Quorate.Common.Problems;

/// <summary>Declares the rule of each of <see cref="ProblemKinds"/>.</summary>
internal static partial class BuiltInRules
{
    /// <summary>Most severe first.</summary>
    public static IEnumerable<RuleDeclaration> All => [.. CriticalRules, .. WarningRules, .. InfoRules];

    private static RuleDeclaration[] CriticalRules =>
    [
        new(ProblemKinds.NoQuorum, ObjectKind.Log, Critical, 5, "not cluster.has_quorum",
            "Start the stopped voters or restore the network to them. The cluster then recovers automatically.")
        {
            Series = "quorate_node_up", IsObserved = true, CauseRank = 1,
        },
        new(ProblemKinds.DoubleSigning, ObjectKind.Member, Critical, 0, "member.has_signed_twice",
            "Contact the member's organization. Vote to replace its key or to remove it.")
        {
            Series = "quorate_member_double_signed{member}",
        },
        new(ProblemKinds.MemberSlashed, ObjectKind.Other, Critical, 0, "member.hours_since_slashing < 24",
            "Contact the member's organization. Admit it again only with a new key, after it has found the cause.")
        {
            Type = ProblemObjectTypes.Member, Facet = SystemFacets.Members, Page = "/stake",
            Series = "quorate_member_stake{member}",
        },
        new(ProblemKinds.StateDiverged, ObjectKind.Member, Critical, 0, "member.has_diverged",
            "Have the member check its release and hardware, and rebuild its state. If it diverges again, vote to remove it.")
        {
            Series = "quorate_member_diverged{member}", IsObserved = true,
        },
        new(ProblemKinds.AnchorConflict, ObjectKind.Other, Critical, 0, "anchoring.has_conflict",
            "The history was rewritten or rolled back. Keep the data directories, and inform the parties that rely on the anchors.")
        {
            Series = "quorate_anchoring_failing", Page = "/consensus",
        },
        new(ProblemKinds.QuotaFull, ObjectKind.Node, Critical, 0, "state.level is full",
            "Delete unneeded data, or give every node more memory.")
        {
            Series = "quorate_state_bytes",
        },
        new(ProblemKinds.DiskFull, ObjectKind.Node, Critical, 0, "node.disk is full",
            "Free up space in the node's data directory. The node then resumes automatically.")
        {
            Series = "quorate_node_disk_free_bytes{node}", IsObserved = true, LowerIsWorse = true,
        },
        new(ProblemKinds.QueueFull, ObjectKind.Queue, Critical, 10, "queue.percent_of_limit >= 90",
            "Start more consumers, raise the queue's limits, or purge the queue.")
        {
            QueueRank = 3,
        },
        new(ProblemKinds.QueueAbandoned, ObjectKind.Queue, Critical, 60, "queue.unattended_messages >= 100000",
            "Start a consumer or purge the queue before it exhausts the quota.")
        {
            QueueRank = 1, NeedsWrites = true, IsDiagnosis = true,
        },
        new(ProblemKinds.GlassBroken, ObjectKind.Other, Critical, 0, "account.has_broken_glass",
            "Review the account's actions in the audit log. If there is no emergency, revoke the role.")
        {
            Type = ProblemObjectTypes.Account, Page = "/audit",
        },
        new(ProblemKinds.LinkFrozen, ObjectKind.Link, Critical, 0, "link.is_frozen",
            "Contact the peer's members. Then vote to resume or close the link.")
        {
            Series = "quorate_link_frozen{link}",
        },
        new(ProblemKinds.SystemConflict, ObjectKind.Conflict, Critical, 10, "system.has_conflict",
            "Decide which primary or owner is correct, and stop or demote the other."),
        new(ProblemKinds.SystemAway, ObjectKind.System, Critical, 10, "system.freshness is down or denied",
            "Check the system, its network and the credentials.")
        {
            Series = "quorate_system_up{system}", CauseRank = 3,
        },
    ];

    private static RuleDeclaration[] InfoRules =>
    [
        new(ProblemKinds.DeletionsHeld, ObjectKind.Region, Info, 0, "region.held_deletions > 0",
            "Apply or reject the held deletions.")
        {
            Area = AccessAreas.Documents,
        },
        new(ProblemKinds.ConflictsOpen, ObjectKind.Region, Info, 0, "region.open_conflicts > 0",
            "Resolve each conflict by choosing a version.")
        {
            Facet = SystemFacets.Conflicts, Area = AccessAreas.Documents, Page = "/conflicts",
            Series = "sync_conflicts_open",
        },
        new(ProblemKinds.DiskSlow, ObjectKind.Node, Info, 30, "node.fsync_p99_ms > 100",
            "Check what else is using the disk. Writes are not delayed while a majority of voters is faster.")
        {
            Series = "quorate_node_fsync_p99_seconds{node}", IsObserved = true,
        },
        new(ProblemKinds.ChunksMissing, ObjectKind.Other, Info, 60, "node.missing_chunks > 0",
            "Check that the nodes that store these chunks are running.")
        {
            Type = ProblemObjectTypes.Node, Page = "/blobs", NeedsWrites = true,
        },
        new(ProblemKinds.Custom, ObjectKind.Series, "", 0, "",
            ""),
    ];
}
