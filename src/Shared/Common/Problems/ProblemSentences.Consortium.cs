using Quorate.Common.Nodes;
using static Quorate.Common.Problems.Counts;
using static System.FormattableString;

namespace Quorate.Common.Problems;

internal static partial class ProblemSentences
{
    private static string? OfConsensus(string kind, ConsensusEvidence consensus, Tense t) => kind switch
    {
        ProblemKinds.NoQuorum => OfHalt(consensus, t),
        ProblemKinds.NoSpareVoter =>
            $"{consensus.VotingMembers} of {consensus.Members} members {t.Are} voting correctly, and none {t.Can} fail.",
        ProblemKinds.StakeUnweighted =>
            $"All weights {t.Are} equal regardless of stake: with {Many(consensus.Members, "member")}, "
            + $"no weighting {t["keeps", "kept"]} each below a third.",
        ProblemKinds.AnchoringFailed => $"New blocks {t.Are} not anchored.",
        ProblemKinds.AnchorConflict =>
            Invariant($"This member's history {t["does", "did"]} not contain the anchored block {consensus.Height:N0}. ")
            + $"No further anchor {t.Is} posted.",
        _ => null,
    };

    /// <summary>A gateway that is partitioned, or does not run, cannot know whether the other members continue.</summary>
    private static string OfHalt(ConsensusEvidence consensus, Tense t)
    {
        if (consensus.IsInactive)
        {
            var sentence = $"This gateway {t["takes", "took"]} no part in consensus, so it {t.Rejects} writes.";
            return t.IsPast ? sentence : $"{sentence} {consensus.Problem}".TrimEnd();
        }

        if (consensus.IsAlone)
        {
            return $"This gateway {t["reaches", "reached"]} no other member, so it {t.Rejects} writes.";
        }

        var halted = Invariant($"Consensus {t.Has} had no quorum since block {consensus.Height:N0}, so writes {t.Are} rejected.");
        if (consensus.VotingWeight < consensus.QuorumWeight)
        {
            return Invariant($"{halted} The voting members {t.Have} a weight of {consensus.VotingWeight:N0}, ")
                + Invariant($"and {consensus.QuorumWeight:N0} {t.Is} required.");
        }

        return Invariant($"{halted} Enough members {t.Are} connected, but round {consensus.Round:N0} {t.Has} not produced a block.");
    }

    private static string OfAbsentMember(string? name, NodeEvidence node, Tense t)
    {
        if (node.Condition == NodeConditions.NotReachable)
        {
            return $"{name} ({node.Organization}) {t.Is} not reachable from this gateway.";
        }

        return $"{name} ({node.Organization}) {t.Is} {AbsenceOf(node)}, so its votes {t.Are} missing.";
    }

    private static string? OfMember(string kind, string? name, MemberEvidence member, Tense t)
    {
        var title = $"{name} ({member.Organization})";
        var activity = member.Standing == MemberStandings.CatchingUp ? "catching up" : "connected";
        var missed = member.MissedVotes > 0 ? $" It {t.Has} missed {Many(member.MissedVotes, "block")}." : "";
        var entry = member.Entry is null ? "" : Invariant($" at log entry {member.Entry:N0}");
        var height = Invariant($"at height {member.Height:N0}");
        return kind switch
        {
            ProblemKinds.MemberMissingVotes => $"{title} {t.Is} {activity} but not voting.{missed}",
            ProblemKinds.DoubleSigning =>
                Invariant($"{title} signed twice: two conflicting {member.MessageType}s {height}, round {member.Round}."),
            ProblemKinds.StateDiverged => $"The state of {title} diverged from the cluster's{entry}.",
            ProblemKinds.MemberSlashed =>
                Invariant($"{name} was slashed for signing conflicting votes {height}, and lost {member.Burned:N0} credits."),
            _ => null,
        };
    }

    private static string? OfLink(string kind, string? name, LinkEvidence link, Tense t) => (kind, link.State) switch
    {
        (ProblemKinds.LinkFrozen, _) =>
            Invariant($"The link '{name}' {t.Is} frozen: '{link.Peer}' signed two headers at height {link.Height:N0}."),
        (ProblemKinds.LinkExpired, _) =>
            $"The link '{name}' {t.Has} expired: no proof arrived from '{link.Peer}' within the trust period.",
        (ProblemKinds.LinkStalled, ClusterLinkStates.NoRelay) => $"The link '{name}' to '{link.Peer}' {t.Has} no working relay.",
        (ProblemKinds.LinkStalled, ClusterLinkStates.Lagging) =>
            $"The link '{name}' to '{link.Peer}' {t.Has} messages or transfers that the peer {t.Has} not acknowledged.",
        (ProblemKinds.LinkStalled, ClusterLinkStates.Blocked) =>
            $"The link '{name}' to '{link.Peer}' {t.Is} blocked: {link.BlockedBy?.Replace('_', ' ')}.",
        _ => null,
    };
}
