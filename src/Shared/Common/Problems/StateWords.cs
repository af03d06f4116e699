using Quorate.Common.Nodes;

namespace Quorate.Common.Problems;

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
        Is("dormant", "SystemState.dormant"),
        Label("alert pending", "SystemState.pending"),
        Label("alerting", "SystemState.alerting"),
        Label("custom rule", "RowProblem.custom"),

        // Nodes, members and gateways
        Is("up", "GatewayState.up", "Link.up", "NodeLink.up"),
        Is("down", "SystemState.down", "Condition.down", "Standing.stopped", "Standing.unreachable",
            "RowProblem.node_away", "Blobs.away"),
        Is("not reachable from this gateway", "SystemState.not_reachable", "Condition.not_reachable"),
        Is("partitioned", "SystemState.partitioned", "Condition.partitioned"),
        Has("no quorum", "SystemState.no_quorum", "Condition.no_quorum", "RowProblem.no_quorum",
            "UnknownReason.no_quorum", "ConsensusState.leaderless"),
        Is("missing", "GatewayState.missing", "RowProblem.gateway_missing"),
        Is("voting", "Standing.voting"),
        Is("not voting", "Condition.not_voting", "Standing.missing_votes", "RowProblem.member_missing_votes"),
        Has("signed twice", "Standing.double_signed", "RowProblem.double_signing"),
        Has("diverged", "Standing.diverged", "RowProblem.state_diverged"),
        Has("clock skew", "RowProblem.clock_off"),
        Label("time ahead", "RowProblem.time_ahead"),
        Label("disk full", "RowProblem.disk_full"),
        Label("disk nearly full", "RowProblem.disk_low"),
        Label("slow disk", "RowProblem.disk_slow"),
        Has("too little memory", "RowProblem.node_too_small"),
        Label("rejects writes", "SystemState.rejects_writes"),
        Is("unreachable", "SystemState.unreachable", "Reading.down", "UnknownReason.unreachable"),

        // Links between nodes, and between regions
        Has("no contact", "NodeLink.down", "NodeLink.cut"),
        Is("slow", "SystemState.slow", "NodeLink.slow"),
        Is("not measured", "NodeLink.unmeasured"),
        Is("disconnected", "SystemState.disconnected", "Link.down", "Link.cut", "Follower.disconnected", "RowProblem.follower_away",
            "RowProblem.region_away"),

        // Logs, shards, partitions and elections
        Has("no leader", "SystemState.leaderless", "RowProblem.election_vacant"),
        Is("under-replicated", "SystemState.under_replicated"),
        Label("none can fail", "RowProblem.no_spare_voter"),
        Label("unstable leader", "RowProblem.leaders_lost"),
        Label("votes missing", "ConsensusState.under_replicated"),
        Label("conflict", "SystemState.conflict", "RowProblem.system_conflict"),

        // Locks
        Is("free", "SystemState.free"),
        Is("held", "Row.held"),
        Is("contended", "SystemState.contended"),
        Is("stuck", "SystemState.stuck", "RowProblem.lock_awaited"),

        // Queues
        Is("busy", "SystemState.busy"),
        Is("draining", "SystemState.draining"),
        Is("rate limited", "SystemState.rate_limited"),
        Is("growing", "SystemState.growing", "RowProblem.queue_growing", "RowProblem.jobs_growing"),
        Is("backlogged", "RowProblem.queue_behind", "RowProblem.jobs_behind"),
        Has("no consumer", "RowProblem.queue_unattended", "RowProblem.queue_abandoned"),
        Has("no worker", "RowProblem.jobs_unattended"),
        Is("paused", "SystemState.paused", "RowProblem.jobs_paused", "RowProblem.queue_paused"),
        Has("stuck message", "RowProblem.message_stuck"),
        Is("nearly full", "RowProblem.queue_full"),
        Is("full", "SystemState.full"),
        Has("dead letters", "RowProblem.dead_letters"),
        Has("failed jobs", "RowProblem.jobs_failed"),
        Has("failing jobs", "SystemState.failing_jobs"),
        Has("unread records", "RowProblem.reader_stuck"),

        // Followers, replicas and consumer groups
        Is("catching up", "SystemState.catching_up", "Condition.catching_up", "Follower.catching_up",
            "Standing.catching_up", "Blobs.catching_up"),
        Label("needs a snapshot", "SystemState.needs_snapshot", "Follower.needs_snapshot"),
        Is("behind", "SystemState.behind", "Condition.behind", "Link.behind", "RowProblem.node_behind",
            "RowProblem.reader_behind", "RowProblem.follower_behind", "RowProblem.region_behind",
            "ClusterLinkState.lagging", "Belief.Behind"),
        Has("stopped", "SystemState.stopped"),
        Has("stalled", "SystemState.stalled"),
        Has("lost records", "SystemState.lost_records"),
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
        { Cause: SystemCauses.RecordsLost } => Of("SystemState", "lost_records"),
        { Evidence.Lag.State: { } state } => Of("SystemState", state),
        _ when RetryWave.IsIn(problem) => Of("SystemState", "failing_jobs"),
        _ => Of("RowProblem", problem.Kind),
    };

    /// <summary>Names a row's state. An alert is named after its problem. No figure of the row affects the word.</summary>
    public static string Of(SystemRow row) => (row.State, row.Problems) switch
    {
        (SystemStates.Alerting or SystemStates.Pending, [ProblemKinds.ReaderBehind, ..]) when row is SystemQueue =>
            Of("RowProblem", ProblemKinds.QueueBehind),
        (SystemStates.Alerting or SystemStates.Pending, [var problem, ..]) => Of("RowProblem", problem),
        (SystemStates.Ok, _) when row is SystemLock => Of("Row", "held"),
        (SystemStates.Ok, _) when row.Type is ConsortiumRowNames.Consensus or ConsortiumRowNames.Member =>
            Of("Standing", MemberStandings.Voting),
        (SystemStates.UnderReplicated or SystemStates.Leaderless, _) when row.Type == ConsortiumRowNames.Consensus =>
            Of("ConsensusState", row.State),
        _ => Of("SystemState", row.State),
    };

    private static StateWord Is(string word, params string[] keys) => new(word, WordForm.Is, keys);

    private static StateWord Has(string word, params string[] keys) => new(word, WordForm.Has, keys);

    private static StateWord Label(string word, params string[] keys) => new(word, WordForm.Label, keys);
}
