using Quorate.Gateway.Operations.Overview;

namespace Quorate.Gateway.Tests.Health;

public sealed class OverviewOrderTests
{
    [Fact]
    public void Leaders_ListInternalTopicsLast_UnlessTheyAreUnhealthy()
    {
        var healthy = Enumerable.Range(0, 5).Select(id => Partition($"__consumer_offsets:{id}"));
        var unhealthy = Partition("__transaction_state:0") with { Severity = RowSeverities.Critical };

        var first = RowsOf([.. healthy, Partition("_schemas:0"), Partition("orders:0"), unhealthy]);
        var merged = FacetSummarizer.Worst(SystemFacets.Leaders, [.. first, .. RowsOf([Partition("mails:0")])]);

        Assert.Equal(
            ["__transaction_state:0", "orders:0", "mails:0", "__consumer_offsets:0"], merged.Select(row => row.Name));
    }

    private static IReadOnlyList<SystemRow> RowsOf(SystemRow[] rows) =>
        FacetSummarizer.Summarize(SystemFacets.Leaders, rows, null).Rows;

    private static SystemLeader Partition(string name) =>
        new(name, "partition", SystemStates.Ok, "broker-1", ["broker-1"], 1, null) { Severity = RowSeverities.Healthy };
}
