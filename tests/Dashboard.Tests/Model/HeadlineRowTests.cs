using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;

namespace Quorate.Dashboard.Tests.Model;

public class HeadlineRowTests
{
    private static readonly SystemQueue Orders =
        new("orders", "list", SystemStates.Ok, 9, null) { System = "r", Trend = new RowTrend(3.4, null, null, null) };

    [Fact]
    public void Headline_UsesTheTablesReading_OnlyOfTheSameObject()
    {
        var undecided = Orders with { Trend = null };

        Assert.Null(GrowingAbove(undecided));
        Assert.NotNull(GrowingAbove(undecided with { System = "other" }));
        Assert.NotNull(GrowingAbove(undecided with { Region = "us" }));
    }

    private static string? GrowingAbove(SystemRow shown) =>
        TrendWords.Growing(TrendWords.AsShown(Orders, [shown]), new Text());
}
