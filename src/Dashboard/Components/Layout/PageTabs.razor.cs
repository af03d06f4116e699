namespace Quorate.Dashboard.Components.Layout;

/// <summary>The pages of the group that is open, with their problems.</summary>
public partial class PageTabs(ShownRegion shown, OtherRegions others)
{
    /// <summary>What is open, from the root on.</summary>
    [Parameter, EditorRequired]
    public required string Address { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Problems, Topics.Lag, Topics.Topology];

    protected override object? RenderKey => (others.ProblemsVersion, Store.Topology?.Consortium is null, Store.Topology?.Consortium?.Stake is null);

    private MenuPage? Current { get; set; }

    private ILookup<string, MenuPage> Tabs => MenuPage.Offered(Store.Topology).Where(page => page.Group == Current?.Group).ToLookup(page => page.Tab);

    protected override void OnParametersSet() => Current = MenuPage.At(Address);
}
