using Quorate.Dashboard.Components.Pages.Alerts;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>The Alerts page within a saved view.</summary>
public sealed class ViewAlertsTests : ConsoleContext
{
    [Fact]
    public void Incidents_AreReadWithinTheView()
    {
        var page = Open<AlertsPage>("/alerts?view=incidents&saved=team");

        Eventually(page, () =>
            Assert.Contains(Gateway.Requests, request => request.Asked == $"GET {Routes.Incidents}?view=team"));
    }

    [Fact]
    public void History_IsReadWithinTheView()
    {
        var page = Open<AlertsPage>("/alerts?view=history&saved=team");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == $"GET {Routes.AlertHistory}?view=team"));
    }

    [Fact]
    public void View_ThatDoesNotExist_HidesNoAlert()
    {
        Gateway.Refuse("GET", $"{Routes.Incidents}?view=team", FakeGateway.Problem(404, ErrorCodes.ViewNotFound));
        Gateway.List(Routes.Incidents, () => IncidentExamples.OfQueues(2).Items.Select(row => row.Incident));

        var page = Open<AlertsPage>("/alerts?view=incidents&saved=team");

        Eventually(page, () => Assert.Equal(2, All(page, "incident-row").Count));
    }
}
