using Quorate.Core.StateMachine.Consortium;
using Quorate.Server.Cluster.Nodes;
using static Quorate.Contracts.ProblemTarget;
using static Quorate.Gateway.Operations.Health.Finding;
using static System.FormattableString;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <param name="View">Null outside Byzantine mode.</param>
internal sealed record ConsortiumFacts(ConsortiumView? View, IReadOnlyList<ClusterLinkView> Links) : AreaFacts
{
    public IReadOnlyList<ConsortiumMemberView> Members => View?.Members ?? [];
}

/// <summary>Byzantine mode, with stake, anchors and links. Each gateway reports what its own member observes.</summary>
internal sealed class ConsortiumRules(ITopologySource topology, IConsortium? consortium = null) : IRuleArea
{
    /// <summary>Fewer members never tolerate a faulty one.</summary>
    private const int SmallestTolerantConsortium = 4;

    public AreaFacts Read(DateTimeOffset now) => new ConsortiumFacts(topology.Current.Consortium, consortium?.LinksAt(now) ?? []);

    /// <summary>A gateway that is partitioned, or does not run, cannot know whether the other members continue.</summary>
    public static string WhyHalted(ConsortiumView view)
    {
        var halted = Invariant($"Consensus has had no quorum since block {view.Height:N0}, so writes are rejected.");
        var (voting, needed) = (view.VotingWeight(), view.QuorumWeight);
        return view switch
        {
            { Phase: not MemberPhases.Running } =>
                $"This gateway takes no part in consensus, so it rejects writes. {view.Problem}".TrimEnd(),
            _ when view.IsAlone() => "This gateway reaches no other member, so it rejects writes.",
            _ when voting < needed =>
                Invariant($"{halted} The voting members have a weight of {voting:N0}, and {needed:N0} is required."),
            _ => Invariant($"{halted} Enough members are connected, but round {view.Round:N0} has not produced a block."),
        };
    }

    public static IEnumerable<Finding> NoToleranceLeft(ConsortiumView view)
    {
        var voting = view.VotingMembers().Count;
        var message = $"{voting} of {view.Members.Count} members are voting correctly, and none can fail.";
        return view is { HasQuorum: true, FaultTolerance: 0 }
            && (voting < view.Members.Count || voting >= SmallestTolerantConsortium)
            ? [new(WholeCluster, message, voting)]
            : [];
    }

    public static IEnumerable<Finding> MembersAway(ConsortiumView view) =>
        view.Members.Where(member => !member.IsConnected).Select(member => Away(view, member));

    private static Finding Away(ConsortiumView view, ConsortiumMemberView member)
    {
        var isStopped = member.InjectedFault == NodeHealths.Stopped;
        var health = isStopped ? NodeHealths.Stopped : NodeHealths.Unreachable;
        if (view.ConditionOf(member) == NodeConditions.NotReachable)
        {
            return new(Named(member.Name), $"{Title(member)} is not reachable from this gateway.", Detail: health)
            {
                Cause = NodeConditions.NotReachable,
            };
        }

        var cause = isStopped ? "stopped" : "not responding";
        return new(Named(member.Name), $"{Title(member)} is down ({cause}), so its votes are missing.", Detail: health);
    }

    [Finds(ProblemKinds.MemberMissingVotes)]
    public static IEnumerable<Finding> MissingVotes(ConsortiumFacts facts) =>
        from member in facts.Members
        let standing = facts.View!.StandingOf(member)
        where standing is MemberStandings.MissingVotes or MemberStandings.CatchingUp
        let cause = standing == MemberStandings.CatchingUp ? "is catching up" : "is connected"
        let missed = member.MissedVotes > 0 ? $" It has missed {Many(member.MissedVotes, "block")}." : ""
        select new Finding(
            Named(member.Name), $"{Title(member)} {cause} but not voting.{missed}", member.MissedVotes, standing);

    [Finds(ProblemKinds.DoubleSigning)]
    public static IEnumerable<Finding> DoubleSigners(ConsortiumFacts facts) =>
        from member in facts.Members
        let first = facts.View!.EvidenceAgainst(member).MinBy(evidence => (evidence.Height, evidence.Round))
        where first is not null
        let message =
            Invariant($"{Title(member)} signed twice: two conflicting {first.Kind}s at height {first.Height:N0}, round {first.Round}.")
        select new Finding(Named(member.Name), message, first.Height, first.Kind);

    /// <summary>A member can report that it has diverged before the entry is known here.</summary>
    [Finds(ProblemKinds.StateDiverged)]
    public static IEnumerable<Finding> DivergedMembers(ConsortiumFacts facts) =>
        from member in facts.Members
        where facts.View!.HasDiverged(member)
        let first = facts.View!.Divergences.Where(each => each.Member == member.Name).MinBy(each => each.Entry)
        let place = first is null ? "" : Invariant($" at log entry {first.Entry:N0}")
        select new Finding(
            Named(member.Name), $"The state of {Title(member)} diverged from the cluster's{place}.", first?.Entry, first?.Detail);

    /// <summary>A slashed member is removed. Its problem ends early if it returns with a new key.</summary>
    [Finds(ProblemKinds.MemberSlashed)]
    public static IEnumerable<Finding> SlashedMembers(ConsortiumFacts facts) =>
        from last in facts.View?.Stake?.Slashings.Reverse().DistinctBy(each => each.Member) ?? []
        where !facts.Members.Any(member => member.Name == last.Member && member.Key != last.Key)
        let offence = Invariant($"{last.Member} was slashed for signing conflicting votes at height {last.Height:N0}")
        let message = Invariant($"{offence}, and lost {last.Burned:N0} credits.")
        select new Finding(Named(last.Member), message, last.Burned, Measure: (facts.Now - last.At).TotalHours);

    [Finds(ProblemKinds.StakeUnweighted)]
    public static IEnumerable<Finding> UnweightedStake(ConsortiumFacts facts) =>
        facts.View is { Stake: not null, Members.Count: < StakeWeights.MinMembers and var count }
            ? [new(WholeCluster, $"All weights are equal regardless of stake: with {Many(count, "member")}, "
                + "no weighting keeps each below a third.", count)]
            : [];

    [Finds(ProblemKinds.AnchoringFailed)]
    public static IEnumerable<Finding> AnchoringFailures(ConsortiumFacts facts) =>
        facts.View?.Anchoring?.Failure is { } cause ? [new(WholeCluster, "New blocks are not anchored.", Detail: cause)] : [];

    [Finds(ProblemKinds.AnchorConflict)]
    public static IEnumerable<Finding> AnchorConflicts(ConsortiumFacts facts) =>
        facts.View?.Anchoring?.ConflictHeight is { } height
            ? [new(WholeCluster, Invariant($"This member's history does not contain the anchored block {height:N0}. ")
                + "No further anchor is posted.", height)]
            : [];

    [Finds(ProblemKinds.LinkFrozen)]
    public static IEnumerable<Finding> FrozenLinks(ConsortiumFacts facts) =>
        from link in facts.Links
        where link.Conflict is not null
        let height = link.Conflict!.Height
        let message = Invariant($"The link '{link.Name}' is frozen: '{link.PeerName}' signed two headers at height {height:N0}.")
        select new Finding(Named(link.Name), message, height);

    [Finds(ProblemKinds.LinkExpired)]
    public static IEnumerable<Finding> ExpiredLinks(ConsortiumFacts facts) =>
        from link in facts.Links
        where link.State == ClusterLinkStates.Expired
        select new Finding(Named(link.Name),
            $"The link '{link.Name}' has expired: no proof arrived from '{link.PeerName}' within the trust period.");

    [Finds(ProblemKinds.LinkStalled)]
    public static IEnumerable<Finding> StalledLinks(ConsortiumFacts facts) =>
        from link in facts.Links
        let cause = link.State switch
        {
            ClusterLinkStates.NoRelay => "has no working relay",
            ClusterLinkStates.Lagging => "has messages or transfers that the peer has not acknowledged",
            ClusterLinkStates.Blocked => $"is blocked: {link.BlockedBy!.Replace('_', ' ')}",
            _ => null,
        }
        where cause is not null
        select new Finding(
            Named(link.Name), $"The link '{link.Name}' to '{link.PeerName}' {cause}.", Detail: link.BlockedBy ?? link.State);

    private static string Title(ConsortiumMemberView member) => $"{member.Name} ({member.Organization})";
}
