using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Elections;

/// <summary>Who leads what among the cluster's clients, who would be next, and how it came about.</summary>
public partial class ElectionsPage
{
    [SupplyParameterFromQuery(Name = "election")]
    private string? Name { get; set; }

    protected override IReadOnlyCollection<string> Follows { get; } = [];

    private string Example => Curl.Write(
        "POST", $"{Routes.ElectionOf("reports/nightly")}/campaign", """{"candidate":"worker-1","ttlMs":60000}""");

    private Task<Page<ElectionView>> ReadAsync(TableRead read, CancellationToken cancellation) =>
        Client.In(Shown.Listed).ListElectionsAsync(null, read.Limit, read.Cursor, read.Search, read.Sort, read.Offset, cancellation);
}
