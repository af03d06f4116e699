namespace Quorate.Common.Nodes;

/// <summary>A member's part in consensus, in one word. The health rules, the rows and the console all use this classification.</summary>
internal static class MemberStandings
{
    public const string Voting = "voting";
    public const string CatchingUp = "catching_up";
    public const string MissingVotes = "missing_votes";
    public const string Unreachable = "unreachable";
    public const string Stopped = "stopped";
    public const string DoubleSigned = "double_signed";
    public const string Diverged = "diverged";

    /// <summary>The worst standing that applies. Evidence against a key that has been replaced no longer counts.</summary>
    public static string StandingOf(this ConsortiumView view, ConsortiumMemberView member) => member switch
    {
        _ when view.EvidenceAgainst(member).Any() => DoubleSigned,
        _ when view.HasDiverged(member) => Diverged,
        { IsHealthy: false, InjectedFault: InjectedFaults.Stopped } => Stopped,
        { IsConnected: false } => Unreachable,
        { Phase: MemberPhases.Starting or MemberPhases.CatchingUp } => CatchingUp,
        { IsHealthy: true } => Voting,
        _ => MissingVotes,
    };

    /// <returns>One of <see cref="NodeConditions"/>.</returns>
    public static string ConditionOf(this ConsortiumView view, ConsortiumMemberView member) => member switch
    {
        { IsHealthy: true } => NodeConditions.Healthy,
        { IsConnected: false } when view.IsAlone() || view.VotesThroughPeers(member) => NodeConditions.NotReachable,
        { IsConnected: false } => NodeConditions.Down,
        _ when !view.HasQuorum => NodeConditions.NoQuorum,
        { Phase: MemberPhases.Starting or MemberPhases.CatchingUp } => NodeConditions.CatchingUp,
        _ => NodeConditions.Behind,
    };

    /// <summary>Other members relay the votes of a member that this gateway does not reach.</summary>
    private static bool VotesThroughPeers(this ConsortiumView view, ConsortiumMemberView member) =>
        view.HasQuorum && member.MissedVotes == 0 && member.LastVoteHeight >= view.Height - 1;

    public static IEnumerable<DoubleSigningView> EvidenceAgainst(this ConsortiumView view, ConsortiumMemberView member) =>
        view.Evidence.Where(evidence => evidence.Key == member.Key);

    public static bool HasDiverged(this ConsortiumView view, ConsortiumMemberView member) =>
        member.Phase == MemberPhases.Diverged || view.Divergences.Any(divergence => divergence.Member == member.Name);

    public static IReadOnlyList<ConsortiumMemberView> VotingMembers(this ConsortiumView view) =>
        [.. view.Members.Where(member => view.StandingOf(member) == Voting)];

    public static long VotingWeight(this ConsortiumView view) => view.VotingMembers().Sum(member => member.Weight);

    /// <summary>Whether there are other members, and this gateway is connected to none of them.</summary>
    public static bool IsAlone(this ConsortiumView view) =>
        view.Members.Count > 1 && !view.Members.Any(member => member.IsConnected && member.Key != view.Key);

    /// <summary>The number of blocks that a member lacks; null if its height is unknown.</summary>
    public static long? BlocksBehind(this ConsortiumView view, ConsortiumMemberView member) =>
        (member.Height ?? member.LastVoteHeight) is { } height ? Math.Max(view.Height - height, 0) : null;

    /// <returns>One of <see cref="RowSeverities"/>.</returns>
    public static string SeverityOf(string standing) => standing switch
    {
        Voting => RowSeverities.Healthy,
        DoubleSigned or Diverged => RowSeverities.Critical,
        _ => RowSeverities.Warning,
    };
}

/// <summary>The names with which a cluster in Byzantine mode appears in the lists of leaders and lag.</summary>
internal static class ConsortiumRowNames
{
    /// <summary>The type of the leader row.</summary>
    public const string Consensus = "tendermint";

    /// <summary>Takes the place of the leader's name, because the proposer changes with every block. No node or member can have this name.</summary>
    public const string Rotating = "(rotating)";

    /// <summary>The type of a lag row.</summary>
    public const string Member = "member";

    /// <summary>The source and the unit of a lag row.</summary>
    public const string Blocks = "blocks";
}
