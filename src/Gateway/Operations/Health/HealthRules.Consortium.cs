using static System.FormattableString;

namespace Quorate.Gateway.Health;

/// <summary>The health problems of Byzantine mode. Each gateway reports what its own member observes.</summary>
internal static partial class HealthRules
{
    /// <summary>Fewer members never tolerate a faulty one.</summary>
    private const int SmallestTolerantConsortium = 4;

    private static Finding Halted(ConsortiumView view) => new(
        null,
        view is { Phase: not MemberPhases.Running, Problem: { } problem }
            ? $"This gateway takes no part in consensus, so it rejects writes. {problem}"
            : Invariant($"Consensus has halted after block {view.Height:N0}, so writes are rejected: the voting members have a weight of ")
                + Invariant($"{view.VotingWeight():N0}, and {view.QuorumWeight:N0} of {view.TotalWeight:N0} is required."));

    private static IEnumerable<Finding> NoToleranceLeft(ConsortiumView view) =>
        view is { HasQuorum: true, FaultTolerance: 0 } && view.VotingMembers().Count is var voting
        && (voting < view.Members.Count || voting >= SmallestTolerantConsortium)
            ? [new(null, $"One more faulty member can stop writes: {voting} of {view.Members.Count} members are voting correctly.", voting)]
            : [];

    private static IEnumerable<Finding> MembersAway(ConsortiumView view) =>
        from member in view.Members
        where member is { IsConnected: false } or { InjectedFault: NodeHealths.Stopped }
        let health = member.InjectedFault == NodeHealths.Stopped ? NodeHealths.Stopped : NodeHealths.Unreachable
        select new Finding(member.Name, $"{Named(member)} is {health}, so its votes are missing.", Detail: health);

    /// <summary>Every member has had a turn to propose, so no single faulty proposer explains the delay.</summary>
    private static IEnumerable<Finding> StalledConsensus(HealthFacts facts) =>
        facts.Topology.Consortium is { HasQuorum: true } view && view.Round >= view.Members.Count
            ? [new(null, Invariant($"Block {view.Height + 1:N0} has not been committed in {Many(view.Round, "round")}, so writes are blocked."), view.Round)]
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
