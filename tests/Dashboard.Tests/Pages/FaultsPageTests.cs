using Quorate.Dashboard.Components.Pages.FaultInjection;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class FaultsPageTests : ConsoleContext
{
    [Fact]
    public void Stop_Leader_TellsWhatHappensBeforeItIsDone()
    {
        var page = Show(Examples.Cluster());

        Press(page, "node-stop-n2");

        var words = Find(page, "confirm-consequences").TextContent;
        Assert.Contains("2 of 3 voters remain; writes continue; the next failure stops writes.", words);
        Assert.Contains("n2 is the leader", words);
        Assert.Contains("curl -X POST 'http://localhost/api/v1/lab/nodes/n2/stop'", Find(page, "command").TextContent);
        Assert.Empty(Gateway.Requests);
    }

    [Fact]
    public void Stop_SecondOfThree_WarnsThatWritesStop()
    {
        var page = Show(Examples.Cluster(healthy: 2));

        Press(page, "node-stop-n1");

        Assert.Contains("1 of 3 voters remain: no quorum", Find(page, "confirm-consequences").TextContent);
    }

    [Fact]
    public void Stop_Confirmed_PostsWithTheReasonAndCloses()
    {
        Gateway.Answer("POST", "/api/v1/lab/nodes/n1/stop", new NodeFault("n1", "stopped"));
        var page = Show(Examples.Cluster());
        Press(page, "node-stop-n1");

        Type(page, "confirm-reason", "drill");
        Assert.Contains("-H 'X-Reason: drill'", Find(page, "command").TextContent);
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        var request = Assert.Single(Gateway.Requests);
        Assert.Equal(("POST /api/v1/lab/nodes/n1/stop", "drill"), (request.Asked, request.Headers["X-Reason"]));
    }

    [Fact]
    public void Stop_Refused_KeepsTheDialogAndSaysWhy()
    {
        Gateway.Refuse("POST", "/api/v1/lab/nodes/n1/stop", FakeGateway.Problem(503, ErrorCodes.NoQuorum));
        var page = Show(Examples.Cluster());
        Press(page, "node-stop-n1");

        Submit(page, "confirm-dialog");

        Assert.Contains("no_quorum", Find(page, "confirm-error").TextContent);
    }

    [Fact]
    public void Actions_Node_OffersOnlyWhatMakesSense()
    {
        var page = Show(Examples.Cluster(healthy: 2));

        Assert.False(Find(page, "node-start-n3").HasAttribute("disabled"));
        Assert.True(Find(page, "node-stop-n3").HasAttribute("disabled"));
        Assert.True(Find(page, "node-start-n1").HasAttribute("disabled"));
        Assert.True(Find(page, "node-heal-n1").HasAttribute("disabled"));
    }

    [Fact]
    public void Actions_NodeCutOff_OffersHeal()
    {
        var cut = Examples.Cluster() with { Links = [new("n1", "n2", LinkStates.Cut, null), new("n2", "n1", LinkStates.Cut, null)] };
        var page = Show(cut with { Nodes = [cut.Nodes[0] with { IsIsolated = true }, .. cut.Nodes.Skip(1)] });

        Assert.True(Find(page, "node-heal-n2").HasAttribute("disabled"));
        Assert.False(Find(page, "node-heal-n1").HasAttribute("disabled"));
        Assert.True(Find(page, "node-isolate-n1").HasAttribute("disabled"));
        Assert.Equal("cut", Find(page, "link-n1-n2").GetAttribute("data-state"));
    }

    [Fact]
    public void FaultInjection_Off_IsExplained()
    {
        var page = Show(Examples.Cluster(faultInjection: false));

        Assert.Contains("FaultInjection:Enabled", Find(page, "faults-off").TextContent);
        Assert.Empty(All(page, "node-stop-n1"));
    }

    [Fact]
    public void Stop_WithAllRegionsShown_ActsInTheRegionWhereItStands()
    {
        ShowRegions();
        Gateway.Answer("POST", "/api/v1/lab/nodes/n1/stop?region=us", new NodeFault("n1", "stopped"));
        FeedOf("us").Snapshot(Topics.Topology, Examples.Cluster(healthy: 2));
        FeedOf("ap").Snapshot(Topics.Topology, Examples.Cluster(faultInjection: false));
        var page = Show(Examples.Cluster());
        Eventually(page, () => Assert.Equal("ap", RegionOf(Find(page, "faults-off"))));

        Press(page, "node-stop-n1", button => RegionOf(button) == "us");
        Assert.Contains("1 of 3 voters remain: no quorum", Find(page, "confirm-consequences").TextContent);
        Assert.Contains("/lab/nodes/n1/stop?region=us'", Find(page, "command").TextContent);
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("POST /api/v1/lab/nodes/n1/stop?region=us", Assert.Single(Gateway.Requests).Asked));
    }

    private IRenderedComponent<FaultsPage> Show(Topology cluster)
    {
        var page = Open<FaultsPage>("/faults");
        ShowCluster(cluster);
        Find(page, cluster.FaultInjectionEnabled ? "faults" : "faults-off");
        return page;
    }
}
