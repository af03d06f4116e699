using Quorate.Dashboard.Model;
using Quorate.Dashboard.Model.Network;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class NetworkTests
{
    private static readonly NetworkDrawing Drawing = new(new Text(), _ => "/");

    [Fact]
    public void Brokers_HaveNoLinks_BecauseNoneIsObserved()
    {
        var group = Attached(Server("b1"), Server("b2"), Server("b3"));

        Assert.Empty(group.Links);
        Assert.Equal(3, group.Parts().Count);
    }

    [Fact]
    public void RedisCluster_HasOnePartForEachShard_AndOnlyTheBrokenOneIsUnhealthy()
    {
        var group = Attached(
            Server("r1", "p1"), Server("p1"), Server("p2"), Server("r2", "p2", LinkStates.Down), Server("r3", "p1"));

        Assert.Equal(
            [("p1 r1 r3", true), ("p2 r2", false)],
            group.Parts().Select(part => (string.Join(' ', part.Nodes.Select(node => node.Name)), part.IsHealthy)));
    }

    [Fact]
    public void LinkThatIsDownOneWay_IsNamedWithItsDirection()
    {
        var cluster = Examples.Cluster() with
        {
            Links = [new("n1", "n3", LinkStates.Down, null), new("n3", "n1", LinkStates.Up, 1)],
        };

        var link = Assert.Single(Own(cluster).UnexplainedLinks());

        Assert.Equal(("no contact", "no contact from n1 to n3"), (link.Label, link.Words));
    }

    [Fact]
    public void WithoutAQuorum_EveryNodeIsCritical() => Assert.All(
        Own(Examples.Cluster(healthy: 1, quorum: false)).Nodes, node =>
            Assert.Equal(RowSeverities.Critical, node.Severity));

    [Fact]
    public void Region_IsDisconnected_OnlyIfAllOfItsLinksAreBroken()
    {
        string[] names = ["eu", "us", "ap"];
        var ways =
            from origin in names
            from target in names.Except([origin])
            select RegionExamples.Link(origin, target) with { State = target == "ap" ? LinkStates.Down : LinkStates.Up };

        var regions = NetworkPeers.Regions([.. ways], new Text())!;

        Assert.Equal(["disconnected", null, null], regions.Nodes.Select(node => node.Note));
        Assert.Equal(["eu"], regions.Links.Where(link => !link.IsBroken).Select(link => link.A));
    }

    private static NetworkGroup Own(Topology cluster) => Drawing.Of(
        new(SystemView.Own, null, SystemView.Own, [.. cluster.Nodes.Select(NetworkDrawing.RowOf)], cluster, null));

    private static NetworkGroup Attached(params SystemMember[] rows) =>
        Drawing.Of(new("s", null, "redis", rows, null, null));

    private static SystemMember Server(string name, string? primary = null, string link = LinkStates.Up) =>
        new(name, primary is null ? "primary" : "replica", SystemStates.Ok, name)
        {
            System = "s",
            Links = primary is null ? null : new Dictionary<string, string> { [primary] = link },
        };
}
