using Quorate.Dashboard.Components.Pages.Limits;

namespace Quorate.Dashboard.Tests.Pages;

public class LimitsPageTests : ConsoleContext
{
    [Fact]
    public void Page_ShowsWhatWasUsed_AndReadsAgainByItself()
    {
        var used = 7;
        Gateway.List(Routes.Limits, () => (LimitView[])[new("mail/send", 100, 60_000, used, 3, 0)]);
        var page = Open<LimitsPage>("/limits");
        Eventually(page, () => Assert.Contains("7", Line(Find(page, "limit-row")).TextContent));

        used = 42;
        Time.Now += TimeSpan.FromSeconds(2);

        Eventually(page, () => Assert.Contains("42", Line(Find(page, "limit-row")).TextContent));
        Assert.Equal("mail/send", Find(page, "limit-row").GetAttribute("data-key"));
    }

    [Fact]
    public void Delete_NamesTheUsageThatIsLost_AndClosesThePanel()
    {
        var limit = new LimitView("mail", 100, 60_000, 7, 3, 0);
        Gateway.List(Routes.Limits, () => (LimitView[])[limit]);
        Gateway.Answer("GET", Routes.Limit("mail"), limit);
        Gateway.Answer("DELETE", Routes.Limit("mail"), new DeleteLimitResponse("mail"));
        var page = Open<LimitsPage>("/limits?limit=mail");

        Press(page, "limit-delete");
        Assert.Contains("Permits used: 7.", Find(page, "confirm-consequences").TextContent);
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("/limits", Address));
        Assert.Single(Gateway.Requests, request => request.Asked == $"DELETE {Routes.Limit("mail")}");
    }

    [Fact]
    public void Page_NoLimits_TeachesTheFirstStep()
    {
        Gateway.List(Routes.Limits, () => (LimitView[])[]);

        Assert.Contains("/api/v1/limits/mail%2Fsend", Find(Open<LimitsPage>("/limits"), "empty-state").TextContent);
    }

    [Fact]
    public void Page_GatewayAway_SaysSo() => Assert.NotEmpty(Find(Open<LimitsPage>("/limits"), "limits-error").TextContent.Trim());
}
