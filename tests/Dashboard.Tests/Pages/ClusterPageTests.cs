using Quorate.Dashboard.Components.Pages.Cluster;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class ClusterPageTests : ConsoleContext
{
    [Fact]
    public void Page_BeforeData_ShowsASkeletonInEveryPart()
    {
        var page = Open<ClusterPage>("/cluster");

        Assert.Equal(3, All(page, "skeleton").Count);
        Assert.DoesNotContain("NaN", page.Markup);
    }

    [Fact]
    public void Page_Snapshots_FillThePartsWithoutReload()
    {
        var page = Open<ClusterPage>("/cluster");

        ShowCluster(Examples.Cluster());
        Feed.Snapshot(Topics.Leaders, new LeadersPayload([Examples.Term(7)]));
        Feed.Snapshot(Topics.Metrics, new MetricsPayload([Examples.Sample(60, 900), Examples.Sample(0, 1100) with { QueuedMessages = 1234, LockWaiters = 2 }]));

        // The event that was recorded last happened first.
        Feed.Snapshot(Topics.Events, new EventsPayload([Examples.Event(2), Examples.Event(1, "critical", "n3 is behind.")]));

        Eventually(page, () => Assert.Equal(2, All(page, "event-row").Count));
        var region = Find(page, "overview-region").TextContent;
        Assert.Contains("3 of 3, 1 can fail", region);
        Assert.Contains("n2", region);
        Assert.Contains("1,100\u202f/s", region);
        Assert.Equal("1,234", Value(page, "messages-chart"));
        Assert.Equal("2", Value(page, "waiters-chart"));
        Assert.Equal("1,100\u202f/s", Value(page, "writes-chart"));
        Assert.Contains("critical", All(page, "event-row")[0].TextContent);
        Assert.Empty(Query(page, "[data-testid^=overview-] [data-testid=skeleton]"));
    }

    [Fact]
    public void Regions_EachHasItsOwnQuorum()
    {
        var page = Open<ClusterPage>("/cluster");
        var (eu, us, ap) = (RegionExamples.Region("eu"), RegionExamples.Region("us"), RegionExamples.Region("ap"));
        ShowCluster(Examples.Cluster(healthy: 2) with { Nodes = [Examples.Node("n2", NodeRoles.Leader) with { Region = "eu" }] });
        Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Regions(
            [eu, us with { Quorum = new RegionQuorumView(null, 12, 3, 0, 0, null) }, ap],
            RegionExamples.Link("eu", "us", lag: 45))));

        Eventually(page, () => Assert.Equal(["eu", "us", "ap"], All(page, "overview-region").Select(row => row.GetAttribute("data-key"))));
        var rows = All(page, "overview-region");
        Assert.Equal(["warning", "critical", "unknown"], rows.Select(row => row.GetAttribute("data-severity")));
        Assert.Contains("2 of 3, none can fail", rows[0].TextContent);
        Assert.Contains("0 of 3, writes unavailable", rows[1].TextContent);
        Assert.Contains("4.5\u202fs", rows[1].TextContent);
        Assert.Contains("unreachable from this gateway", rows[2].TextContent);
    }

    [Fact]
    public void Page_QuorumLost_SaysSoInWords()
    {
        var page = Open<ClusterPage>("/cluster");
        ShowCluster(Examples.Cluster());
        Eventually(page, () => Assert.Equal("healthy", Find(page, "overview-region").GetAttribute("data-severity")));

        Feed.Delta(Topics.Topology, Examples.Cluster(healthy: 1, quorum: false));

        Eventually(page, () => Assert.Contains("writes unavailable", Find(page, "overview-region").TextContent));
        Assert.Contains("No leader", Find(page, "overview-region").TextContent);
    }

    [Fact]
    public void Page_ConnectionLost_GreysThePartsAndGivesTheirAge()
    {
        var page = Open<ClusterPage>("/cluster");
        ShowCluster(Examples.Cluster());
        Eventually(page, () => Assert.Equal("live", Find(page, "overview-regions").GetAttribute("data-state")));

        Time.Now += TimeSpan.FromSeconds(12);
        Feed.Lose(TimeSpan.FromSeconds(3));

        Eventually(page, () => Assert.Equal("stale", Find(page, "overview-regions").GetAttribute("data-state")));
        Eventually(page, () => Assert.Contains("stale · index 12,480, 12\u202fs ago", Find(page, "overview-regions").TextContent));
        Assert.Contains("n2", Find(page, "overview-regions").TextContent);
    }

    [Fact]
    public void Page_NoEvents_SaysWhatWillBeListed()
    {
        var page = Open<ClusterPage>("/cluster");

        Feed.Snapshot(Topics.Events, new EventsPayload([]));

        Assert.Contains("No events yet", Find(page, "empty-state").TextContent);
    }

    private string Value(IRenderedComponent<ClusterPage> page, string chart) =>
        Find(page, chart).QuerySelector("summary b")!.TextContent;
}
