using Bunit.TestDoubles;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Components.Pages.Elections;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Layout;

/// <summary>Links keep the filters, and neither a filter nor the top bar's sentence hides a critical problem.</summary>
public class FilterTests : ConsoleContext
{
    [Theory]
    [InlineData("/", "/queues/detail?queue=a&region=us", "/queues/detail?queue=a&region=us")]
    [InlineData("/queues/detail?queue=a&region=us", "/", "/")]
    [InlineData("/queues/detail?queue=a&region=us", "/queues?region=us", "/queues")]
    [InlineData("/queues/detail?queue=a&region=us", "/queues/detail?queue=a&view=dead", "/queues/detail?queue=a&view=dead&region=us")]
    [InlineData("/locks?lock=a&region=us", "/locks?region=us", "/locks")]
    [InlineData("/locks?lock=a&region=us", "/audit?region=us", "/audit?region=us&scope=all")]
    [InlineData("/locks?region=us", "/queues", "/queues?region=us")]
    [InlineData("/locks?region=us", "/queues/detail?queue=a", "/queues/detail?queue=a&region=us&scope=us")]
    [InlineData("/locks?region=us", "/locks?lock=a&region=ap", "/locks?lock=a&region=ap&scope=us")]
    [InlineData("/locks?lock=a&region=ap&scope=us", "/locks?region=ap&scope=us", "/locks?region=us")]
    [InlineData("/locks?region=us", "/replication?view=regions&region=ap", "/replication?view=regions&region=ap&scope=us")]
    [InlineData("/", "/replication?system=bus&open=bus%2Fg", "/replication?open=bus%2Fg")]
    [InlineData("/?system=bus", "/queues/topic?system=bus&topic=t", "/queues/topic?system=bus&topic=t&systems=bus")]
    [InlineData("/queues/topic?system=bus&topic=t&systems=bus", "/queues", "/queues?system=bus")]
    [InlineData("/queues/topic?system=bus&topic=t", "/queues", "/queues")]
    [InlineData("/locks?lock=a", "/locks?lock=a&system=bus", "/locks?lock=a&system=bus")]
    [InlineData("/?view=team", "/locks", "/locks?saved=team")]
    [InlineData("/?view=team", "/?view=other", "/?view=other")]
    [InlineData("/locks?saved=team", "/locks?view=waits", "/locks?view=waits&saved=team")]
    [InlineData("/kv?saved=team", "/", "/?view=team")]
    [InlineData("/locks?saved=team", "/views", "/views")]
    public void Link_KeepsTheFilters_WithoutAReload(string from, string link, string expected)
    {
        ShowRegions();
        var layout = Frame(from);

        Navigate(link);

        Eventually(layout, () => Assert.Equal(expected, Address));
        Assert.DoesNotContain(((BunitNavigationManager)Services.GetRequiredService<NavigationManager>()).History, entry => entry.Options.ForceLoad);
    }

    [Fact]
    public void Panel_ReadsFromItsRegion_WhileTheListKeepsAllRegions()
    {
        ShowRegions();
        Gateway.List<ElectionView>(Routes.Elections, () => []);

        var page = Open<ElectionsPage>("/elections?election=a&region=us");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == "GET /api/v1/elections/a?maxWaiters=100&region=us"));
        Assert.All(
            Gateway.Requests.Where(request => request.Asked.Contains("/elections?", StringComparison.Ordinal)),
            request => Assert.EndsWith("region=all", request.Asked, StringComparison.Ordinal));
    }

    [Fact]
    public void RegionFilter_ShowsTheCriticalProblemsOfOtherRegions_ButNotTheirWarnings()
    {
        ShowRegions();
        var layout = Frame("/locks?region=eu");

        FeedOf("us").Snapshot(Topics.Problems, Problems(ProblemKinds.NoQuorum, null, ProblemSeverities.Critical));
        FeedOf("ap").Snapshot(Topics.Problems, Problems(ProblemKinds.DeadLetters, "q", ProblemSeverities.Warning));

        Eventually(layout, () =>
        {
            Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Three()));
            Assert.Contains("1 critical problem outside the filter. us: It failed.", Find(layout, "outside-filter").TextContent);
        });
    }

    [Fact]
    public void SystemFilter_ShowsTheCriticalProblemsOfOtherSystems()
    {
        var layout = Frame("/locks?system=bus");

        Feed.Snapshot(Topics.Problems, Problems(ProblemKinds.SystemAway, "cache", ProblemSeverities.Critical));
        Find(layout, "outside-filter");

        Feed.Snapshot(Topics.Problems, Problems(ProblemKinds.SystemAway, "bus", ProblemSeverities.Critical));
        Eventually(layout, () => Assert.Empty(All(layout, "outside-filter")));
    }

    [Theory]
    [InlineData("/locks?saved=team", "true")]
    [InlineData("/locks?saved=team&view=waits", "false")]
    [InlineData("/locks?saved=team&past=hour", "false")]
    [InlineData("/kv?saved=team", "false")]
    [InlineData("/alerts?saved=team", "true")]
    [InlineData("/alerts?saved=team&view=history", "true")]
    [InlineData("/alerts?saved=team&view=rules", "false")]
    [InlineData("/?view=team&at=2026-03-01T14:03:00Z", "true")]
    [InlineData("/queues/detail?queue=a&saved=team&at=2026-03-01T14:03:00Z", "false")]
    public void SavedView_SaysWhetherItLimitsThePage(string address, string applies) =>
        Assert.Equal(applies, Find(Frame(address), "saved-view").GetAttribute("data-applies"));

    [Fact]
    public void SavedView_ShowsTheCriticalProblemsOutsideIt_OnAList()
    {
        var problem = Problems(ProblemKinds.QueueFull, "payroll", ProblemSeverities.Critical).Items[0];
        var overview = new OverviewView(
            Examples.Now, Examples.Now, RowSeverities.Healthy, false, [], [],
            new(0, 0, 0), new(0, 0, 0, 0), new(0, 0), new(0, 0, 0, null), new(0, null), new(0, 0));
        Gateway.Answer("GET", $"{Routes.Overview}?view=team", overview with
        {
            Outside = [new("key", problem.Severity, problem.Since, problem.Message, 1, [problem], 0, [], [])],
        });

        var layout = Frame("/locks?saved=team");
        Assert.Contains("It failed.", Find(layout, "outside-filter").TextContent);

        Gateway.Refuse("GET", $"{Routes.Overview}?view=team", FakeGateway.Problem(404, ErrorCodes.ViewNotFound));
        Eventually(layout, () => Assert.Contains(ErrorCodes.ViewNotFound, Find(layout, "outside-unknown").TextContent));
        Assert.Single(All(layout, "outside-filter"));

        Gateway.Answer("GET", $"{Routes.Overview}?view=team", overview);
        Eventually(layout, () => Assert.Empty(Query(layout, "[data-testid^=outside-]")));
    }

    [Fact]
    public void RegionFilter_ReportsARegionWhoseProblemsDoNotArrive()
    {
        ShowRegions();
        var layout = Frame("/locks?region=eu");
        Feed.Snapshot(Topics.Problems, Examples.Problems());

        FeedOf("us").Lose(TimeSpan.FromSeconds(3));

        Eventually(layout, () =>
        {
            Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Three()));
            Assert.Contains("are unknown. No updates arrive from us.", Find(layout, "outside-unknown").TextContent);
        });
    }

    [Theory]
    [InlineData("/locks?system=bus&at=2026-03-01T14:03:00Z", true)]
    [InlineData("/?system=bus&past=hour", true)]
    [InlineData("/locks?system=bus", false)]
    public void PresentHealth_IsLabelled_AboveThePast(string address, bool isLabelled)
    {
        var layout = Frame(address);

        Feed.Snapshot(Topics.Problems, Problems(ProblemKinds.SystemAway, "cache", ProblemSeverities.Critical));

        Assert.Equal(isLabelled, Find(layout, "outside-filter").TextContent.Contains("Now: 1 critical", StringComparison.Ordinal));
        Assert.Equal(isLabelled, All(layout, "sentence-now").Count == 1);
    }

    [Theory]
    [InlineData(SystemFreshness.Live, ProblemKinds.SystemDegraded, "cache/writes")]
    [InlineData(SystemFreshness.Down, ProblemKinds.SystemAway, "cache")]
    [InlineData(SystemFreshness.Live, ProblemKinds.QueueFull, "orders")]
    public void Sentence_IsCritical_InSpiteOfAQuorum(string freshness, string kind, string subject)
    {
        var layout = Frame("/");
        var none = new Dictionary<string, int>();
        ShowCluster(Examples.Cluster());
        Feed.Snapshot(Topics.Systems, new Page<SystemView>([new("cache", "redis", "", freshness, null, [], [], true, none, none, 0)], null));
        Feed.Snapshot(Topics.Problems, Problems(kind, subject, ProblemSeverities.Critical));
        var row = IncidentExamples.Row(IncidentExamples.Alert(kind, subject));
        Bus.Snapshot(Topics.OpenIncidents, IncidentExamples.Listed(row with { Severity = ProblemSeverities.Critical }));

        Eventually(layout, () => Assert.Equal("1 open incident", Find(layout, "quorum-sentence").TextContent.Trim()));
        Assert.Equal("critical", Find(layout, "quorum-sentence").GetAttribute("data-severity"));
    }

    private static ProblemsView Problems(string kind, string? subject, string severity) =>
        new(Examples.Now, [new HealthProblem(kind, severity, subject, Examples.Now, 1, null, "It failed.", "").Completed()], [new(kind, severity, 1)]);

    private IRenderedComponent<MainLayout> Frame(string address)
    {
        Navigate(address);
        var layout = Render<MainLayout>();
        Eventually(layout, () => Assert.Equal("true", Find(layout, "frame").GetAttribute("data-ready")));
        return layout;
    }
}
