using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Problems = Api + "/problems";
}

/// <summary>The health problems that this gateway has detected.</summary>
/// <param name="Items">The problems, most severe first. Limited to the 20 longest-lasting of each kind.</param>
/// <param name="Counts">The number of problems of each kind. Kinds without problems are omitted.</param>
public sealed record ProblemsView(DateTimeOffset At, IReadOnlyList<HealthProblem> Items, IReadOnlyList<ProblemCount> Counts)
{
    public static readonly ProblemsView None = new(DateTimeOffset.UnixEpoch, [], []);

    /// <summary>The number of problems that custom rules have found, by <c>facet</c>. Absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, int>? CustomCounts { get; init; }

    /// <summary>The problems beyond the limit of <c>items</c> that have an incident. Absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<HealthProblem>? FurtherItems { get; init; }

    /// <summary>True while the gateway loads the replicated state. The rules that need that state are not evaluated, so the list is incomplete.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLoading { get; init; }
}

/// <param name="Kind">One of <see cref="ProblemKinds"/>.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
public sealed record ProblemCount(string Kind, string Severity, long Count);

/// <summary>A condition that needs an operator's attention now or soon.</summary>
/// <param name="Kind">One of <see cref="ProblemKinds"/>.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Subject">Identifies the object in alerts and silences; null for the cluster as a whole.</param>
/// <param name="Since">When the problem began, as far as this gateway knows.</param>
/// <param name="Value">The figure that ranks problems of one kind, in a unit that depends on <c>kind</c>; null without one.</param>
/// <param name="Detail">A part of the evidence as text, for display; null if there is none.</param>
/// <param name="Message">The evidence in English, for display.</param>
/// <param name="Advice">The recommended action.</param>
public sealed record HealthProblem(
    string Kind, string Severity, string? Subject, DateTimeOffset Since, double? Value, string? Detail, string Message,
    string Advice) : RegionalItem
{
    private static readonly ProblemObject WholeCluster = new(ProblemObjectTypes.Cluster, SystemView.Own, null);
    private static readonly ProblemEvidence NoEvidence = new();

    /// <summary>The affected object.</summary>
    public ProblemObject Object { get => field ?? WholeCluster; init; }

    /// <summary>What the rule has measured.</summary>
    public ProblemEvidence Evidence { get => field ?? NoEvidence; init; }

    /// <summary>One of <see cref="SystemFacets"/>: the list of rows that the problem concerns; absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Facet { get; init; }

    /// <summary>The id of the problem's open incident. Absent if the problem has no firing alert.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? IncidentId { get; init; }

    /// <summary>
    /// One of <see cref="SystemCauses"/>, <see cref="NodeCauses"/>: the cause of a problem with an attached system or
    /// with nodes. Absent if it is not known.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }

    /// <summary>
    /// When the failures happened. Absent for a problem without failures, and if their times are unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RecentFailures? Failures { get; init; }

    /// <summary>
    /// When a new fault began under the problem's firing alert, such as a wave of failures. The alert is sent again
    /// whenever this changes. Absent if there has been none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? RenewedAt { get; init; }

    /// <summary>
    /// For the lag of a consumer group or replica, whether <c>value</c> is only a lower bound. Absent for other problems.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsAtLeast { get; init; }

    /// <summary>
    /// For a system that is only partly monitored, what is missing. Absent for other problems, and if a release before
    /// 0.9.0 recorded the problem.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UnreadableParts? Unreadable { get; init; }
}

public static class ProblemSeverities
{
    /// <summary>Something does not work now.</summary>
    public const string Critical = "critical";

    /// <summary>Something will not work soon, or somebody waits.</summary>
    public const string Warning = "warning";

    /// <summary>Worth a look when there is time.</summary>
    public const string Info = "info";
}
