using Quorate.Core.StateMachine.Consortium;
using Quorate.Server.Cluster.Nodes;
using static Quorate.Common.Problems.ProblemTarget;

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

    public static ProblemEvidence WhyHalted(ConsortiumView view) => new()
    {
        Consensus = view switch
        {
            { Phase: not MemberPhases.Running } => new() { IsInactive = true, Problem = view.Problem },
            _ when view.IsAlone() => new() { IsAlone = true },
            _ => new()
            {
                Height = view.Height,
                Round = view.VotingWeight() < view.QuorumWeight ? null : view.Round,
                VotingWeight = view.VotingWeight(),
                QuorumWeight = view.QuorumWeight,
            },
        },
    };

    public static IEnumerable<Finding> NoToleranceLeft(ConsortiumView view)
    {
        var voting = view.VotingMembers().Count;
        var evidence = new ConsensusEvidence { VotingMembers = voting, Members = view.Members.Count };
        return view is { HasQuorum: true, FaultTolerance: 0 }
            && (voting < view.Members.Count || voting >= SmallestTolerantConsortium)
            ? [new(WholeCluster, new() { Consensus = evidence }, voting)]
            : [];
    }

    public static IEnumerable<Finding> MembersAway(ConsortiumView view) =>
        view.Members.Where(member => !member.IsConnected).Select(member => Away(view, member));

    private static Finding Away(ConsortiumView view, ConsortiumMemberView member)
    {
        var isOnlyUnreachable = view.ConditionOf(member) == NodeConditions.NotReachable;
        var evidence = new NodeEvidence
        {
            Condition = isOnlyUnreachable ? NodeConditions.NotReachable : NodeConditions.Down,
            IsStopped = member.InjectedFault == InjectedFaults.Stopped,
            Organization = member.Organization,
        };
        return new(Named(member.Name), new() { Node = evidence }) { Cause = isOnlyUnreachable ? NodeCauses.NotReachable : null };
    }

    [Finds(ProblemKinds.MemberMissingVotes)]
    public static IEnumerable<Finding> MissingVotes(ConsortiumFacts facts) =>
        from member in facts.Members
        let standing = facts.View!.StandingOf(member)
        where standing is MemberStandings.MissingVotes or MemberStandings.CatchingUp
        select Of(member, new() { Standing = standing, MissedVotes = member.MissedVotes }, member.MissedVotes);

    [Finds(ProblemKinds.DoubleSigning)]
    public static IEnumerable<Finding> DoubleSigners(ConsortiumFacts facts) =>
        from member in facts.Members
        let first = facts.View!.EvidenceAgainst(member).MinBy(evidence => (evidence.Height, evidence.Round))
        where first is not null
        select Of(member, new() { Height = first.Height, Round = first.Round, MessageType = first.Kind }, first.Height);

    /// <summary>A member can report that it has diverged before the entry is known here.</summary>
    [Finds(ProblemKinds.StateDiverged)]
    public static IEnumerable<Finding> DivergedMembers(ConsortiumFacts facts) =>
        from member in facts.Members
        where facts.View!.HasDiverged(member)
        let first = facts.View!.Divergences.Where(each => each.Member == member.Name).MinBy(each => each.Entry)
        select Of(member, new() { Entry = first?.Entry, Difference = first?.Detail }, first?.Entry);

    /// <summary>A slashed member is removed. Its problem ends early if it returns with a new key.</summary>
    [Finds(ProblemKinds.MemberSlashed)]
    public static IEnumerable<Finding> SlashedMembers(ConsortiumFacts facts) =>
        from last in facts.View?.Stake?.Slashings.Reverse().DistinctBy(each => each.Member) ?? []
        where !facts.Members.Any(member => member.Name == last.Member && member.Key != last.Key)
        let evidence = new MemberEvidence { Height = last.Height, Burned = last.Burned }
        let hours = (facts.Now - last.At).TotalHours
        select new Finding(Named(last.Member), new() { Member = evidence }, last.Burned, Measure: hours);

    [Finds(ProblemKinds.StakeUnweighted)]
    public static IEnumerable<Finding> UnweightedStake(ConsortiumFacts facts) =>
        facts.View is { Stake: not null, Members.Count: < StakeWeights.MinMembers and var count }
            ? [new(WholeCluster, new() { Consensus = new() { Members = count } }, count)]
            : [];

    [Finds(ProblemKinds.AnchoringFailed)]
    public static IEnumerable<Finding> AnchoringFailures(ConsortiumFacts facts) =>
        facts.View?.Anchoring?.Failure is { } cause ? [new(WholeCluster, new() { Consensus = new(), Error = cause })] : [];

    [Finds(ProblemKinds.AnchorConflict)]
    public static IEnumerable<Finding> AnchorConflicts(ConsortiumFacts facts) =>
        facts.View?.Anchoring?.ConflictHeight is { } height
            ? [new(WholeCluster, new() { Consensus = new() { Height = height } }, height)]
            : [];

    [Finds(ProblemKinds.LinkFrozen)]
    public static IEnumerable<Finding> FrozenLinks(ConsortiumFacts facts) =>
        from link in facts.Links
        where link.Conflict is not null
        select Of(link, new() { Height = link.Conflict!.Height }) with { Value = link.Conflict.Height };

    [Finds(ProblemKinds.LinkExpired)]
    public static IEnumerable<Finding> ExpiredLinks(ConsortiumFacts facts) =>
        facts.Links.Where(link => link.State == ClusterLinkStates.Expired).Select(link => Of(link, new()));

    [Finds(ProblemKinds.LinkStalled)]
    public static IEnumerable<Finding> StalledLinks(ConsortiumFacts facts) =>
        from link in facts.Links
        where link.State is ClusterLinkStates.NoRelay or ClusterLinkStates.Lagging or ClusterLinkStates.Blocked
        select Of(link, new() { State = link.State, BlockedBy = link.BlockedBy });

    private static Finding Of(ConsortiumMemberView member, MemberEvidence evidence, double? value) =>
        new(Named(member.Name), new() { Member = evidence with { Organization = member.Organization } }, value);

    private static Finding Of(ClusterLinkView link, LinkEvidence evidence) =>
        new(Named(link.Name), new() { Link = evidence with { Peer = link.PeerName } });
}
