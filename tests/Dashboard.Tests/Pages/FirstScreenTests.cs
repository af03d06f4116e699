using Quorate.Dashboard.Components.Pages.Overview;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class FirstScreenTests : ConsoleContext
{
    private const string Healthy = RowSeverities.Healthy;

    private static readonly SystemLeader Log =
        SystemLeader.Of("log", "raft", "n2", ["n1", "n2", "n3"], 3) with { System = SystemView.Own };

    private static Topology Cluster => Examples.Cluster() with
    {
        FaultInjectionEnabled = true,
        Nodes = [.. Examples.Cluster().Nodes.Select(node => node with { IfStopped = new(StopEffects.Election) })],
    };

    private OverviewView New => new(
        Time.Now, Time.Now.AddMinutes(-1), Healthy, IsEmpty: true, [],
        [new(SystemView.Own, null, SystemView.Own, Healthy, null, 0, [], [])],
        new(3, 3, 0),
        new(1, 1, 0, 0) { Rows = [Log] },
        new(0, 0) { Severity = Healthy },
        new(0, 0, 0, null) { Severity = Healthy },
        new(0, null) { Severity = Healthy },
        new(0, 0) { Severity = Healthy })
    {
        IsNew = true,
    };

    [Fact]
    public void NewCluster_ShowsItsLeader_AndOneStepInEachEmptyPanel()
    {
        var page = Show(New, Cluster);

        Assert.Equal("Your cluster is running", Find(page, "problems-title").TextContent);
        Eventually(page, () => Assert.StartsWith("leads in term 7", All(page, "overview-notes")[1].TextContent));
        Assert.Empty(All(page, "overview-chart"));
        Assert.Equal([1, 1, 1, 1], All(page, "overview-next").Select(step => step.QuerySelectorAll(".button").Length));
        Assert.Equal("Stop the leader", Find(page, "node-stop-n2").TextContent.Trim());
    }

    [Theory]
    [InlineData("data")]
    [InlineData("a lock")]
    [InlineData("an election")]
    [InlineData("a system")]
    [InlineData("no fault injection")]
    [InlineData("no spare")]
    public void StopTheLeader_IsNotOffered_With(string obstacle)
    {
        var page = Show(New, Cluster);
        Find(page, "first-failover");

        Feed.Delta(Topics.Topology, obstacle switch
        {
            "no fault injection" => Cluster with { FaultInjectionEnabled = false },
            "no spare" => Cluster with { Nodes = [.. Cluster.Nodes.Select(
                node => node with { IfStopped = new(StopEffects.WritesStop) })] },
            _ => Cluster,
        });
        Time.Now += TimeSpan.FromSeconds(1);
        Bus.Delta(Topics.Overview, obstacle switch
        {
            "data" => New with { IsNew = false },
            "a lock" => New with { Locks = new(1, 0) { Rows = [SystemLock.Of("orders", "lock", ["a"], 0, null)] } },
            "an election" => New with { Leaders = New.Leaders with { Elections = new(1, 0, 0) } },
            "a system" => New with { Sources = [.. New.Sources, new("cache", null, "redis", Healthy, null, 0, [], [])] },
            _ => New,
        });

        Eventually(page, () => Assert.Empty(All(page, "first-failover")));
    }

    [Fact]
    public void StoppedNode_CanBeStartedInTheSamePlace_AlsoOnceTheClusterHasData()
    {
        var stopped = Cluster.Nodes[0] with { Condition = NodeConditions.Down, IsStopped = true };

        var page = Show(New with { IsNew = false }, Cluster with { Nodes = [stopped, .. Cluster.Nodes.Skip(1)] });

        Assert.Equal("Start n1", First(page, "[data-testid=first-failover] button").TextContent.Trim());
    }

    [Fact]
    public void Panel_WithAnUnknownSource_OffersNoStep()
    {
        UnknownScope[] unknown = [new("cache", null, UnknownReasons.Unreachable, "", null)];

        var page = Show(New with { Locks = New.Locks with { Unknown = unknown } }, Cluster);

        Assert.Equal(
            ["queues", "conflicts", "lag"], All(page, "overview-next").Select(step => step.GetAttribute("data-key")));
    }

    private IRenderedComponent<OverviewPage> Show(OverviewView view, Topology cluster)
    {
        var page = Open<OverviewPage>("/");
        ShowCluster(cluster);
        Eventually(page, () => Assert.NotNull(Live.Store.Topology));
        Bus.Snapshot(Topics.Overview, view);
        Eventually(page, () => Assert.Equal("live", Find(page, "overview-board").GetAttribute("data-state")));
        return page;
    }
}
