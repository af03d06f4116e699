namespace Quorate.Dashboard.Live;

/// <summary>Reads the alerts that the filters select. The list of open incidents and its count both use it.</summary>
/// <param name="shown">The regions that the filter selects.</param>
internal sealed class ShownAlerts(IReadOnlyList<RegionScope> shown, OtherRegions regions)
{
    /// <summary>The first region raises the alerts that concern all regions, so it is always read.</summary>
    public IReadOnlyList<RegionScope> Sources { get; } = regions.ExcludedFirst is { } first ? [.. shown, first] : shown;

    /// <param name="source">One of <see cref="Sources"/>.</param>
    /// <param name="view">The saved view; null for none.</param>
    public async Task<IReadOnlyList<AlertView>> ReadAsync(RegionScope source, string? view)
    {
        var page = await source.Client.ListAlertsWithinAsync(view);
        var selected = page.Items.Where(alert => shown.Contains(source) || alert.Problem.Info.IsOfProcess);
        return [.. selected.Select(Locate)];

        AlertView Locate(AlertView alert) =>
            alert with { Problem = alert.Problem with { Region = source.Id, IncidentId = alert.IncidentId } };
    }
}
