namespace Quorate.Dashboard.Model;

/// <summary>The overview's sentences and labels in the user's language.</summary>
internal static class OverviewWords
{
    private const int NamedSources = 2;

    /// <summary>Claims health only if the gateway found no problem, no unhealthy row and no unknown source.</summary>
    /// <param name="open">The number of open incidents.</param>
    /// <param name="others">The rows that are no incidents.</param>
    public static string Headline(this Text text, OverviewView view, int open, List<ProblemGroupView> others)
    {
        var notices = others.FindAll(group => group.Severity == ProblemSeverities.Info);
        var problems = others.Except(notices).Sum(group => group.Count);
        var unknown = view.Sources.Select(source => source.Unknown).OfType<UnknownScope>().ToList();

        // The alert for a lost quorum fires after some seconds. Until then, the headline reports it.
        var unalerted = unknown.FindAll(scope => scope.Reason == UnknownReasons.NoQuorum
            && !view.Problems.Any(group => group.Items[0].Kind == ProblemKinds.NoQuorum && group.Items[0].Region == scope.Region));
        var regions = string.Join(text["Board.Comma"], unalerted.Select(scope => scope.Region));
        var quorum = unalerted.Count == 0 ? null : regions.Length == 0 ? text["Quorum.None"] : text["Scope.NoQuorumIn", regions];

        // A notice already reports the open conflicts. It must not hide a failure whose alert has not fired yet.
        List<OverviewPanel> panels = [view.Topology, view.Leaders, view.Locks, view.Queues, view.Lag];
        if (!notices.Exists(group => group.Items[0].Kind == ProblemKinds.ConflictsOpen))
        {
            panels.Add(view.Conflicts);
        }

        string?[] parts =
        [
            open > 0 ? text.Count("Incident.OpenCount", open) : null,
            problems > 0 && open == 0 ? text.Count("Problems.Title", problems) : null,
            notices.Count > 0 && open + problems == 0 ? text.Count("Board.Notices", notices.Count) : null,
            open + problems + unalerted.Count == 0 ? FactWords.OfOverview(panels, text) : null,
        ];
        string?[] clauses = [quorum, string.Join(text["Board.Comma"], parts.OfType<string>()), text.Unknown([.. unknown.Except(unalerted)])];
        return string.Join(" · ", clauses.Where(clause => !string.IsNullOrEmpty(clause))) is { Length: > 0 } found ? found
            : view.Sources.Count == 0 ? text["Board.NoSource"]
            : view.Severity == RowSeverities.Unknown ? text["Board.PartlyUnknown"]
            : view.Outside.Count > 0 ? text["Board.NoneInFilter"]
            : view.View is { IsMissing: false } saved ? text["Views.NoProblems", saved.Name]
            : view.Topology.IsRestricted || view.Locks.IsRestricted || view.Queues.IsRestricted ? text["Limited.NoProblems"]
            : text[view.IsNew && view.Sources is [{ System: SystemView.Own }] ? "Board.Running" : "Problems.None"];
    }

    /// <returns>Null if no source is unknown.</returns>
    public static string? Unknown(this Text text, IReadOnlyList<UnknownScope> scopes) => scopes.Count switch
    {
        0 => null,
        <= NamedSources => string.Join(
            " · ",
            scopes.GroupBy(scope => scope.Reason == UnknownReasons.Partial).OrderBy(same => same.Key).Select(same => text[
                same.Key ? "Board.Incomplete" : "Board.Unknown", text.Join([.. same.Select(scope => NameOf(scope, text))])])),
        _ => text["Board.UnknownSources", Format.Number(scopes.Count)],
    };

    /// <summary>A bare region such as "us" would read as a word of the sentence.</summary>
    internal static string NameOf(UnknownScope scope, Text text) => scope switch
    {
        { System: not SystemView.Own } => scope.System,
        { Region: { } region } => text["Board.OfRegion", region],
        _ => text["Board.Cluster"],
    };

    public static string Source(this Text text, string system, string? region) => system == SystemView.Own ? region ?? text["Board.Cluster"] : system;

    /// <summary>The group's cause in a few bold words, and the rest of the sentence.</summary>
    public static (string? Lead, string Sentence) Describe(this Text text, ProblemGroupView group)
    {
        var cause = group.Items[0];
        var nodes = text.NodesDown(group);
        var place = text.Place(cause);
        return cause.Kind switch
        {
            ProblemKinds.NoQuorum when nodes is not null && !cause.IsCutOff =>
                (cause.Region is null ? text["Board.ClusterQuorumLost"] : text["Board.QuorumLost", cause.Region], nodes),
            ProblemKinds.NoSpareVoter when nodes is not null => (place, $"{nodes} {text.Of(cause)}"),
            _ when group.Count == 1 => (place, text.Of(cause)),
            var kind when text.Word("Board.Group", kind) != kind =>
                (null, text[$"Board.Group.{kind}", Format.Number(group.Count), cause.Subject, Format.Number((long?)cause.Value)]),
            _ => (place, text.Of(cause)),
        };
    }

    /// <returns>Null if the group has no failed nodes.</returns>
    public static string? NodesDown(this Text text, ProblemGroupView group)
    {
        var sentences = group.Nodes.GroupBy(node => group.NodeFaults?.GetValueOrDefault(node)).Select(SentenceOf).ToList();
        return sentences is [] ? null : string.Join(' ', sentences);

        string SentenceOf(IGrouping<string?, string> same)
        {
            var number = same.Count() == 1 ? "one" : "other";
            return same.Key is { } fault
                ? text[$"Board.NodesAre.{number}", text.Join([.. same]), text.Word("Condition", fault)]
                : text[$"Board.NodesDown.{number}", text.Join([.. same])];
        }
    }

    /// <summary>The problem's region as a prefix. An external system's problem has none, because its region only monitors it.</summary>
    public static string? Place(this Text text, HealthProblem problem) =>
        problem.Region is null || ProblemKindInfo.Of(problem.Kind).IsAttached || problem.Info.IsOfProcess
            ? null
            : text["Board.Place", problem.Region];

    /// <summary>The word for a row's state, with the number of failures that it is about.</summary>
    public static string StateOf(this Text text, SystemRow row) => row switch
    {
        { State: SystemStates.Conflict, System: SystemView.Own } => text.Word("Conflict.Status", ConflictStatuses.Open),
        SystemConflict { Status: { } status } => text.Word("Conflict.Status", status),
        { State: SystemStates.Alerting, Problems: [var kind, ..] }
            when RowWords.Failures(kind, RowFigures.FailuresOf(row), text) is { } counted => counted,
        _ => text.State(StateWords.Of(row)),
    };

    /// <returns>The row of a cluster in Byzantine mode, if all other rows are its elections; otherwise null.</returns>
    public static SystemLeader? OnlyConsensus(OverviewLeaders leaders)
    {
        var others = leaders.Rows.Where(row => row.Type != SystemElection.RowType).ToList();
        var isAlone = leaders.Elections is null || leaders.Partitions == leaders.Elections.Total + 1;
        return isAlone && others is [{ Type: ConsortiumRowNames.Consensus } only] ? only : null;
    }

    public static string Join(this Text text, IReadOnlyList<string> names) =>
        names is [var only] ? only : text["Board.And", string.Join(text["Board.Comma"], names.SkipLast(1)), names[^1]];
}
