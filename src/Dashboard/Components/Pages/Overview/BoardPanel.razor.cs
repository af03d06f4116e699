namespace Quorate.Dashboard.Components.Pages.Overview;

public partial class BoardPanel(OtherRegions others)
{
    /// <summary>With more sources, the timelines of the leaders need the whole panel.</summary>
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

    /// <summary>The steps act on the present cluster, and their results must be visible within the filter.</summary>
    private bool OffersSteps => Query is { At: null, IsWallboard: false, View: null, System: null or SystemView.Own };

    /// <summary>Whether the chart would be a line along its axis. A lag below a second is none.</summary>
    private static bool IsFlat(OverviewPanel panel) => panel.Trend?.Values.All(value => value is null or < 1) ?? true;

    /// <summary>Whether it is known that the panel has no objects, and had none to chart.</summary>
    private static bool IsEmpty(OverviewPanel panel) =>
        panel is { Listed: [], Unknown: [], IsRestricted: false, Severity: not RowSeverities.Unknown }
            and not (OverviewQueues { Queues: > 0 } or OverviewLag { Readers: > 0 })
        && IsFlat(panel);

    /// <summary>The pictures already show the nodes, and the leader of a single log.</summary>
    private bool HasRows(OverviewView view, OverviewPanel panel) => Facet switch
    {
        _ when panel.IsRestricted => true,
        SystemFacets.Members => false,
        SystemFacets.Leaders => view.Sources.Count <= MaxSourcesWithRows && OnlyLog(view.Leaders) is null,
        _ => !(OffersSteps && IsEmpty(panel)),
    };

    private static SystemLeader? OnlyLog(OverviewLeaders leaders) =>
        leaders is { Partitions: 1, Rows: [{ Type: "raft", System: SystemView.Own, Leader: not null } log] } ? log : null;

    private string TermOf(SystemLeader log)
    {
        var cluster = Query.At is null ? others.StoreOf(log.Region)?.Topology : null;
        return cluster?.Leader == log.Leader ? Text["Board.LeadsIn", Format.Number(cluster!.Term)] : Text["Board.Leads"];
    }

    private string? UnknownOf(OverviewPanel panel) =>
        Text.Unknown(panel.Unknown) ?? (panel.UnknownRows > 0 ? Text["Board.UnknownRows", Format.Number(panel.UnknownRows)] : null);

    /// <summary>The page's headline names the unknown sources, so a panel that lacks them only has a mark.</summary>
    private bool IsNamedInHeadline(OverviewPanel panel) => panel.Unknown.Count > 0 && panel.Unknown.All(
        scope => View!.Sources.Any(source => source.Unknown?.System == scope.System && source.Unknown.Region == scope.Region));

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
                is { State: not SystemStates.Unknown } only => only.Leader is null
                ? Summary(Text["Consensus.HaltedShort"], "critical", Text["Overview.WritesStopped"])
                : Summary(Text["Consensus.RotatingShort"], null, Text["Consensus.RotatingNote"], vacancies),
            OverviewLeaders leaders when leaders.Leaderless > vacant => Summary(
                Text["Board.Leaderless", Format.Number(leaders.Leaderless)], "critical", changes),
            OverviewLeaders leaders when OnlyLog(leaders) is { State: not SystemStates.Unknown } log =>
                Summary(Format.Name(log.Leader!), null, TermOf(log), changes),
            OverviewLeaders { Led: > 0, Unknown: [] } leaders when leaders.Led == leaders.Partitions =>
                Summary(Text["Board.AllLed"], null, changes),
            OverviewLeaders leaders when leaders.Led + vacant > 0 => Summary(
                Text["Overview.HealthyOf", Format.Number(leaders.Led), Format.Number(leaders.Partitions)],
                null,
                Text["Board.HaveLeader"],
                vacancies,
                changes),
            OverviewLocks { Held: 0, Waiting: 0, Unknown: [] } => Summary(Text["Board.NoneHeld"], null),
            OverviewQueues { Queues: 0, Unknown: [] } => Summary(Text["Board.NoQueues"], null),
            OverviewConflicts { Open: 0, Automatic: 0 or null, Unknown: [] } => Summary(Text["Board.NoneOpen"], null),

            // The sources that are unknown can hold anything, so a zero would be a guess.
            OverviewLocks { Held: 0, Unknown: not [] } or OverviewConflicts { Open: 0, Unknown: not [] }
                or OverviewLag { WorstSeconds: 0, Unknown: not [] } => Summary(Format.Unknown, null),
            OverviewQueues { Unknown: not [] } queues when queues.Depth == queues.InactiveDepth =>
                Summary(Format.Unknown, null, DeadLettersOf(queues), FailedJobsOf(queues)),
            OverviewLocks { Held: { } held } locks =>
                Summary(Text["Board.Held", Format.Number(held)], null, Text["Board.Waiting", Format.Number(locks.Waiting)]),
            OverviewQueues { Depth: { } depth } queues => Summary(
                Format.Number(depth - queues.InactiveDepth),
                null,
                Text.Count("Board.InQueues", queues.Queues ?? 0),
                queues.GrowthPerSecond is { } growth and not 0 ? (growth > 0 ? "+" : "") + Format.PerSecond(growth) : null,
                DeadLettersOf(queues),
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

    private string? DeadLettersOf(OverviewQueues queues) =>
        queues.DeadLetters - queues.FailedJobs is > 0 and long dead ? Text.Count("Board.Dead", dead) : null;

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
