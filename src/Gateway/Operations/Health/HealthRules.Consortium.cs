using static System.FormattableString;

namespace Quorate.Gateway.Health;

/// <summary>The health problems of Byzantine mode. Each gateway reports what its own member observes.</summary>
internal static partial class HealthRules
{
    /// <summary>Fewer members never tolerate a faulty one.</summary>
    private const int SmallestTolerantConsortium = 4;

    /// <summary>A gateway that is partitioned, or does not run, cannot know whether the other members continue.</summary>
    private static Finding Halted(ConsortiumView view)
    {
        var halted = Invariant($"Consensus has halted after block {view.Height:N0}, so writes are rejected.");
        var (voting, needed) = (view.VotingWeight(), view.QuorumWeight);
        return new(null, view switch
        {
            { Phase: not MemberPhases.Running } => $"This gateway takes no part in consensus, so it rejects writes. {view.Problem}".TrimEnd(),
            _ when view.IsAlone() => "This gateway reaches no other member, so it rejects writes.",
            _ when voting < needed => Invariant($"{halted} The voting members have a weight of {voting:N0}, and {needed:N0} is required."),
            _ => Invariant($"{halted} Enough members are connected, but round {view.Round:N0} has not produced a block."),
        });
    }

    private static IEnumerable<Finding> NoToleranceLeft(ConsortiumView view) =>
        view is { HasQuorum: true, FaultTolerance: 0 } && view.VotingMembers().Count is var voting
        && (voting < view.Members.Count || voting >= SmallestTolerantConsortium)
            ? [new(null, $"One more faulty member can stop writes: {voting} of {view.Members.Count} members are voting correctly.", voting)]
            : [];

    private static IEnumerable<Finding> MembersAway(ConsortiumView view) =>
        from member in view.Members
        where member is { IsConnected: false } or { InjectedFault: NodeHealths.Stopped }
        let health = member.InjectedFault == NodeHealths.Stopped ? NodeHealths.Stopped : NodeHealths.Unreachable
        let cause = health == NodeHealths.Stopped ? "stopped" : "not responding"
        select new Finding(member.Name, $"{Named(member)} is down ({cause}), so its votes are missing.", Detail: health);

    private static IEnumerable<Finding> AnchoringFailures(HealthFacts facts) =>
        facts.Topology.Consortium?.Anchoring?.Failure is { } cause ? [new(null, "New blocks are not anchored.", Detail: cause)] : [];

    private static IEnumerable<Finding> AnchorConflicts(HealthFacts facts) => facts.Topology.Consortium?.Anchoring?.ConflictHeight is { } height
        ? [new(null, Invariant($"This member's history does not contain the anchored block {height:N0}. No further anchor is posted."), height)]
        : [];

    private static IEnumerable<Finding> MissingVotes(HealthFacts facts) =>
        from each in MembersOf(facts)
        let standing = each.View.StandingOf(each.Member)
        where standing is MemberStandings.MissingVotes or MemberStandings.CatchingUp
        let cause = standing == MemberStandings.CatchingUp ? "is catching up" : "is connected"
        let missed = each.Member.MissedVotes > 0 ? $" It has missed {Many(each.Member.MissedVotes, "block")}." : ""
        select new Finding(each.Member.Name, $"{Named(each.Member)} {cause} but does not vote.{missed}", each.Member.MissedVotes, standing);

    private static IEnumerable<Finding> DoubleSigners(HealthFacts facts) =>
        from each in MembersOf(facts)
        let first = each.View.EvidenceAgainst(each.Member).MinBy(evidence => (evidence.Height, evidence.Round))
        where first is not null
        select new Finding(
            each.Member.Name,
            Invariant($"{Named(each.Member)} signed two conflicting {first.Kind}s at height {first.Height:N0}, round {first.Round}."),
            first.Height,
            first.Kind);

    /// <summary>A member can report that it has diverged before the entry is known here.</summary>
    private static IEnumerable<Finding> DivergedMembers(HealthFacts facts) =>
        from each in MembersOf(facts)
        where each.View.HasDiverged(each.Member)
        let first = each.View.Divergences.Where(divergence => divergence.Member == each.Member.Name).MinBy(divergence => divergence.Entry)
        let place = first is null ? "" : Invariant($" at log entry {first.Entry:N0}")
        select new Finding(each.Member.Name, $"The state of {Named(each.Member)} diverged from the cluster's{place}.", first?.Entry, first?.Detail);

    private static IEnumerable<(ConsortiumView View, ConsortiumMemberView Member)> MembersOf(HealthFacts facts) =>
        facts.Topology.Consortium is { } view ? view.Members.Select(member => (view, member)) : [];

    private static string Named(ConsortiumMemberView member) => $"{member.Name} ({member.Organization})";
}
