using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Pages.Nodes;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class TopologyPageTests : ConsoleContext
{
    [Fact]
    public void Page_Nodes_AreAGraphAndATable()
    {
        var page = Show(Examples.Cluster());

        Assert.Equal("leader", Find(page, "node-card-n2").GetAttribute("data-role"));
        Assert.Equal("up", Find(page, "link-n1-n2").GetAttribute("data-state"));
        Assert.Equal(3, All(page, "node-row").Count);
        Assert.Contains("12,480", Line(All(page, "node-row")[0]).TextContent);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void GraphAndPanel_OfARespondingNodeWithAnAlert_ShowTheEvaluatedState()
    {
        var page = Show(Examples.Cluster());
        Gateway.Rows(() => Examples.Cluster().Nodes.Select(RowExamples.Of).Select(row => row.Name != "n1" ? row
            : row with { State = SystemStates.Alerting, Severity = RowSeverities.Critical, Problems = [ProblemKinds.DiskFull] }));

        Follow(page, "node-card-n1");

        Eventually(page, () => Assert.Equal(RowSeverities.Critical, Find(page, "node-card-n1").GetAttribute("data-severity")));
        Assert.Equal(RowSeverities.Healthy, Find(page, "node-card-n2").GetAttribute("data-severity"));
        Assert.Equal(SystemStates.Alerting, First(page, "[data-testid=node-panel] [data-testid=row-state]").GetAttribute("data-state"));

        Gateway.Forget(Routes.SystemRows(SystemFacets.Members));
        Eventually(page, () => Assert.Equal(RowSeverities.Unknown, Find(page, "node-card-n2").GetAttribute("data-severity")));
    }

    [Theory]
    [InlineData(6, 0)]
    [InlineData(7, 6)]
    public void Map_OfMoreThanSixNodes_FoldsTheHealthyOnes(int count, int folded)
    {
        Gateway.Rows(() => Enumerable.Range(0, count).Select(i =>
            new SystemMember($"b{i}", "broker", i == 3 ? SystemStates.Unreachable : SystemStates.Ok, "") { System = "bus" }));
        var page = Open<TopologyPage>("/topology");

        Eventually(page, () => Assert.Equal(count, All(page, "map-node").Count));
        Assert.Equal(folded, Query(page, "[data-testid=map-folded] [data-testid=map-node]").Count);
        Assert.Equal("tolerance unknown", Find(page, "map-tolerance").TextContent);
    }

    [Fact]
    public void Map_OfManySystems_FoldsTheHealthyOnes()
    {
        Gateway.Rows(() => Enumerable.Range(0, 20).Select(i =>
            new SystemMember(
                "a", "primary", i == 3 ? SystemStates.Unreachable : SystemStates.Ok, "") { System = $"s{i}" }));

        var page = Open<TopologyPage>("/topology");

        Assert.Equal(19, Find(page, "map-folded-systems").QuerySelectorAll("[data-testid=map-system]").Length);
        Assert.Equal("×", First(page, "[data-testid=map-system][data-key=s3] .mark").TextContent);
    }

    [Fact]
    public void Panel_BeginsWithWhatHappenedAndWhatToDo_AndEndsWithRawValues()
    {
        var cluster = Examples.Cluster();
        var partitioned = cluster.Nodes[2] with { Condition = NodeConditions.Partitioned };
        Gateway.Rows<SystemLag>(() => []);
        var page = Open<TopologyPage>("/topology?node=n3");

        ShowCluster(cluster with
        {
            Nodes = [cluster.Nodes[0], cluster.Nodes[1], partitioned],
            Links = [new("n1", "n3", LinkStates.Down, null), new("n3", "n2", LinkStates.Down, null)],
        });

        Assert.StartsWith("n3 has no contact with n1 and n2.", Find(page, "node-evidence").TextContent);
        Assert.Contains("Check the network", Find(page, "diagnosis-advice").TextContent);
        Eventually(page, () => AssertOrder(page, "diagnosis", "row-chart", "node-remove", "node-values"));
    }

    [Fact]
    public void Page_WallClockBeyondTheBudget_IsNamed()
    {
        var cluster = Examples.Cluster();
        var page = Show(cluster with { Nodes = [cluster.Nodes[0] with { WallClockAheadMs = 3_600_000 }, cluster.Nodes[1] with { WallClockAheadMs = -900 }, cluster.Nodes[2]] });

        Assert.Contains("The wall clock of n1 differs from the other nodes by +1", Find(page, "clock-off-n1").TextContent);
        Assert.Empty(Query(page, "[data-testid=clock-off-n2]"));
    }

    [Fact]
    public void Page_NewLeader_AppearsWithoutReload()
    {
        var page = Show(Examples.Cluster());
        var cluster = Examples.Cluster();

        Feed.Delta(Topics.Topology, cluster with { Leader = "n1", Nodes = [Examples.Node("n1", NodeRoles.Leader), Examples.Node("n2"), cluster.Nodes[2]] });

        Eventually(page, () => Assert.Equal("leader", Find(page, "node-card-n1").GetAttribute("data-role")));
        Assert.Equal("follower", Find(page, "node-card-n2").GetAttribute("data-role"));
    }

    [Fact]
    public void Select_Node_StandsInTheUrl()
    {
        var page = Show(Examples.Cluster());

        Follow(page, "node-card-n3");

        Assert.Equal("/topology?node=n3", Address);
        Assert.Contains("127.0.0.1:703", Find(page, "node-panel").TextContent);
        Assert.Contains("2 of 3 voters remain; writes continue; the next failure stops writes.", Find(page, "node-if-stopped").TextContent);

        Press(page, "panel-close");
        Assert.Equal("/topology", Address);
    }

    [Fact]
    public void Nodes_OfAllRegions_AreShownAndLeadToTheirRegion()
    {
        ShowRegions();
        var page = Show(In("eu"));
        Gateway.Rows(() => In("eu").Nodes.Concat(In("us").Nodes).Select(RowExamples.Of));
        FeedOf("us").Snapshot(Topics.Topology, In("us"));
        var us = Services.GetRequiredService<OtherRegions>().All[1];
        Assert.True(SpinWait.SpinUntil(() => us.Live.Store.Topology is not null, Patience));

        Feed.Delta(Topics.Lag, RegionExamples.Lag(RegionExamples.Three()));

        Eventually(page, () => Assert.Equal(6, All(page, "node-row").Count));
        Assert.Equal(2, All(page, "node-graph").Count);
        Assert.Contains(All(page, "node-row"), row => row.GetAttribute("href") == "/topology?node=n1&region=us");

        static Topology In(string region) => Examples.Cluster() with { Nodes = [.. Examples.Cluster().Nodes.Select(node => node with { Region = region })] };
    }

    private IRenderedComponent<TopologyPage> Show(Topology cluster)
    {
        Gateway.Rows(() => cluster.Nodes.Select(RowExamples.Of));
        var page = Open<TopologyPage>("/topology");
        ShowCluster(cluster);
        Find(page, "node-row");
        Find(page, "node-graph");
        return page;
    }
}
