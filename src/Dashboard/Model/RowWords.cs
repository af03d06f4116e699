namespace Quorate.Dashboard.Model;

internal static class RowWords
{
    public static string Leader(string? leader, Text text) =>
        leader == ConsortiumRowNames.Rotating ? text["Consensus.Rotating"] : Format.Name(leader ?? Format.Unknown);

    /// <summary>The most specific word for a row's evaluated state.</summary>
    public static string Of(SystemRow row, Text text, DateTimeOffset now) => row switch
    {
        { State: SystemStates.Alerting, Problems: [var kind, ..] } => text.Word("RowProblem", kind),
        { State: SystemStates.Pending, Problems: [var kind, ..] } => text["Scope.PendingAlert", text.Word("RowProblem", kind)],
        { State: SystemStates.Contended, Severity: not RowSeverities.Info, Problems: [var kind, ..] } => text.Word("RowProblem", kind),
        { State: SystemStates.Unknown or SystemStates.NoQuorum } => text.Word("SystemState", row.State),
        SystemLeader { Type: ConsortiumRowNames.Consensus } => text.Word("ConsensusState", row.State),
        SystemMember { System: SystemView.Own, Type: ConsortiumRowNames.Member } member => text.Word(
            "Standing",
            row.State == SystemStates.Ok ? MemberStandings.Voting
            : member.Node?.Health == NodeHealths.Stopped ? MemberStandings.Stopped
            : MemberStandings.Unreachable),
        SystemMember { Node: { } node } => text.Word("Health", node.Health),
        SystemLag { Follower: { } replica } => text[$"Follower.{replica.State}"],
        SystemLag { System: SystemView.Own, State: SystemStates.Stopped } => text["Follower.disconnected"],
        SystemLock { State: SystemStates.Ok } held => held.Holders.Count > 0 ? text["Lock.State.held"] : text["Lock.State.free"],
        SystemQueue { Queue: { } queue } =>
            text[$"Queue.Mood.{QueueStory.MoodOf(queue, queue.Rates, queue.Rates.Enqueued - queue.Rates.Delivered, now)}"],
        _ => text.Word("SystemState", row.State),
    };
}
