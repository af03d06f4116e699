namespace Quorate.Dashboard.Components.Pages.Overview;

public partial class ProblemList
{
    /// <summary>More rows would push the panels off a screen of 1440 × 900.</summary>
    private const int MaxRows = 4;

    private readonly HashSet<string> _open = [];
    private List<ProblemGroupView> _rows = [];
    private List<ProblemGroupView> _others = [];
    private List<ProblemGroupView> _first = [];
    private bool _showsAll;

    /// <summary>Null while it is loading.</summary>
    [Parameter, EditorRequired]
    public OverviewView? View { get; set; }

    [Parameter, EditorRequired]
    public required OverviewQuery Query { get; set; }

    [Parameter]
    public bool IsStale { get; set; }

    /// <summary>Whether the page has another heading.</summary>
    [Parameter]
    public bool IsSection { get; set; }

    /// <summary>Shown at the end of the headline's line.</summary>
    [Parameter]
    public RenderFragment? ChildContent { get; set; }

    /// <summary>Null in the past, and if the incidents cannot be read. The rows are then the view's groups.</summary>
    [Parameter]
    public OpenIncidentsView? Incidents { get; set; }

    private IReadOnlyList<ProblemGroupView> Groups => View?.Problems ?? [];

    private ProblemGroupView? FirstNotice => _rows.Find(row => row.Severity == ProblemSeverities.Info);

    private string MoreLabel => (_showsAll, Omitted) switch
    {
        (true, _) => Text["Board.Fewer"],
        (_, null) => Text["Board.ShowMore", Format.Number(_rows.Count - _first.Count)],
        _ => Text["Board.ShowAll"],
    };

    /// <summary>Counts the incidents, and the problems without one, that have no row; null if there are none.</summary>
    private string? Omitted
    {
        get
        {
            if (Incidents is null || _showsAll)
            {
                return null;
            }

            var incidents = Incidents.Count - _rows.Take(Incidents.Items.Count).Count(_first.Contains);
            var problems = _others.Except(_first).Where(row => row.Severity != ProblemSeverities.Info).Sum(row => row.Count);
            string?[] parts =
            [
                incidents > 0 ? Text.Count("Board.MoreIncidents", incidents) : null,
                problems > 0 ? Text.Count("Board.MoreProblems", problems) : null,
            ];
            return incidents + problems > 0 ? string.Join(Text["Board.Comma"], parts.OfType<string>()) : null;
        }
    }

    private string Headline => View switch
    {
        null => Text["Problems.Unknown"],
        _ when IsStale => Text["Problems.Stale"],
        _ => ShownText.Headline(View, Incidents?.Count ?? 0, _others),
    };

    protected override void OnParametersSet()
    {
        _others = [.. Incidents is null ? Groups : OthersOf(Incidents)];
        var isNotice = _others.SelectMany(WithNewest).ToLookup(row => row.Severity == ProblemSeverities.Info);
        var incidents = Incidents?.Items.Select(RowOf).ToList() ?? [];
        _rows = [.. incidents, .. isNotice[false], .. isNotice[true]];
        _first = [.. _rows.OrderByDescending(row => RowSeverities.Rank(row.Severity)).Take(MaxRows)];
    }

    private static IEnumerable<ProblemGroupView> WithNewest(ProblemGroupView group) =>
        (group.Newest ?? []).Select(problem => problem.AsGroup()).Append(group);

    /// <summary>An account with a prefix sees the problems of its objects, but may not read their incidents.</summary>
    private string? IncidentOf(HealthProblem problem) =>
        LimitedAccess.ReadsAlerts(User) ? Query.Incident(problem) : null;

    private static ProblemGroupView RowOf(OpenIncident row) => row.Incident.Group with
    {
        Key = row.Incident.Id,
        Severity = row.Severity,
        Items = [.. row.Incident.Group.Items.Select(problem => problem with { IncidentId = row.Incident.Id })],
    };

    private static IEnumerable<HealthProblem> MembersOf(ProblemGroupView group) =>
        group.Count > 1 ? group.Items.Concat(group.Related) : group.Related;

    /// <summary>Only the overview counts the conflicts within a saved view, and recalls an unreadable region.</summary>
    private IEnumerable<ProblemGroupView> OthersOf(OpenIncidentsView open)
    {
        var listed = open.Unalerted.Select(rule => rule.Group).Concat(open.Notices.Select(RowOf));
        return listed.Where(group => !IsFromOverview(group)).Concat(Groups.Where(IsFromOverview));

        bool IsFromOverview(ProblemGroupView group) => open.Missing.Any(each => each.Region == group.Items[0].Region)
            || group is { Severity: ProblemSeverities.Info, Items: [{ Kind: ProblemKinds.ConflictsOpen }, ..] };
    }

    /// <summary>The group of several incidents whose worst one is this row; null for other rows.</summary>
    private ProblemGroupView? DividedFrom(ProblemGroupView row) =>
        Groups.FirstOrDefault(group => group.Count > row.Count && group.Items[0].IncidentId == row.Key);

    /// <summary>The label of what a row can unfold; null if it has nothing more.</summary>
    private string? FoldOf(ProblemGroupView group) => DividedFrom(group) is not null ? Text["Board.Similar"]
        : group.RelatedCount > 0 ? Text.Count("Board.Related", group.RelatedCount)
        : group.Count > 1 ? Text["Board.Alerts", Format.Number(group.Count)]
        : group.Items[0].Evidence.Error is null ? null : Text["Detail.Show"];

    private Text ShownText => Text.AsOf(Query.At);

    private string Age(DateTimeOffset since) => Text.Duration(View!.At > since ? View.At - since : TimeSpan.Zero);

    private string ActionOf(ProblemGroupView group) => Text.ActionOf(group.Items[0], group.Count > 1 || Query.At is not null);

    private void Toggle(string key) => _ = _open.Remove(key) || _open.Add(key);
}
