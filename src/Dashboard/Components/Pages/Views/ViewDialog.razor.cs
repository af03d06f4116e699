using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Components.Pages.Views;

public partial class ViewDialog
{
    private IReadOnlyList<string> _knownSystems = [];
    private IReadOnlyList<string> _regions = [];
    private IReadOnlyList<string> _systems = [];
    private string? _name;
    private string? _prefixes;
    private string? _failure;

    /// <summary>Null to create one.</summary>
    [Parameter]
    public SavedView? View { get; set; }

    [Parameter, EditorRequired]
    public EventCallback OnDone { get; set; }

    [Inject]
    private IOptions<DashboardOptions> Options { get; set; } = default!;

    private string Name => View?.Name ?? _name?.Trim() ?? "";

    /// <summary>Typed prefixes are trimmed. One that the view already has keeps its spaces.</summary>
    private PutSavedViewRequest Request => new(
        _regions,
        _systems,
        [.. (_prefixes ?? "").Split('\n').Select(line => View?.Prefixes.Contains(line) == true ? line : line.Trim()).Where(line => line.Length > 0)]);

    internal static Permission NeedsFor(SavedView? view) => view switch
    {
        { Channels.Count: > 0 } => Permission.Manage(AccessAreas.Everything),
        { IsRestricted: true } => Permission.Read(AccessAreas.Data),
        _ => Permission.Manage(AccessAreas.Cluster),
    };

    private async Task BeginAsync()
    {
        (_name, _regions, _systems, _prefixes) = (View?.Name, View?.Regions ?? [], View?.Systems ?? [], string.Join('\n', View?.Prefixes ?? []));
        _failure = await Failures.OfAsync(
            async () => _knownSystems =
            [
                .. (await Client.In(Options.Value.Regions.Count > 0 ? SystemPlaces.All : null).GetFacetSummaryAsync(SystemFacets.Members)).Systems
                    .Select(system => system.Name).Prepend(SystemView.Own).Distinct(),
            ],
            Text);
    }

    private void Merge(OtherChange other)
    {
        var change = other.Of<SavedView>();
        _regions = change.MergeList(_regions, view => view.Regions);
        _systems = change.MergeList(_systems, view => view.Systems);
        _prefixes = string.Join('\n', change.MergeList(Request.Prefixes!, view => view.Prefixes));
    }
}
