using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Pages;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>The count of open incidents equals the rows below it.</summary>
public class OpenIncidentListTests : ConsoleContext
{
    private static readonly AlertView Mail = Alert(ProblemKinds.DeadLetters, "mail");
    private static readonly AlertView Orders = Alert(ProblemKinds.DeadLetters, "orders");
    private static readonly AlertView Blocked = Alert(ProblemKinds.DocumentsBlocked, "carts");

    [Fact]
    public void Incident_WhoseProblemIsNotDetected_FollowsTheCountedRows()
    {
        Gateway.List(Routes.Alerts, () => (AlertView[])[Mail, Orders]);
        Feed.Snapshot(Topics.Problems, ProblemsOf(Orders));

        var page = Open<AlertsPage>("/alerts");

        Eventually(page, () => Assert.Equal([Orders.Id, "alerts-undetected", Mail.Id], Sections(page)));
        Assert.Equal("1 open incident", Find(page, "headline").TextContent);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 21)]
    public void Incident_ThatTheProblemsMayOmit_StaysAmongTheOpenOnes(bool isLoading, int count)
    {
        Gateway.List(Routes.Alerts, () => (AlertView[])[Mail]);
        ProblemCount[] counts = [new(ProblemKinds.DeadLetters, ProblemSeverities.Warning, count)];
        Feed.Snapshot(Topics.Problems, ProblemsOf(Orders) with { Counts = counts, IsLoading = isLoading });

        var page = Open<AlertsPage>("/alerts");

        Eventually(page, () => Assert.Equal([Mail.Id], Sections(page)));
    }

    [Fact]
    public void Count_IncludesTheIncidentsBeyondTheListedProblems()
    {
        var unalerted = IncidentExamples.Alert(ProblemKinds.DeadLetters, "worst");
        Gateway.List(Routes.Alerts, () => (AlertView[])[Mail, Orders]);
        var problems = ProblemsOf(unalerted, Mail, Orders);
        Feed.Snapshot(Topics.Problems, problems with { Items = [unalerted.Problem], FurtherItems = [Mail.Problem, Orders.Problem] });

        var page = Open<AlertsPage>("/alerts");

        Eventually(page, () => Assert.Equal(2, Sections(page).Count));
        Assert.Equal("2 open incidents", Find(page, "headline").TextContent);
    }

    [Fact]
    public void RegionFilter_ListsAndCountsTheIncidentsThatConcernAllRegions()
    {
        Navigate("/alerts?region=us");
        ShowRegions();
        Gateway.Answer("GET", $"{Routes.Alerts}?region=us", new Page<AlertView>([Orders], null));
        Gateway.Answer("GET", $"{Routes.Alerts}?region=eu", new Page<AlertView>([Mail, Blocked], null));
        Feed.Snapshot(Topics.Problems, ProblemsOf(Orders));
        FeedOf("eu").Snapshot(Topics.Problems, ProblemsOf(Mail, Blocked));

        var page = Open<AlertsPage>("/alerts?region=us");

        Eventually(page, () => Assert.Equal([Orders.Id, Blocked.Id], Sections(page).Order()));
        Eventually(page, () =>
        {
            Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Three()));
            Assert.Equal("2 open incidents", Find(page, "headline").TextContent);
        });
    }

    [Fact]
    public void ShortList_HasTheChartsTestId_WithoutAClick()
    {
        Gateway.List(Routes.Alerts, () => (AlertView[])[Mail with { Series = "quorate_queue_messages" }]);

        var page = Open<AlertsPage>("/alerts");

        Assert.NotNull(Find(page, "time-chart").Closest("[data-testid=alert]"));
    }

    [Theory]
    [InlineData(ProblemKinds.DeadLetters, "dead")]
    [InlineData(ProblemKinds.QueueUnattended, "ready")]
    public void Sparkline_OfAQueue_ShowsTheStateOfItsProblem(string kind, string state)
    {
        var alert = Alert(kind, "mail") with { Series = """quorate_queue_messages{queue="mail"}""" };

        Assert.Equal($$"""quorate_queue_messages{queue="mail",state="{{state}}"}""", IncidentPlaces.LineOf(alert));
    }

    [Fact]
    public async Task Account_ThatMayNotReadAlerts_SeesOnlyTheError()
    {
        Gateway.Answer("GET", Routes.Identity, new IdentityView("ada", [], [new(AccessAreas.Queues, AccessLevels.Read, "a/")]));
        Gateway.Refuse("GET", Routes.Alerts, FakeGateway.Problem(403, ErrorCodes.Forbidden));
        await Services.GetRequiredService<CurrentUser>().StartAsync();

        var page = Open<AlertsPage>("/alerts");

        Find(page, "alerts-error");
        Assert.DoesNotContain("overdue", Find(page, "incidents").TextContent, StringComparison.Ordinal);
    }

    private static AlertView Alert(string kind, string subject)
    {
        var alert = IncidentExamples.Alert(kind, subject);
        return alert with { IncidentId = alert.Id, Problem = alert.Problem with { IncidentId = alert.Id } };
    }

    private static ProblemsView ProblemsOf(params AlertView[] alerts)
    {
        var counts = alerts.CountBy(alert => alert.Rule)
            .Select(rule => new ProblemCount(rule.Key, ProblemSeverities.Warning, rule.Value));
        return new(Examples.Now, [.. alerts.Select(alert => alert.Problem)], [.. counts]);
    }

    /// <summary>The ids of the incidents and the test ids of the headings, in the order of the page.</summary>
    private static List<string?> Sections(IRenderedComponent<AlertsPage> page) =>
    [
        .. Query(page, "[data-testid=incident-row], tbody.apart")
            .Select(element => element.GetAttribute("data-key") ?? element.GetAttribute("data-testid")),
    ];
}
