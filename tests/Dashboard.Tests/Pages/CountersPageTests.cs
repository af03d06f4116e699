using Quorate.Dashboard.Components.Pages.Counters;

namespace Quorate.Dashboard.Tests.Pages;

public class CountersPageTests : ConsoleContext
{
    private static readonly DateTimeOffset At = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void List_IsSearchedAndOrderedByTheGateway()
    {
        Gateway.List(Routes.Counters, () => (CounterView[])[new("seats", 7, 12, At), new("tickets", -1, 13, At)]);
        var page = Open<CountersPage>("/counters?sort=-value&filter=tick");

        Eventually(page, () => Assert.Equal(["tickets"], All(page, "counter-row").Select(row => row.GetAttribute("data-key"))));
        Assert.Contains(Gateway.Requests, request => request.Asked.Contains("search=tick&sort=-value", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("9223372036854775807", long.MaxValue)]
    [InlineData(" −1,234 ", -1234L)]
    [InlineData("9223372036854775808", null)]
    [InlineData("1,5", null)]
    [InlineData("1.000", null)]
    public void TypedValue_IsExactOrRejected(string typed, long? expected) => Assert.Equal(expected, Dashboard.Model.WholeNumber.Parse(typed));

    [Fact]
    public void List_WithoutCounters_ShowsHowOneBegins()
    {
        Gateway.List(Routes.Counters, () => (CounterView[])[]);

        var page = Open<CountersPage>("/counters");

        Eventually(page, () => Assert.Contains("/api/v1/counters/seats/add", Find(page, "empty-state").TextContent));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Headline_CountsAllWhateverIsFiltered_AndSaysNothingThatCannotBeReadAnyMore()
    {
        Gateway.List(Routes.Counters, () => (CounterView[])[new("seats", 7, 12, At), new("tickets", -1, 13, At)]);
        var page = Open<CountersPage>("/counters?filter=tick");
        Eventually(page, () => Assert.Equal("2 counters", Find(page, "headline").TextContent));

        Gateway.Forget(Routes.Counters);

        Eventually(page, () => Assert.Equal("Counters", Find(page, "headline").TextContent));
    }

    [Fact]
    public void List_ThatCannotBeRead_SaysWhy()
    {
        var page = Open<CountersPage>("/counters");

        Eventually(page, () => Assert.NotEmpty(Find(page, "counters-error").TextContent));
    }
}
