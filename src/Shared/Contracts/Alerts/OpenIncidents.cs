namespace Quorate.Contracts;

public static partial class Routes
{
    public const string OpenIncidents = Api + "/open-incidents";
}

/// <summary>The open incidents within a filter. Limited to the alerts that the caller may read.</summary>
/// <param name="Count">The number of items.</param>
/// <param name="Items">The incidents that have a firing alert above <c>info</c>, most severe first.</param>
public sealed record OpenIncidentsView(int Count, IReadOnlyList<OpenIncident> Items)
{
    /// <summary>The incidents whose firing alerts all have the severity <c>info</c>.</summary>
    public IReadOnlyList<OpenIncident> Notices { get; init; } = [];

    /// <summary>The alerts that do not fire yet: up to 20 for each rule and region.</summary>
    public IReadOnlyList<PendingAlert> Pending { get; init; } = [];

    /// <summary>The firing problems without an alert, such as those beyond their rule's limit.</summary>
    public IReadOnlyList<UnalertedProblems> Unalerted { get; init; } = [];

    /// <summary>
    /// The critical incidents that the filter excludes. With a region, only those of the process that serves it.
    /// </summary>
    public IReadOnlyList<OpenIncident> Outside { get; init; } = [];

    /// <summary>The regions whose incidents cannot be read, and are therefore not counted.</summary>
    public IReadOnlyList<MissingRegion> Missing { get; init; } = [];

    /// <summary>True while a region's state is loading. The lists can then be incomplete or out of date.</summary>
    public bool IsLoading { get; init; }
}

/// <summary>An incident with its firing alerts.</summary>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>: the worst of its firing alerts.</param>
/// <param name="Alerts">The firing alerts, cause first, without peaks and evidence. Never empty.</param>
public sealed record OpenIncident(IncidentView Incident, string Severity, IReadOnlyList<AlertView> Alerts)
{
    /// <summary>The channels that have received the incident. Null without <c>cluster</c> read.</summary>
    public IReadOnlyList<string>? SentTo { get; init; }

    /// <summary>Whether the gateway detects none of its problems now. It counts until its alerts end.</summary>
    public bool IsUndetected { get; init; }
}

/// <summary>An alert whose condition has not lasted long enough to fire.</summary>
/// <param name="DelayEndsAt">When its rule's delay ends. Some rules wait longer, as after a restart.</param>
public sealed record PendingAlert(AlertView Alert, DateTimeOffset DelayEndsAt);

/// <summary>The problems of one rule and region that have no alert.</summary>
/// <param name="Rule">The name of the rule.</param>
/// <param name="Group">Their number, and the worst 10.</param>
/// <param name="SilencedUntil">The end of a silence of the whole rule; null without one.</param>
public sealed record UnalertedProblems(string Rule, ProblemGroupView Group, DateTimeOffset? SilencedUntil);
