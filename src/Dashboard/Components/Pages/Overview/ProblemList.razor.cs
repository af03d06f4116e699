namespace Quorate.Dashboard.Components.Pages;

public partial class ProblemList
{
    private const int MaxRows = 4;

    private readonly HashSet<string> _open = [];
    private bool _showsAll;

    /// <summary>Null while it is loading.</summary>
    [Parameter, EditorRequired]
    public OverviewView? View { get; set; }

    [Parameter, EditorRequired]
    public required OverviewQuery Query { get; set; }

    [Parameter]
    public bool IsStale { get; set; }

    /// <summary>Shown at the end of the headline's line.</summary>
    [Parameter]
    public RenderFragment? ChildContent { get; set; }

    private IReadOnlyList<ProblemGroupView> Groups => View?.Problems ?? [];

    private string Headline => View is null ? Text["Problems.Unknown"] : IsStale ? Text["Problems.Stale"] : Text.Headline(View);

    private string Age(DateTimeOffset since) => Text.Duration(View!.At > since ? View.At - since : TimeSpan.Zero);

    private string ActionOf(ProblemGroupView group) => (ProblemPlaces.PageOf(group.Items[0].Kind), group.Count > 1 || Query.At is not null) switch
    {
        (Addresses.Queues, true) => Text["Board.ViewQueues"],
        (Addresses.Locks, true) => Text["Board.ViewLocks"],
        var (page, _) => Text[$"Problems.Act.{page[1..]}"],
    };

    private void Toggle(string key) => _ = _open.Remove(key) || _open.Add(key);
}
