namespace Quorate.Dashboard.Components.Pages;

public partial class BoardPanel
{
    /// <summary>With more sources, the pictures of topology and leaders need the whole panel.</summary>
    private const int MaxSourcesWithRows = 3;

    /// <summary>The six panels, in the order in which they are shown.</summary>
    internal static readonly string[] Facets =
        [SystemFacets.Members, SystemFacets.Leaders, SystemFacets.Locks, SystemFacets.Queues, SystemFacets.Conflicts, SystemFacets.Lag];

    /// <summary>One of <see cref="SystemFacets"/>.</summary>
    [Parameter, EditorRequired]
    public required string Facet { get; set; }

    /// <summary>Null while it is loading.</summary>
    [Parameter, EditorRequired]
    public OverviewView? View { get; set; }

    [Parameter, EditorRequired]
    public required OverviewQuery Query { get; set; }

    private string Title => Text[$"Board.Title.{Facet}"];

    private OverviewPanel? Panel => Facet switch
    {
        SystemFacets.Members => View?.Topology,
        SystemFacets.Leaders => View?.Leaders,
        SystemFacets.Locks => View?.Locks,
        SystemFacets.Queues => View?.Queues,
        SystemFacets.Conflicts => View?.Conflicts,
        _ => View?.Lag,
    };

    private string? UnknownOf(OverviewPanel panel) =>
        Text.Unknown(panel.Unknown) ?? (panel.UnknownRows > 0 ? Text["Board.UnknownRows", Format.Number(panel.UnknownRows)] : null);

    private string Explain(UnknownScope scope) => $"{Text["Board.Place", Text.Source(scope.System, scope.Region)]} "
        + (Text.Translation("UnknownReason", scope.Reason) ?? scope.Detail);

    private (string Figure, string? Tone, string Notes) Summarize(OverviewView view)
    {
        var changes = view.Leaders.IsRestricted ? null : Text.Count("Board.Changes", view.Leaders.Changes, Text.Duration(view.At - view.From));
        if (changes is not null && view.Leaders.IsAtLeast)
        {
            changes = Text["Gateways.Unobserved", changes];
        }

        if (changes is not null && view.Leaders.Elections is not null)
        {
            changes = Text["Board.ExceptElections", changes];
        }

        var vacant = view.Leaders.Elections?.Vacant ?? 0;
        var vacancies = vacant > 0 ? Text.Count("Board.Vacant", vacant) : null;
        return Panel switch
        {
            OverviewTopology { Nodes: > 0 } nodes => Summary(
                Text["Overview.HealthyOf", Format.Number(nodes.Up), Format.Number(nodes.Nodes)],
                null,
                nodes.Down > 0 ? Text["Board.NodesUpAndDown", Format.Number(nodes.Down)] : Text["Board.NodesUp"],
                nodes.NotReachable > 0 ? Text["Board.NodesNotReachable", nodes.NotReachable] : null),
            OverviewLeaders leaders when OverviewWords.OnlyConsensus(leaders)
                is { State: not SystemStates.Unknown } only => only.Detail is null
                ? Summary(Text["Consensus.HaltedShort"], "critical", Text["Overview.WritesStopped"])
                : Summary(Text["Consensus.RotatingShort"], null, Text["Consensus.RotatingNote"], vacancies),
            OverviewLeaders leaders when leaders.Leaderless > vacant => Summary(
                Text["Board.Leaderless", Format.Number(leaders.Leaderless)], "critical", changes),
            OverviewLeaders leaders when leaders.Led + vacant > 0 => Summary(
                Text["Board.Led", Format.Number(leaders.Led), Format.Number(leaders.Partitions)],
                null,
                vacancies,
                changes),
            OverviewLocks { Held: { } held } locks =>
                Summary(Text["Board.Held", Format.Number(held)], null, Text["Board.Waiting", Format.Number(locks.Waiting)]),
            OverviewQueues { Depth: { } depth } queues => Summary(
                Format.Number(depth - queues.InactiveDepth),
                null,
                Text.Count("Board.InQueues", queues.Queues ?? 0),
                queues.GrowthPerSecond is { } growth and not 0 ? (growth > 0 ? "+" : "") + Format.PerSecond(growth) : null,
                queues.DeadLetters - queues.FailedJobs is > 0 and long dead ? Text.Count("Board.Dead", dead) : null,
                FailedJobsOf(queues)),
            OverviewConflicts { Open: { } open } conflicts => Summary(
                Text["Board.Open", Format.Number(open)],
                null,
                conflicts.Automatic is > 0 and long automatic ? Text["Board.Automatic", Format.Number(automatic)] : null),
            OverviewLag { Readers: 0 } => Summary(Format.Unknown, "none"),
            OverviewLag { WorstSeconds: 0, UnknownRows: > 0 } => Summary(Format.Unknown, null),
            OverviewLag { WorstSeconds: { } worst } lag =>
                Summary(Text.Lag(worst, lag.IsAtLeast), null, Text.Count("Board.WorstOf", lag.Readers ?? 0)),
            _ => Summary(Format.Unknown, "none"),
        };
    }

    private string? FailedJobsOf(OverviewQueues queues) => (queues.FailedJobs - queues.DormantFailedJobs, queues) switch
    {
        (> 0 and var failed, { DeadLettersUnavailable: > 0 }) => Text.Count("Jobs.FailedAtLeast", failed),
        (> 0 and var failed, _) => Text.Count("Board.FailedJobs", failed),
        (_, { DeadLettersUnavailable: > 0 }) => Text["Jobs.DeadUnavailable"],
        _ => null,
    };

    private (string Figure, string? Tone, string Notes) Summary(string figure, string? tone, params string?[] notes) =>
        (figure, tone, string.Join(" · ", notes.Append(Panel!.IsRestricted ? Text["Board.Restricted"] : null).OfType<string>()));
}
