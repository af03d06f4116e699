using Microsoft.AspNetCore.Components.Web;

namespace Quorate.Dashboard.Components.Controls;

/// <summary>The regions, and how far each is behind each other one.</summary>
public partial class RegionGraph(Browser browser)
{
    private static readonly string[] States =
    [
        RegionLinkStates.Up, RegionLinkStates.Behind, RegionLinkStates.Down, RegionLinkStates.Cut, RegionPhases.Unknown,
    ];

    private bool _narrow = browser.Traits?.IsNarrow == true;

    [Parameter, EditorRequired]
    public required RegionsView Regions { get; set; }

    [Parameter]
    public string? Selected { get; set; }

    [Parameter]
    public EventCallback<string> OnSelect { get; set; }

    /// <summary>The arrows as sentences, for who cannot see them.</summary>
    private string Spoken => string.Join(' ', Regions.Links.Select(Words));

    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (firstRender && await browser.IsNarrowAsync() != _narrow)
        {
            _narrow = !_narrow;
            StateHasChanged();
        }
    }

    private string Words(RegionLinkView link) => Text[
        link.TimeLag.IsUnknown ? "Link.WordsUnknown" : "Link.Words",
        link.From, link.To, Text.Word("Link", link.ShownState), Format.Number(link.LagOperations),
        Text.Lag(link.TimeLag)];

    private string Label(RegionLinkView link) =>
        link is { LagOperations: 0 } and ({ State: RegionLinkStates.Up } or { IsAtLeast: true })
        ? Text.Word("Link", link.ShownState)
        : Text["Link.Label", Text.Word("Link", link.State), Format.Number(link.LagOperations), Text.Lag(link.TimeLag)];

    private string ShortId(RegionView region) => GraphLabels.Fit(
        region.Id, RegionDrawing.CardWidth - (region.IsCoordinator ? 52 + GraphLabels.WidthOf(Text["Region.Coordinator"]) : 28), letterWidth: 7.8);

    private string Fact(RegionView region) => region.HasCounts ? CountOf(region) : "";

    private string CountOf(RegionView region) =>
        region.Held > 0 ? Text.Count("Region.Held", region.Held)
        : region.Conflicts > 0 ? Text.Count("Region.Conflicts", region.Conflicts)
        : region.QueueSize > 0 ? Text.Count("Region.Queued", region.QueueSize)
        : Text.Count("Region.Documents", region.Documents);

    private Task KeyAsync(KeyboardEventArgs args, string region) =>
        args.Key is "Enter" or " " ? OnSelect.InvokeAsync(region) : Task.CompletedTask;

    private static string F(double value) => ChartScale.Figure(value);
}
