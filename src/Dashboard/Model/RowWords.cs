namespace Quorate.Dashboard.Model;

internal static class RowWords
{
    public static string Leader(string? leader, Text text) =>
        leader == ConsortiumRowNames.Rotating ? text["Consensus.Rotating"] : Format.Name(leader ?? Format.Unknown);

    /// <summary>A depth or backlog, marked if it is an upper bound.</summary>
    public static string Count(SystemQueue row, long? count) => (row.IsAtMost && count > 0 ? "≤ " : "") + Format.Number(count);

    /// <summary>The messages that wait for a consumer, marked if their number is a bound.</summary>
    public static string Waiting(SystemQueue row, Text text) =>
        row.IsAtLeast ? text["Lag.MoreThan", Format.Number(row.Waiting)] : Count(row, row.Waiting);

    /// <summary>A lag that cannot be computed is not shown as 0.</summary>
    public static string Behind(SystemLag row, Text text) =>
        row is { Behind: 0, Lost: null } and ({ State: SystemStates.Unknown, Caveats: not null } or { IsAtLeast: true })
        ? Format.Unknown
        : row.Unit == "bytes" ? Format.Bytes(row.Behind)
        : (row.Caveats?.Contains(SystemCaveats.NoCommit) == true ? "≤ " : "")
            + Count(row.Behind, row.IsCountCapped, text) + Note(row.Lost, null, text);

    public static string Behind(SystemPosition part, Text text) =>
        (part.Caveat == SystemCaveats.CommitBeyondEnd
            ? Format.Unknown
            : Count(Math.Max(part.End - part.Position, 0), part.IsCountCapped, text))
        + Note(part.Lost, part.Caveat, text);

    public static string Position(SystemPosition part) =>
        part.IsCountCapped ? Format.Unknown : Format.Number(part.Position);

    private static string Count(long records, bool isCapped, Text text) =>
        isCapped ? text["Lag.MoreThan", Format.Number(records)] : Format.Number(records);

    /// <summary>The number behind a queue's problem, with its label; null if the problem is about no such number.</summary>
    public static string? Failures(string? kind, long? count, Text text) => (kind, count) switch
    {
        (ProblemKinds.DeadLetters, > 0) => text.Count("Board.Dead", count.Value),
        (ProblemKinds.JobsFailed, > 0) => text["Board.Failed", Format.Number(count)],
        _ => null,
    };

    /// <summary>The alert on a lock outlasts its waiters, and then reports only the hold.</summary>
    /// <param name="waiters">Matters only for a lock.</param>
    public static string Problem(string kind, double? waiters, Text text) =>
        kind == ProblemKinds.LockAwaited && waiters == 0 ? text["Lock.LongHold"] : text.Word("RowProblem", kind);

    public static string Problem(string kind, SystemRow row, Text text) =>
        Problem(kind, (row as SystemLock)?.Waiters, text);

    /// <summary>One rule reports nodes that are down, partitioned or not reachable.</summary>
    public static string Problem(HealthProblem problem, Text text) => problem.Kind == ProblemKinds.NodeAway
        ? text.Word("Condition", problem.Cause ?? NodeConditions.Down)
        : text.Word("RowProblem", problem.Kind);

    public static string Kinds(RowDormancy dormant, Text text) =>
        string.Join(text["Quorum.Comma"], dormant.Problems.Select(kind => text.Word("RowProblem", kind)));

    /// <summary>Whether the row's problem of this kind is dormant, and therefore no warning.</summary>
    public static bool IsQuiet(this SystemRow row, string kind) => row.Dormant?.Problems.Contains(kind) == true;

    /// <summary>The gateway words the reason in English. Other languages have a sentence for each known cause.</summary>
    public static string? WhyRejectsWrites(SystemRow row, Text text) => row.RejectsWrites is null
        ? null
        : text.Translation("SystemCause", row.Cause ?? "rejects_writes", row.System, "", row.Name) ?? row.RejectsWrites;

    /// <summary>The most specific word for a row's evaluated state.</summary>
    public static string Of(SystemRow row, Text text, DateTimeOffset now) => row switch
    {
        { IsDormant: true, State: not SystemStates.Unknown } => text["Dormant.Word"],
        { Condition: { } condition and not NodeConditions.Healthy, State: not SystemStates.Unknown } =>
            NodeOf(row) is { } node ? ConditionWords.Of(node, text) : text.Word("Condition", condition),
        _ when DirectionOf(row, text, now) is { } word => word,
        SystemQueue { State: SystemStates.Alerting, Problems: [var kind, ..] } queue
            when Failures(kind, queue.Queue?.Dead ?? queue.Jobs?.Failed, text) is { } counted =>
            FailureWords.Brief(counted, queue.Failures, text, now),
        { State: SystemStates.Alerting, Problems: [var kind, ..] } => Problem(kind, row, text),
        { State: SystemStates.Pending, Problems: [var kind, ..] } => text["Scope.PendingAlert", Problem(kind, row, text)],
        { State: SystemStates.Contended, Severity: not RowSeverities.Info, Problems: [var kind, ..] } => text.Word("RowProblem", kind),
        { State: SystemStates.Unknown or SystemStates.NoQuorum } => text.Word("SystemState", row.State),
        { RejectsWrites: not null, State: SystemStates.Ok or SystemStates.UnderReplicated } => text["Systems.RejectsWrites"],
        { IsElection: true, State: SystemStates.Leaderless } => text["Election.Vacant"],
        SystemLeader { Type: ConsortiumRowNames.Consensus } => text.Word("ConsensusState", row.State),
        SystemMember { System: SystemView.Own, Type: ConsortiumRowNames.Member, State: SystemStates.Ok } =>
            text.Word("Standing", MemberStandings.Voting),
        SystemMember { Node: { } node } => ConditionWords.Of(node, text),
        SystemMember { State: SystemStates.Ok } => text.Word("Condition", NodeConditions.Healthy),
        SystemLag { Follower: { } replica } => text[$"Follower.{replica.State}"],
        SystemLag { System: SystemView.Own, State: SystemStates.Stopped } => text["Follower.disconnected"],
        SystemLock { State: SystemStates.Ok } held => held.Holders.Count > 0 ? text["Lock.State.held"] : text["Lock.State.free"],
        SystemQueue { State: SystemStates.Ok, Jobs.IsPaused: true } => text["Jobs.State.Paused"],
        SystemQueue { Queue: { } queue } own => text[$"Queue.Mood.{QueueStory.MoodOf(queue, own.Trend, now)}"],
        _ => text.Word("SystemState", row.State),
    };

    /// <summary>
    /// A queue that is paused, full or without consumers has a more specific word than its direction.
    /// </summary>
    private static string? DirectionOf(SystemRow row, Text text, DateTimeOffset now) => row switch
    {
        { RejectsWrites: not null } or SystemQueue { Jobs.IsPaused: true } => null,
        SystemQueue { Queue: { } own }
            when QueueStory.MoodOf(own, null, now) is QueueMood.Full or QueueMood.Stuck => null,
        SystemQueue or SystemLag => TrendWords.State(
            SystemFacets.Of(row.GetType()), row.System, row.State, TrendWords.TrendOf(row)?.GrowthPerSecond, text),
        _ => null,
    };

    private static NodeView? NodeOf(SystemRow row) => (row as SystemMember)?.Node ?? (row as SystemLag)?.Node;

    private static string Note(long? lost, string? caveat, Text text) =>
        lost > 0 ? $" ({text["Group.LostShort", Format.Number(lost)]})" : caveat is null ? "" : $" ({text.Word("PartCaveat", caveat)})";
}
