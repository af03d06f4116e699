using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Core.StateMachine.Terms;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>What operators are told of leaders, members and the room of the replicated state.</summary>
internal static class ClusterNotices
{
    public static Notice? Of(StateEvent item) => item switch
    {
        // On a log backend and in Byzantine mode, the only term is nominal.
        StateEvent.TermBegan { Record: var term } when term.Leader != Sequencer.Leader => new(
            "system.leader.elected",
            term.Cause is ElectionCause.Bootstrap or ElectionCause.Transfer ? Notice.Info : Notice.Warning,
            term.Leader.Value,
            CodedMessage.Of(
                CodeOf(term),
                ("node", term.Leader),
                ("term", term.Term),
                ("cause", Cause(term.Cause)),
                ("leaderlessMs", term.LeaderlessMs < 0 ? null : term.LeaderlessMs))),
        StateEvent.QuotaMoved moved => new(
            "system.quota",
            moved.Level == QuotaLevel.Room ? Notice.Info : Notice.Warning,
            "cluster",
            CodedMessage.Of(CodeOf(moved.Level), ("bytes", moved.Bytes), ("quotaBytes", moved.Quota))),
        StateEvent.MembershipChanged { Membership: var membership } => new(
            "system.membership.changed", Notice.Info, "cluster", CodedMessage.Of("membership.changed", ("members", membership))),
        _ => null,
    };

    private static string CodeOf(TermRecord term) => term switch
    {
        { Cause: ElectionCause.Bootstrap, Index: > 1 } => "leader.elected_after_start",
        { LeaderlessMs: < 0 } => "leader.elected",
        _ => "leader.elected_after_gap",
    };

    private static string CodeOf(QuotaLevel level) => level switch
    {
        QuotaLevel.Near => "quota.near",
        QuotaLevel.Full => "quota.full",
        _ => "quota.ok",
    };

    private static string Cause(ElectionCause cause) => cause switch
    {
        ElectionCause.Bootstrap => "bootstrap",
        ElectionCause.Timeout => "timeout",
        ElectionCause.ConnectionLost => "connection_lost",
        ElectionCause.Transfer => "transfer",
        ElectionCause.Operator => "operator",
        _ => "unknown",
    };
}
