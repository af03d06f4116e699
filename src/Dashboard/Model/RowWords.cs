namespace Quorate.Dashboard.Model;

internal static class RowWords
{
    /// <summary>The most specific word for a row's evaluated state.</summary>
    public static string Of(SystemRow row, Text text, DateTimeOffset now) => row switch
    {
        { State: SystemStates.Alerting, Problems: [var kind, ..] } => text.Word("RowProblem", kind),
        { State: SystemStates.Pending, Problems: [var kind, ..] } => text["Scope.PendingAlert", text.Word("RowProblem", kind)],
        { State: SystemStates.Contended, Severity: not RowSeverities.Info, Problems: [var kind, ..] } => text.Word("RowProblem", kind),
        { State: SystemStates.Unknown or SystemStates.NoQuorum } => text.Word("SystemState", row.State),
        SystemMember { Node: { } node } => text.Word("Health", node.Health),
        SystemLag { Follower: { } replica } => text[$"Follower.{replica.State}"],
        SystemLag { System: SystemView.Own, State: SystemStates.Stopped } => text["Follower.disconnected"],
        SystemLock { State: SystemStates.Ok } held => held.Holders.Count > 0 ? text["Lock.State.held"] : text["Lock.State.free"],
        SystemQueue { Queue: { } queue } =>
            text[$"Queue.Mood.{QueueStory.MoodOf(queue, queue.Rates, queue.Rates.Enqueued - queue.Rates.Delivered, now)}"],
        _ => text.Word("SystemState", row.State),
    };
}
