namespace Quorate.Dashboard.Components.Pages;

public partial class ProblemList : IDisposable
{
    /// <summary>The notices of further groups appear on request.</summary>
    private const int MaxGroups = 4;

    private const int MaxRowsOnWallboard = 4;
    private const int MaxRowsOnPage = 10;

    private readonly HashSet<string> _open = [];
    private List<ProblemGroupView> _rows = [];
    private int _firstRows;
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

    [Inject]
    private OverviewCount Counted { get; set; } = default!;

    private IReadOnlyList<ProblemGroupView> Groups => View?.Problems ?? [];

    private int MaxRows => Query.IsWallboard ? MaxRowsOnWallboard : MaxRowsOnPage;

    private ProblemGroupView? FirstNotice => _rows.Find(row => row.Severity == ProblemSeverities.Info);

    /// <summary>The button also shows the text that the rows cut off.</summary>
    private string MoreLabel
    {
        get
        {
            if (_rows.Count <= _firstRows)
            {
                return "Detail.Show";
            }

            return _showsAll ? "Board.Fewer" : "Board.ShowAll";
        }
    }

    private string Headline => View switch
    {
        null => Text["Problems.Unknown"],
        _ when IsStale => Text["Problems.Stale"],
        _ => Text.Headline(View, CountIncidents()),
    };

    public void Dispose()
    {
        Counted.Set(null);
        GC.SuppressFinalize(this);
    }

    protected override void OnParametersSet()
    {
        _rows = IncidentRows.WithNewest(Groups);
        var ofFirstGroups = IncidentRows.Split([.. Groups.Take(MaxGroups)]).Count;
        var incidents = _rows.Count(row => row.Severity != ProblemSeverities.Info);
        _firstRows = Math.Min(Math.Max(ofFirstGroups, incidents), MaxRows);
        var isFiltered = (Query.Region ?? Query.System ?? Query.View) is not null;
        if (View is not null && isFiltered && Query.At is null && !IsSection && !IsStale)
        {
            Counted.Set((CountIncidents(), _rows.Exists(row => row.Severity == ProblemSeverities.Critical)));
        }
        else
        {
            Counted.Set(null);
        }
    }

    private static IEnumerable<HealthProblem> MembersOf(ProblemGroupView group) =>
        group.Count > 1 ? group.Items.Concat(group.Related) : group.Related;

    private static int IncidentsOfKind(string kind, ProblemsView problems) =>
        problems.Items.Where(each => each.Kind == kind).Select(each => each.IncidentId).OfType<string>().Distinct().Count();

    /// <summary>The group of several incidents whose first one is this row; null for other rows.</summary>
    private ProblemGroupView? DividedFrom(ProblemGroupView row) =>
        Groups.FirstOrDefault(group => group.Count > row.Count && group.Items[0] == row.Items[0]);

    /// <summary>The overview lists only a part of a large group. The problems topic has its incidents.</summary>
    private int CountIncidents()
    {
        var rows = IncidentRows.Split(Groups).FindAll(row => row.Severity != ProblemSeverities.Info);
        if (Query.At is not null || rows.TrueForAll(IncidentRows.IsComplete))
        {
            return rows.Count;
        }

        var all = Regions.Problems.Of(Query.System);
        if (all is null)
        {
            return rows.Count;
        }

        if (Query.View is null)
        {
            return Math.Max(rows.Count, IncidentRows.Count(all));
        }

        // The topic also has the problems outside the view.
        return rows.Sum(row => Math.Clamp(IncidentsOfKind(row.Items[0].Kind, all), 1, row.Count));
    }

    /// <summary>The label of what a row can unfold; null if it has nothing more.</summary>
    private string? FoldOf(ProblemGroupView group) => DividedFrom(group) is not null ? Text["Board.Similar"]
        : group.RelatedCount > 0 ? Text.Count("Board.Related", group.RelatedCount)
        : group.Count > 1 ? Text["Board.Alerts", Format.Number(group.Count)]
        : ProblemErrors.Of(group.Items[0]) is null ? null : Text["Detail.Show"];

    private string Age(DateTimeOffset since) => Text.Duration(View!.At > since ? View.At - since : TimeSpan.Zero);

    private string ActionOf(ProblemGroupView group) => Text.ActionOf(group.Items[0], group.Count > 1 || Query.At is not null);

    private void Toggle(string key) => _ = _open.Remove(key) || _open.Add(key);
}
