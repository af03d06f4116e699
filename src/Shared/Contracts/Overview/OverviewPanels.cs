using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>What the six panels of the overview have in common. Their figures omit unknown rows, and are null if no source is known.</summary>
public abstract record OverviewPanel
{
    /// <summary>One of <see cref="RowSeverities"/>: the worst of the panel's rows and unknown sources.</summary>
    public string Severity { get; init; } = RowSeverities.Unknown;

    /// <summary>The number of rows whose severity is <c>warning</c> or <c>critical</c>.</summary>
    public int Unhealthy { get; init; }

    /// <summary>The number of rows whose state is unknown.</summary>
    public int UnknownRows { get; init; }

    /// <summary>The sources whose rows are missing, incomplete or out of date.</summary>
    public IReadOnlyList<UnknownScope> Unknown { get; init; } = [];

    /// <summary>Whether the caller's permissions exclude some of the cluster's rows. The panel then has no trend.</summary>
    public bool IsRestricted { get; init; }

    /// <summary>Lock waiters, queue depth, detected document conflicts or the worst lag in seconds, over time; null if the panel has none.</summary>
    public OverviewTrend? Trend { get; init; }

    /// <summary>The rows that the console lists in the panel.</summary>
    internal abstract IReadOnlyList<SystemRow> Listed { get; }

    internal abstract OverviewPanel WithoutRows();
}

/// <summary>The panel of one view.</summary>
public abstract record OverviewPanel<TRow> : OverviewPanel
    where TRow : SystemRow
{
    /// <summary>The worst 4 rows of the view, without their histories.</summary>
    public IReadOnlyList<TRow> Rows { get; init; } = [];

    internal override IReadOnlyList<SystemRow> Listed => Rows;

    internal override OverviewPanel WithoutRows() => this with { Rows = [] };
}

/// <param name="Nodes">The number of nodes, brokers and servers, including unknown ones.</param>
public sealed record OverviewTopology(int Nodes, int Up, int Down) : OverviewPanel<SystemMember>
{
    /// <summary>The nodes that do not respond to the gateway, but are not known to be down. Absent without any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int NotReachable { get; init; }
}

/// <param name="Partitions">The number of logs, shards, partitions and elections, including unknown ones.</param>
/// <param name="Changes">The number of leader changes observed since <c>from</c>. Simultaneous changes in one system count once.</param>
public sealed record OverviewLeaders(int Partitions, int Led, int Leaderless, int Changes)
    : OverviewPanel<SystemLeader>
{
    /// <summary>The elections in these totals; absent without any. They do not count in <c>changes</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ElectionCounts? Elections { get; init; }

    /// <summary>Whether <c>changes</c> is only a lower bound, because a part of that time was not observed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }
}

/// <param name="Held">The number of held locks.</param>
/// <param name="Waiting">The number of waiters.</param>
public sealed record OverviewLocks(long? Held, long? Waiting) : OverviewPanel<SystemLock>;

/// <param name="Depth">The number of messages in all queues, topics, streams and lists.</param>
/// <param name="GrowthPerSecond">The sum of the known growth of all queues that are not dormant; null if none is known.</param>
/// <param name="DeadLetters">The number of dead letters and failed jobs; null if none is known and some are not available.</param>
public sealed record OverviewQueues(long? Queues, long? Depth, long? DeadLetters, double? GrowthPerSecond)
    : OverviewPanel<SystemQueue>
{
    /// <summary>The job queues whose number of failed jobs is not available. If there are any, <c>deadLetters</c> is a lower bound.</summary>
    public int DeadLettersUnavailable { get; init; }

    /// <summary>The part of <c>deadLetters</c> that is failed jobs.</summary>
    public long FailedJobs { get; init; }

    /// <summary>The part of <c>depth</c> that only dormant objects hold, or whose backlog is unknown. The chart omits it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long InactiveDepth { get; init; }

    /// <summary>The part of <c>failedJobs</c> that is dormant.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long DormantFailedJobs { get; init; }
}

/// <param name="Open">The number of conflicts that need a decision.</param>
/// <param name="Automatic">The number of conflicts that a strategy has resolved since <c>from</c>; null if it was not recorded.</param>
public sealed record OverviewConflicts(long? Open, long? Automatic) : OverviewPanel<SystemConflict>
{
    /// <summary>The newest conflicts that need no decision, as far as <c>rows</c> has fewer than 4.</summary>
    public IReadOnlyList<SystemConflict> Resolved { get; init; } = [];

    internal override IReadOnlyList<SystemRow> Listed => [.. Rows, .. Resolved];

    internal override OverviewPanel WithoutRows() => this with { Rows = [], Resolved = [] };
}

/// <param name="Readers">The number of consumer groups, replicas and links between regions.</param>
/// <param name="WorstSeconds">The largest lag in seconds.</param>
public sealed record OverviewLag(long? Readers, double? WorstSeconds) : OverviewPanel<SystemLag>
{
    /// <summary>Whether <c>worstSeconds</c> is only a lower bound.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAtLeast { get; init; }
}
