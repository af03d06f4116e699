using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Quotas;
using Quorate.Gateway.Live;

namespace Quorate.Gateway.Cluster;

/// <summary>What operators are told of leaders, members and the room of the replicated state.</summary>
internal static class ClusterNotices
{
    public static Notice? Of(StateEvent item) => item switch
    {
        StateEvent.TermBegan { Record: var term } => new(
            "system.leader.elected",
            term.Cause is ElectionCause.Bootstrap or ElectionCause.Transfer ? Notice.Info : Notice.Warning,
            term.Leader.Value,
            string.Create(CultureInfo.InvariantCulture, $"{term.Leader} leads term {term.Term} ({Cause(term.Cause)}){Leaderless(term.LeaderlessMs)}.")),
        StateEvent.QuotaMoved moved => new(
            "system.quota",
            moved.Level == QuotaLevel.Room ? Notice.Info : Notice.Warning,
            "cluster",
            string.Create(CultureInfo.InvariantCulture, $"The replicated state has {moved.Bytes} of {moved.Quota} bytes{Consequence(moved.Level)}.")),
        StateEvent.MembershipChanged { Membership: var membership } => new("system.membership.changed", Notice.Info, "cluster", $"Members: {membership}."),
        _ => null,
    };

    private static string Consequence(QuotaLevel level) => level switch
    {
        QuotaLevel.Near => ": when they are used up, writes that grow are refused",
        QuotaLevel.Full => ": writes that grow are refused until something is deleted",
        _ => ": there is room again",
    };

    private static string Cause(ElectionCause cause) => cause switch
    {
        ElectionCause.Bootstrap => "first election",
        ElectionCause.Timeout => "the leader was not heard from",
        ElectionCause.ConnectionLost => "the connection to the leader was lost",
        ElectionCause.Transfer => "leadership was handed over",
        ElectionCause.Operator => "an operator asked for it",
        _ => "unknown cause",
    };

    private static string Leaderless(long milliseconds) =>
        milliseconds < 0 ? "" : string.Create(CultureInfo.InvariantCulture, $", {milliseconds} ms after the last sign of a leader");
}
