using Quorate.Dashboard.Components.Pages.Sessions;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class SessionsPageTests : ConsoleContext
{
    private static readonly SessionView WithHoldings =
        new("7", "till-3", 30_000, Examples.Now, Examples.Now) { Holdings = new(1, 0, 0, Revision: 5) };

    [Fact]
    public void Session_Closed_TellsWhatEndsWithItAndLeavesTheList()
    {
        Gateway.List(Routes.Sessions, () => (SessionView[])[new("7", "till-3", 30_000, Examples.Now.AddHours(-1), Examples.Now.AddSeconds(12))]);
        Gateway.Answer("GET", "/api/v1/sessions/7", WithHoldings);
        Gateway.Answer("DELETE", "/api/v1/sessions/7", new { });
        var page = Open<SessionsPage>("/sessions");
        Eventually(page, () => Assert.Contains("till-3", Line(Find(page, "session-row")).TextContent));

        Press(page, "session-close");
        Eventually(page, () => Assert.Contains("locks are released", Find(page, "confirm-consequences").TextContent));
        Gateway.List(Routes.Sessions, () => (SessionView[])[]);
        Type(page, "confirm-reason", "till is gone");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains("No sessions", Find(page, "empty-state").TextContent));
        Assert.Equal("till is gone", Gateway.Requests.Single(request => request.Asked == "DELETE /api/v1/sessions/7").Headers["X-Reason"]);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Sessions_OfAllRegions_AreClosedWhereTheyAreAndNameTheRegionThatIsMissing()
    {
        ShowRegions();
        var session = new SessionView("7", "till-3", 30_000, Examples.Now, Examples.Now) { Region = "us" };
        Gateway.List(Routes.Sessions, () => (SessionView[])[session], new MissingRegion("ap", "It does not answer."));
        Gateway.Answer("GET", "/api/v1/sessions/7?region=us", WithHoldings);
        Gateway.Answer("DELETE", "/api/v1/sessions/7?region=us", new { });
        var page = Open<SessionsPage>("/sessions");
        Eventually(page, () => Assert.Contains("ap: It does not answer.", Find(page, "sessions-error").TextContent, StringComparison.Ordinal));

        Press(page, "session-close");
        Eventually(page, () => Assert.Contains("locks are released", Find(page, "confirm-consequences").TextContent));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == "DELETE /api/v1/sessions/7?region=us"));
    }
}
