namespace Quorate.Dashboard.Model;

/// <summary>What an action on one node would do to the quorum, worked out before it is done.</summary>
/// <param name="HealthyAfter">Voters that would be healthy afterwards.</param>
/// <param name="WritesGoOn">Whether a majority would remain.</param>
/// <param name="Survives">Further failures survived afterwards.</param>
/// <param name="LosesLeader">The node leads now and would not afterwards: writes wait for an election.</param>
/// <param name="AffectsQuorum">False for a learner, and for a node that counts neither before nor after.</param>
public sealed record QuorumPreflight(
    int Voters, int HealthyBefore, int HealthyAfter, bool WritesGoOn, int Survives, bool LosesLeader, bool AffectsQuorum)
{
    /// <summary>
    /// Whether the outcome depends on links that are not measured, or on a node that the gateway does not reach.
    /// </summary>
    internal bool IsUnproven { get; init; }

    /// <summary>Whether enough voters would remain, but could not elect a leader.</summary>
    internal bool LacksLinks { get; init; }

    public Severity Severity => !WritesGoOn ? Severity.Critical
        : HealthyAfter < Voters ? Severity.Warning
        : Severity.Healthy;

    /// <summary>The consequence in a few words, for a table.</summary>
    public string Verdict(Text text) => text[this switch
    {
        { IsUnproven: true, LosesLeader: true } => "Stop.needs_leader",
        { IsUnproven: true } => "Stop.Unknown",
        { WritesGoOn: false } => "Preflight.Stop",
        { LosesLeader: true } => "Preflight.Election",
        _ => "Preflight.GoOn",
    }];

    /// <summary>The consequence in one sentence.</summary>
    public string Words(Text text)
    {
        if (IsUnproven)
        {
            return text["Preflight.Unproven"];
        }

        if (LacksLinks)
        {
            return text["Preflight.LacksLinks", HealthyAfter, Voters];
        }

        if (!AffectsQuorum && WritesGoOn)
        {
            return text["Preflight.NoEffect", HealthyAfter, Voters];
        }

        var remain = text["Preflight.Remain", HealthyAfter, Voters];
        var survives = Survives == 0 ? text["Quorum.NoTolerance"] : text.Count("Preflight.Survives", Survives);
        if (WritesGoOn && HealthyBefore <= Voters / 2)
        {
            return text["Preflight.WritesResume", HealthyAfter, Voters, survives];
        }

        return WritesGoOn ? text["Preflight.WritesGoOn", remain, survives] : text["Preflight.WritesStop", remain];
    }

    /// <param name="action">One of <see cref="FaultActions"/>.</param>
    public static QuorumPreflight Of(Topology topology, NodeView node, string action) =>
        action is FaultActions.Stop or FaultActions.Isolate ? OfLoss(topology, node, action) : OfReturn(topology, node);

    private static QuorumPreflight OfLoss(Topology topology, NodeView node, string action)
    {
        var before = VoterGroups.Counting(topology).Count;
        if (action == FaultActions.Isolate && topology is { Voters: 1, HasQuorum: true })
        {
            // The gateway still reaches an isolated node, and a single voter is its own majority.
            return new(1, before, before, WritesGoOn: true, Survives: 0, LosesLeader: false, AffectsQuorum: false);
        }

        var rest = topology with { Nodes = [.. topology.Nodes.Where(other => other.Id != node.Id)] };
        var after = VoterGroups.Counting(rest).Count;
        if (action == FaultActions.Isolate && node.Voter)
        {
            // The node goes on running, as a group of one.
            after = Math.Max(after, 1);
        }

        var outlook = QuorumOutlook.Of(topology);
        var effect = outlook.IfStopped(node).Effect;
        var writesGoOn = effect != StopEffects.WritesStop;
        var survives = Math.Max(outlook.Without(node.Id).Margin, 0);
        var hasMajority = after >= outlook.Needed;

        // A connected majority without a leader is holding an election.
        var isElecting = hasMajority && topology.Leader is null;
        return new(topology.Voters, before, after, writesGoOn, survives, node.Id == topology.Leader, after < before)
        {
            IsUnproven = effect == StopEffects.NeedsLeader || topology.UnreachableLeader is not null || isElecting,
            LacksLinks = !writesGoOn && hasMajority,
        };
    }

    private static QuorumPreflight OfReturn(Topology topology, NodeView node)
    {
        var before = VoterGroups.Counting(topology).Count;
        var outlook = QuorumOutlook.AfterReturn(topology, node);
        var after = outlook.Able.Count;
        var writesGoOn = outlook.Margin >= 0;
        return new(topology.Voters, before, after, writesGoOn, Math.Max(outlook.Margin, 0), false, after > before)
        {
            IsUnproven = topology.UnreachableLeader is not null || (!writesGoOn && after >= outlook.Needed),
        };
    }
}
