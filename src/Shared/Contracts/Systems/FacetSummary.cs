using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string FacetSummary = Systems + ":summary";
}

/// <summary>The overall health of one list, such as queues, in the requested regions and systems.</summary>
/// <param name="Facet">One of <see cref="SystemFacets"/>.</param>
/// <param name="Severity">One of <see cref="RowSeverities"/>: the worst of all rows, problems and unknown scopes.</param>
/// <param name="Total">The number of rows, including those whose state is unknown.</param>
/// <param name="Troubled">The number of rows whose severity is <c>warning</c> or <c>critical</c>.</param>
/// <param name="States">The number of rows in each state. States without rows are omitted.</param>
/// <param name="Problems">The five most severe firing problems that concern the list.</param>
/// <param name="Unknown">The regions and systems whose rows are missing, incomplete or out of date.</param>
/// <param name="Systems">All systems in the requested regions, regardless of the system filter. Each region's own cluster is listed.</param>
public sealed record FacetSummary(
    string Facet,
    string Severity,
    int Total,
    int Troubled,
    IReadOnlyDictionary<string, int> States,
    IReadOnlyList<HealthProblem> Problems,
    IReadOnlyList<UnknownScope> Unknown,
    IReadOnlyList<SystemView> Systems)
{
    /// <summary>Absent if no row has a dormant problem. Dormant rows count in <c>total</c> and <c>states</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DormantSummary? Dormant { get; init; }

    /// <summary>The rows in the state <c>not_reachable</c>. Absent without any.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int NotReachable { get; init; }

    /// <summary>The elections among the leaders; absent without any. They count in the other members too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ElectionCounts? Elections { get; init; }

    /// <summary>When the archived rows were evaluated. Absent without <c>at</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? RecordedAt { get; init; }

    /// <summary>The archived topology of each region that the gateway serves. Absent without <c>at</c>, and for other lists than members.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Topology>? Topologies { get; init; }
}

/// <summary>A region's cluster or an attached system whose current state is not known.</summary>
/// <param name="System">The system's name; <c>quorate</c> for a region's cluster.</param>
/// <param name="Region">The region; null if there is only one.</param>
/// <param name="Reason">Why the state is unknown. The current reasons are <see cref="UnknownReasons"/>.</param>
/// <param name="Detail">The cause in a sentence.</param>
/// <param name="KnownAt">When the state was last known; null if it never was.</param>
public sealed record UnknownScope(string System, string? Region, string Reason, string Detail, DateTimeOffset? KnownAt);

public static class UnknownReasons
{
    /// <summary>The cluster has no quorum. The states of its nodes are still known.</summary>
    public const string NoQuorum = "no_quorum";
    public const string Unreachable = "unreachable";

    /// <summary>The system rejects the credentials.</summary>
    public const string Denied = "denied";

    /// <summary>The first reading has not finished.</summary>
    public const string Connecting = "connecting";

    /// <summary>The last reading is too old.</summary>
    public const string Stale = "stale";

    /// <summary>Some requests failed or a limit was reached, so rows may be missing.</summary>
    public const string Partial = "partial";
}

public static class RowSeverities
{
    public const string Healthy = "healthy";
    public const string Info = ProblemSeverities.Info;
    public const string Unknown = "unknown";
    public const string Warning = ProblemSeverities.Warning;
    public const string Critical = ProblemSeverities.Critical;

    /// <summary>Orders severities from 0 (healthy) to 4 (critical). An unrecognized severity counts as unknown.</summary>
    public static int Rank(string severity) => severity switch { Healthy => 0, Info => 1, Warning => 3, Critical => 4, _ => 2 };

    public static bool IsTroubled(string severity) => severity is Warning or Critical;

    /// <summary>Returns the severity of a row in this state that has no firing alert.</summary>
    public static string Of(string state) => state switch
    {
        SystemStates.Ok or SystemStates.Growing or SystemStates.Draining or SystemStates.Paused or SystemStates.RateLimited => Healthy,
        SystemStates.Busy or SystemStates.Free or SystemStates.Dormant or SystemStates.NeedsSnapshot => Info,
        SystemStates.CatchingUp or SystemStates.Contended or SystemStates.NoQuorum or SystemStates.Pending or SystemStates.Alerting => Info,
        SystemStates.Unknown => Unknown,
        SystemStates.Leaderless => Critical,
        _ => Warning,
    };

    /// <summary>Returns the worst of the severities, or healthy if there are none.</summary>
    public static string Worst(IEnumerable<string> severities) => severities.MaxBy(Rank) ?? Healthy;
}
