namespace Quorate.Contracts;

/// <summary>How a word follows the name of an object in a sentence.</summary>
internal enum WordForm
{
    Is,
    Has,

    /// <summary>After a colon.</summary>
    Label,
}

/// <param name="Keys">The values that the word stands for, each after the name of its set.</param>
internal sealed record StateWord(string English, WordForm Form, params string[] Keys);

/// <summary>
/// The one word for each state, in rows, panels, headlines, incidents and notifications. The console translates the
/// word, and not its keys.
/// </summary>
internal static class StateWords
{
    public static readonly IReadOnlyList<StateWord> All =
    [
        Is("healthy", "SystemState.ok", "Condition.healthy", "Follower.in_sync"),
        Is("unknown", "SystemState.unknown", "GatewayState.unknown", "Link.unknown"),
        Is("dormant", "Row.dormant"),
        Label("alert pending", "SystemState.pending"),
        Label("alerting", "SystemState.alerting"),
        Label("custom rule", "RowProblem.custom"),

        // Nodes, members and gateways
        Is("up", "GatewayState.up", "Link.up", "NodeLink.up"),
        Is("down", "SystemState.unreachable", "Condition.down", "Standing.stopped", "Standing.unreachable",
            "RowProblem.node_away", "Blobs.away"),
        Is("not reachable from this gateway", "Condition.not_reachable"),
        Is("partitioned", "Condition.partitioned"),
        Has("no quorum", "SystemState.no_quorum", "Condition.no_quorum", "RowProblem.no_quorum",
            "UnknownReason.no_quorum", "ConsensusState.leaderless"),
        Is("missing", "GatewayState.missing", "RowProblem.gateway_missing"),
        Is("voting", "Standing.voting", "ConsensusState.ok"),
        Is("not voting", "Condition.not_voting", "Standing.missing_votes", "RowProblem.member_missing_votes"),
        Has("signed twice", "Standing.double_signed", "RowProblem.double_signing"),
        Has("diverged", "Standing.diverged", "RowProblem.state_diverged"),
        Has("clock skew", "RowProblem.clock_off"),
        Label("time ahead", "RowProblem.time_ahead"),
        Label("disk full", "RowProblem.disk_full"),
        Label("disk nearly full", "RowProblem.disk_low"),
        Label("slow disk", "RowProblem.disk_slow"),
        Has("too little memory", "RowProblem.node_too_small"),
        Label("rejects writes", "Row.rejects_writes"),
        Is("unreachable", "Reading.down", "UnknownReason.unreachable"),

        // Links between nodes, and between regions
        Has("no contact", "NodeLink.down", "NodeLink.cut"),
        Is("slow", "NodeLink.slow"),
        Is("not measured", "NodeLink.unknown"),
        Is("disconnected", "Link.down", "Link.cut", "Follower.disconnected", "RowProblem.follower_away",
            "RowProblem.region_away"),

        // Logs, shards, partitions and elections
        Has("no leader", "SystemState.leaderless", "RowProblem.election_vacant"),
        Is("under-replicated", "SystemState.under_replicated"),
        Label("none can fail", "RowProblem.no_spare_voter"),
        Label("unstable leader", "RowProblem.leaders_lost"),
        Label("votes missing", "ConsensusState.under_replicated"),
        Label("conflict", "SystemState.conflict", "RowProblem.system_conflict"),

        // Locks
        Is("free", "Row.free"),
        Is("held", "Row.held"),
        Is("contended", "SystemState.contended"),
        Is("stuck", "RowProblem.lock_awaited"),

        // Queues
        Is("busy", "Row.busy"),
        Is("draining", "Row.draining"),
        Is("rate limited", "Row.rate_limited"),
        Is("growing", "RowProblem.queue_growing", "RowProblem.jobs_growing"),
        Is("backlogged", "RowProblem.queue_behind", "RowProblem.jobs_behind"),
        Has("no consumer", "RowProblem.queue_unattended", "RowProblem.queue_abandoned"),
        Has("no worker", "RowProblem.jobs_unattended"),
        Is("paused", "RowProblem.jobs_paused"),
        Is("nearly full", "RowProblem.queue_full"),
        Is("full", "SystemState.full"),
        Has("dead letters", "RowProblem.dead_letters"),
        Has("failed jobs", "RowProblem.jobs_failed"),
        Has("failing jobs", "Row.failing_jobs"),
        Has("unread records", "RowProblem.reader_stuck"),

        // Followers, replicas and consumer groups
        Is("catching up", "SystemState.catching_up", "Condition.catching_up", "Follower.catching_up",
            "Standing.catching_up", "Blobs.catching_up"),
        Label("needs a snapshot", "Follower.needs_snapshot"),
        Is("behind", "SystemState.slow", "Condition.behind", "Link.behind", "RowProblem.node_behind",
            "RowProblem.reader_behind", "RowProblem.follower_behind", "RowProblem.region_behind",
            "ClusterLinkState.lagging", "Belief.Behind"),
        Has("stopped", "SystemState.stopped"),
        Has("stalled", "SystemState.stalled"),
        Has("lost records", "Row.lost_records"),
    ];

    private static readonly Dictionary<string, string> ByKey =
        All.SelectMany(word => word.Keys, (word, key) => (key, word.English)).ToDictionary();

    /// <summary>A value that a later version has added is its own word.</summary>
    public static string Of(string set, string value) => ByKey.GetValueOrDefault($"{set}.{value}", value);

    public static WordForm FormOf(string word) =>
        All.FirstOrDefault(each => each.English == word)?.Form ?? WordForm.Label;

    /// <summary>Some rules report several states.</summary>
    public static string Of(HealthProblem problem) => problem switch
    {
        { Kind: ProblemKinds.NodeAway } => Of("Condition", problem.Cause ?? NodeConditions.Down),
        { Cause: SystemCauses.RecordsLost } => Of("Row", "lost_records"),
        { Kind: ProblemKinds.ReaderStuck, Detail: { } state } => Of("SystemState", state),
        _ when RetryWave.IsIn(problem) => Of("Row", "failing_jobs"),
        _ => Of("RowProblem", problem.Kind),
    };

    /// <summary>The most specific word for an evaluated row.</summary>
    public static string Of(SystemRow row) => row switch
    {
        // The lag of such a member is unknown, but the state of the member is not.
        SystemLag { Condition: NodeConditions.NotReachable, System: not SystemView.Own } =>
            Of("Condition", NodeConditions.NotReachable),
        { State: SystemStates.Unknown } => Of("SystemState", row.State),
        { IsDormant: true } => Of("Row", "dormant"),
        { Condition: { } condition and not NodeConditions.Healthy } => Of("Condition", condition),
        SystemQueue queue => OfQueue(queue),
        SystemLag reader => OfReader(reader),
        SystemLock held => OfLock(held),
        SystemLeader { Type: ConsortiumRowNames.Consensus, State: not SystemStates.Alerting } =>
            Of("ConsensusState", row.State),
        SystemMember { System: SystemView.Own, Type: ConsortiumRowNames.Member, State: SystemStates.Ok } =>
            Of("Standing", MemberStandings.Voting),
        _ => OfState(row),
    };

    /// <summary>Whether the row's first problem is about jobs with retries left. Older failed jobs can remain beside them.</summary>
    public static bool HasFailingJobs(SystemQueue row) => row is { Problems: [ProblemKinds.JobsFailed, ..], Jobs: { } jobs }
        && (jobs.Failed is null or 0 || jobs.LastFailedAt < row.Failures?.NewSince);

    private static string OfState(SystemRow row) => row switch
    {
        { State: SystemStates.Alerting or SystemStates.Pending, Problems: [var kind, ..] } => Of("RowProblem", kind),
        { State: SystemStates.Ok or SystemStates.UnderReplicated, RejectsWrites: not null } =>
            Of("Row", "rejects_writes"),
        _ => Of("SystemState", row.State),
    };

    private static string OfLock(SystemLock row) => row switch
    {
        { Severity: RowSeverities.Warning or RowSeverities.Critical, Problems: [var kind, ..] } =>
            Of("RowProblem", kind),
        { State: SystemStates.Ok, Holders: [] } => Of("Row", "free"),
        { State: SystemStates.Ok } => Of("Row", "held"),
        _ => OfState(row),
    };

    private static string OfQueue(SystemQueue row) => row switch
    {
        { Queue: { } own } when own.Ready + own.Delayed >= own.Configuration.MaxLength =>
            Of("SystemState", SystemStates.Full),

        // The alert on a backlog is pending as soon as one message waits for a consumer that is working.
        { State: SystemStates.Pending, Problems: [ProblemKinds.QueueBehind] } => Of("Row", "busy"),
        { Problems: [ProblemKinds.ReaderBehind, ..], State: SystemStates.Pending or SystemStates.Alerting } =>
            Of("RowProblem", ProblemKinds.QueueBehind),
        _ when HasFailingJobs(row) => Of("Row", "failing_jobs"),
        { State: not SystemStates.Ok } or { RejectsWrites: not null } => OfState(row),
        { Jobs.IsPaused: true } => Of("RowProblem", ProblemKinds.JobsPaused),
        { Jobs.ThrottledUntil: not null } => Of("Row", "rate_limited"),
        { Trend.GrowthPerSecond: > 0 } => Of("RowProblem", ProblemKinds.QueueGrowing),
        { Trend.GrowthPerSecond: < 0 } => Of("Row", "draining"),
        _ => OfState(row),
    };

    /// <summary>A reader of an attached system is catching up only if its lag is seen to shrink.</summary>
    private static string OfReader(SystemLag row) => row switch
    {
        { State: SystemStates.Stopped, System: SystemView.Own, Type: ConsortiumRowNames.Member } =>
            Of("Condition", NodeConditions.Down),
        { State: SystemStates.Stopped, System: SystemView.Own } => Of("Link", RegionLinkStates.Down),
        { State: SystemStates.Alerting or SystemStates.Pending, Lost: > 0 } => Of("Row", "lost_records"),
        { State: SystemStates.Alerting or SystemStates.Pending } => OfState(row),
        { State: SystemStates.CatchingUp, Trend.GrowthPerSecond: > 0 } => Of("SystemState", SystemStates.Slow),
        { State: SystemStates.CatchingUp, IsRegionLink: true } => Of("Link", RegionLinkStates.Behind),
        { State: SystemStates.CatchingUp, System: not SystemView.Own, Trend: not { GrowthPerSecond: < 0 } } =>
            Of("SystemState", SystemStates.Slow),
        { Follower: { } replica } => Of("Follower", replica.State),
        _ => OfState(row),
    };

    private static StateWord Is(string word, params string[] keys) => new(word, WordForm.Is, keys);

    private static StateWord Has(string word, params string[] keys) => new(word, WordForm.Has, keys);

    private static StateWord Label(string word, params string[] keys) => new(word, WordForm.Label, keys);
}
