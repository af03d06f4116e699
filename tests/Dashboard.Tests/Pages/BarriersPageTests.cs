using Quorate.Dashboard.Components.Pages.Barriers;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class BarriersPageTests : ConsoleContext
{
    private static readonly BarrierView Start = new("start", 3, 1, [Member("ada"), Member("bo")], [Member("cleo", 17)]);

    [Fact]
    public void Page_ShowsWhoIsThereAndHowManyAreMissing()
    {
        Answer(Start);

        var named = Find(Open<BarriersPage>("/barriers"), "barrier-row");
        var row = Line(named);

        Assert.Equal("start", named.GetAttribute("data-key"));
        Assert.Equal(["start", "2 of 3", "1", "ada, bo"], row.QuerySelectorAll("td").Take(4).Select(cell => cell.TextContent.Trim()));
        Assert.Contains("cleo", row.TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void Page_SomebodyComes_ShowsItWithoutReload()
    {
        Answer();
        var page = Open<BarriersPage>("/barriers");
        Assert.Contains("/api/v1/barriers/reports%2Fstart/enter", Find(page, "empty-state").TextContent, StringComparison.Ordinal);

        Answer(Start);
        Time.Now += TimeSpan.FromSeconds(2);

        Eventually(page, () => Assert.Single(All(page, "barrier-row")));
    }

    [Theory]
    [InlineData("barrier-break", "POST", "/api/v1/barriers/start/break")]
    [InlineData("barrier-delete", "DELETE", "/api/v1/barriers/start")]
    public void Act_Confirmed_IsDoneWithTheReason(string button, string method, string path)
    {
        Answer(Start with { Revision = 7 });
        Gateway.Answer(method, path, new BreakBarrierResponse("start", 2));
        var page = Open<BarriersPage>("/barriers");
        Press(page, button);
        Assert.Contains("2 waiting parties", Find(page, "confirm-consequences").TextContent, StringComparison.Ordinal);

        Type(page, "confirm-input", "start");
        Type(page, "confirm-reason", "a worker hangs");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        Assert.Equal("a worker hangs", Assert.Single(Gateway.Requests, request => request.Asked == $"{method} {path}").Headers["X-Reason"]);
    }

    [Fact]
    public void Page_GatewayAway_SaysSo() => Assert.NotEmpty(Find(Open<BarriersPage>("/barriers"), "barriers-error").TextContent.Trim());

    private static BarrierMember Member(string party, long? generation = null) => new(party, generation, Examples.Now, null, null);

    private void Answer(params BarrierView[] barriers) => Gateway.List(Routes.Barriers, () => barriers);
}
