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
public sealed record ProblemCount([property: JsonConverter(typeof(ProblemKindConverter))] string Kind, string Severity, long Count)
{
    /// <summary>
    /// One of <see cref="ProblemKindConverter"/>: the rule that found the problems, if it differs from <c>kind</c>; otherwise
    /// absent.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause
    {
        get => ProblemKindConverter.IsInCause(Kind) ? Kind : null;
        init => Kind = value is not null && ProblemKindConverter.IsInCause(value) ? value : Kind;
    }
}

/// <summary>A condition that needs an operator's attention now or soon.</summary>
/// <param name="Kind">One of <see cref="ProblemKinds"/>.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Subject">The name of the affected node, queue, lock or region; null for the cluster as a whole.</param>
/// <param name="Since">When the problem began, as far as this gateway knows.</param>
/// <param name="Value">The measured value, in a unit that depends on <c>kind</c>; null if there is none.</param>
/// <param name="Detail">A related client or object, depending on <c>kind</c>; null if there is none.</param>
/// <param name="Message">A one-sentence description of the cause.</param>
/// <param name="Advice">The recommended action.</param>
public sealed record HealthProblem(
    [property: JsonConverter(typeof(ProblemKindConverter))] string Kind,
    string Severity, string? Subject, DateTimeOffset Since, double? Value, string? Detail, string Message, string Advice) : RegionalItem
{
    private readonly CarriedTarget _carried;

    /// <summary>One of <see cref="SystemFacets"/>: the list of rows that the problem concerns; absent if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Facet { get; init; }

    /// <summary>The id of the problem's open incident. Absent if the problem has no firing alert.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? IncidentId { get; init; }

    /// <summary>
    /// One of <see cref="SystemCauses"/>, <see cref="NodeCauses"/>, <see cref="ProblemKindConverter"/>: the cause of a
    /// problem with an attached system or with nodes, or the rule if it differs from <c>kind</c>.
    /// Absent if it is not known.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause
    {
        get => ProblemKindConverter.IsInCause(Kind) ? Kind : field;
        init => (Kind, field) = value is not null && ProblemKindConverter.IsInCause(value) ? (value, null) : (Kind, value);
    }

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
    /// For the lag of a consumer group or replica, whether <c>value</c> is only a lower bound. Absent for other problems,
    /// and if a release before 0.9.0 recorded the problem.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsAtLeast { get; init; }

    /// <summary>
    /// For a system that is only partly monitored, what is missing. Absent for other problems, and if a release before
    /// 0.9.0 recorded the problem.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UnreadableParts? Unreadable { get; init; }

    /// <summary>The series that shows the problem's history; null if there is none.</summary>
    internal string? Chart => RetryWave.IsIn(this) ? Target.ChartOfJobs(Detail!) : Target.Chart;

    /// <summary>Jobs with retries left begin to fail some time before they are known to be a problem.</summary>
    internal DateTimeOffset BeganAt => RetryWave.IsIn(this) && Failures?.NewSince < Since ? Failures.NewSince.Value : Since;

    internal ProblemKindInfo Info => ProblemKindInfo.Of(Kind);

    /// <summary>
    /// The affected object. JSON has only the subject, so a problem that was read or renamed derives its target again.
    /// </summary>
    internal ProblemTarget Target
    {
        get => _carried.Value is { } target && target.Kind == Kind && target.Subject == Subject
            ? target
            : ProblemTarget.Parse(Kind, Subject);
        init => _carried = new(value);
    }

    /// <summary>Takes no part in equality, so that a problem equals its stored copy.</summary>
    private readonly record struct CarriedTarget(ProblemTarget? Value)
    {
        public bool Equals(CarriedTarget other) => true;

        public override int GetHashCode() => 0;
    }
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
