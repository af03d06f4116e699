namespace Quorate.Dashboard.Components.Layout;

/// <summary>Which region the page shows, and the way to the others; nothing when there is only one.</summary>
public partial class RegionChooser(ShownRegion shown, NavigationManager navigation)
{
    /// <summary>What is open, from the root on.</summary>
    [Parameter, EditorRequired]
    public required string Address { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Lag, Topics.Topology];

    protected override object? RenderKey =>
        (Store.Region, string.Join('|', Store.Regions?.Regions.Select(QuorumOf) ?? []));

    /// <summary>Some pages are about one region at a time. The page of an object shows the filter, and names the object's region itself.</summary>
    private bool ShowsAll => MenuPage.At(Address) is { AllRegions: true } || ObjectAddresses.IsDetail(Address);

    /// <summary>Null: all of them.</summary>
    private string? Current => ShowsAll ? shown.Id : shown.Located ?? shown.Id ?? Store.Region;

    private static (string, int?, int?, bool) QuorumOf(RegionView region) =>
        (region.Id, region.Quorum?.Voters, region.Quorum?.HealthyVoters, region.Quorum?.Leader is null);

    /// <summary>Another region is another document: the browser loads it.</summary>
    private string To(string? region) => ShownRegion.WithFilter(
        navigation.With((ShownRegion.Field, region ?? (ObjectAddresses.IsObject(Address) ? ShownRegion.Of(Address) : null))), region);
}
