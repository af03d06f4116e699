using Quorate.Dashboard.Components.Pages.Sessions;

namespace Quorate.Dashboard.Tests.Pages;

public class ClientsPageTests : ConsoleContext
{
    [Fact]
    public void Page_Clients_AreAskedForByLoad_AndLeadToWhatHappenedToThem()
    {
        Gateway.List(Routes.Clients, () => (ClientView[])[new("worker-7", 120.5, 4096, 3, 1, 12)]);

        var page = Open<ClientsPage>("/clients");

        Eventually(page, () => Assert.Equal("/timeline?who=worker-7", Find(page, "client-row").GetAttribute("href")));
        Assert.Contains("120\u202f/s", Line(Find(page, "client-row")).TextContent);
        Assert.Contains(Gateway.Requests, request => request.Asked.Contains("sort=-requests", StringComparison.Ordinal));
    }

    [Fact]
    public void Clients_OfAllRegions_LeadToWhatHappenedThere()
    {
        ShowRegions();
        Gateway.List(Routes.Clients, () => (ClientView[])[new("worker-7") { Region = "us" }]);

        var page = Open<ClientsPage>("/clients");

        Eventually(page, () => Assert.Equal("/timeline?who=worker-7&region=us", Find(page, "client-row").GetAttribute("href")));
    }
}
