using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Overview = Api + "/overview";
}

/// <summary>The health of all regions and systems: grouped problems and six panels. Limited to what the caller may read.</summary>
/// <param name="At">When the state was evaluated.</param>
/// <param name="From">The start of the charts and timelines: at most one hour before <paramref name="At"/>.</param>
/// <param name="Severity">One of <see cref="RowSeverities"/>: the worst of all problems, rows and unknown sources.</param>
/// <param name="IsEmpty">Whether there are no keys, documents, locks, queues or attached systems yet.</param>
/// <param name="Problems">All firing problems in groups, most severe first.</param>
/// <param name="Sources">Each region's cluster, then the attached systems.</param>
public sealed partial record OverviewView(
    DateTimeOffset At,
    DateTimeOffset From,
    string Severity,
    bool IsEmpty,
    IReadOnlyList<ProblemGroupView> Problems,
    IReadOnlyList<OverviewSource> Sources,
    OverviewTopology Topology,
    OverviewLeaders Leaders,
    OverviewLocks Locks,
    OverviewQueues Queues,
    OverviewConflicts Conflicts,
    OverviewLag Lag)
{
    /// <summary>The critical problems that the filter excludes, in groups. They do not count in <c>severity</c>.</summary>
    public IReadOnlyList<ProblemGroupView> Outside { get; init; } = [];

    /// <summary>Whether the cluster has no keys, documents or queues yet. It can have locks and attached systems.</summary>
    public bool IsNew { get; init; }
}

/// <summary>One cause with its consequences, or many objects with the same problem.</summary>
/// <param name="Key">Identifies the group while its members change.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Message">A summary in English.</param>
/// <param name="Count">The number of problems of the group's own kind.</param>
/// <param name="Items">The worst 10 of those problems. The first is the cause.</param>
/// <param name="RelatedCount">The number of problems that the cause explains.</param>
/// <param name="Related">Up to 10 of the problems that the cause explains.</param>
/// <param name="Nodes">The failed nodes behind a lost or endangered quorum.</param>
public sealed record ProblemGroupView(
    string Key,
    string Severity,
    DateTimeOffset Since,
    string Message,
    int Count,
    IReadOnlyList<HealthProblem> Items,
    int RelatedCount,
    IReadOnlyList<HealthProblem> Related,
    IReadOnlyList<string> Nodes)
{
    /// <summary>
    /// Up to 3 problems that began later than the group, or have a new wave of failures, newest first. They count in
    /// <c>count</c>. Absent if there are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<HealthProblem>? Newest { get; init; }

    /// <summary>
    /// The fault of each of <c>nodes</c> that is not down, such as <c>partitioned</c>. Absent if all are down.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? NodeFaults { get; init; }
}

/// <summary>A region's cluster or an attached system.</summary>
/// <param name="System">The system's name; <c>quorate</c> for a region's cluster.</param>
/// <param name="Region">The region; null if there is only one.</param>
/// <param name="Kind">One of <c>quorate</c>, <c>redis</c>, <c>kafka</c>, <c>etcd</c>, <c>unknown</c>.</param>
/// <param name="Severity">One of <see cref="RowSeverities"/>: the worst of its nodes and leaders.</param>
/// <param name="Unknown">Why some or all of its state is unknown; null if all of it is known.</param>
/// <param name="NodeCount">The number of nodes, brokers or servers.</param>
/// <param name="Nodes">The worst 12 nodes, ordered by name.</param>
/// <param name="Terms">Its leadership over time, oldest first. Time that no term covers was not recorded.</param>
public sealed record OverviewSource(
    string System,
    string? Region,
    string Kind,
    string Severity,
    UnknownScope? Unknown,
    int NodeCount,
    IReadOnlyList<SystemMember> Nodes,
    IReadOnlyList<OverviewTerm> Terms)
{
    /// <summary>
    /// For a system without the option <c>dormant</c>, the problems that would be dormant with <c>dormant=1d</c>.
    /// Absent if there are none, and for a caller that may read only a part of the system.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int WouldBeDormant { get; init; }
}

/// <summary>A period in which a source's leadership did not change.</summary>
/// <param name="State">One of <c>ok</c>, <c>leaderless</c>, <c>unknown</c>.</param>
/// <param name="Leader">The leader; null if there was none, or if the source has several partitions.</param>
/// <param name="Partitions">The number of logs, shards or partitions.</param>
/// <param name="Leaderless">The number of those without a leader.</param>
public sealed record OverviewTerm(DateTimeOffset From, DateTimeOffset To, string State, string? Leader, int Partitions, int Leaderless);

/// <summary>A measurement over time, in equal intervals.</summary>
/// <param name="From">The start of the first interval.</param>
/// <param name="Values">One value for each interval; null if the interval was not recorded or no source was known.</param>
/// <param name="Incomplete">The indexes of the values that omit an unknown source.</param>
public sealed record OverviewTrend(DateTimeOffset From, int StepSeconds, IReadOnlyList<double?> Values, IReadOnlyList<int> Incomplete);
