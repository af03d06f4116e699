namespace Quorate.Dashboard.Model;

/// <summary>The row that shows whether the object of a problem has recovered.</summary>
/// <param name="Facet">One of <see cref="SystemFacets"/>.</param>
/// <param name="Id">The id of the row: its system, a slash and its name.</param>
public sealed record RepairTarget(string Facet, string Id)
{
    /// <summary>The name of the row of a cluster's replicated log.</summary>
    private const string Log = "log";

    /// <summary>What a read replica reads.</summary>
    private const string Documents = "documents";

    public string System => Id.Split('/')[0];

    /// <returns>Null if the problem concerns no single row.</returns>
    public static RepairTarget? Of(HealthProblem problem) => (problem.Kind, problem.Subject) switch
    {
        (ProblemKinds.NoQuorum or ProblemKinds.NoSpareVoter or ProblemKinds.LeadersLost, _) => Own(SystemFacets.Leaders, Log),
        (_, null) => null,
        (ProblemKinds.Custom, var subject) => SeriesOf(subject) is { } series ? Of(series) : null,
        (ProblemKinds.ReaderStuck or ProblemKinds.ReaderBehind, var id) => new(SystemFacets.Lag, id),
        (ProblemKinds.FollowerAway or ProblemKinds.FollowerBehind, var name) => Own(SystemFacets.Lag, $"{name}/{Documents}"),
        (ProblemKinds.DoubleSigning or ProblemKinds.StateDiverged or ProblemKinds.MemberMissingVotes, var name) => Own(SystemFacets.Members, name),
        var (kind, id) when ProblemKinds.IsOfJobs(kind) => new(SystemFacets.Queues, id),
        var (kind, name) => ProblemPlaces.PageOf(kind) switch
        {
            Addresses.Queues => Own(SystemFacets.Queues, name),
            Addresses.Locks => Own(SystemFacets.Locks, name),
            Addresses.Topology => Own(SystemFacets.Members, name),
            _ => null,
        },
    };

    /// <summary>The workflow whose failed or stuck runs a problem counts: empty for all workflows, and null for any other problem.</summary>
    internal static string? WorkflowOf(HealthProblem problem) => problem switch
    {
        { Kind: ProblemKinds.RunsFailed or ProblemKinds.RunsStuck } => problem.Subject ?? "",
        { Kind: ProblemKinds.Custom, Subject: { } subject } when SeriesOf(subject) is { Metric: "quorate_workflow_failed_runs" } series => series["workflow"],
        _ => null,
    };

    /// <summary>The subject of a custom alert is the rule's name, which has no spaces, followed by the series.</summary>
    private static RuleCondition? SeriesOf(string subject) => RuleCondition.Parse($"{subject.Split(' ', 2)[^1]} > 0");

    private static RepairTarget? Of(RuleCondition series) => (series["system"], series["reader"], series["source"]) switch
    {
        ("", _, _) when series["queue"] is not "" and var queue => Own(SystemFacets.Queues, queue),
        ("", _, _) when series["lock"] is not "" and var name => Own(SystemFacets.Locks, name),
        ("", _, _) when series["node"] is not "" and var node => Own(SystemFacets.Members, node),
        ("", _, _) or (_, _, "") => null,
        (var system, "", var source) =>
            new(series.Metric.StartsWith("quorate_system_lock", StringComparison.Ordinal) ? SystemFacets.Locks : SystemFacets.Queues, $"{system}/{source}"),
        var (system, reader, source) => new(SystemFacets.Lag, $"{system}/{reader}/{Uri.EscapeDataString(source)}"),
    };

    private static RepairTarget Own(string facet, string name) => new(facet, $"{SystemView.Own}/{name}");
}
