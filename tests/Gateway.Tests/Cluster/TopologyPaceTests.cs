using Quorate.Gateway.Tests.Incidents;
using Quorate.Server.Cluster.Nodes;

namespace Quorate.Gateway.Tests.Cluster;

public sealed class TopologyPaceTests
{
    private readonly TopologyPace _pace = new();

    [Fact]
    public void SteadyWrites_ArePublishedTwiceASecond_AndAFailureAtOnce()
    {
        var published = Enumerable.Range(0, 12).Where(tick => _pace.Admits(At(tick, index: tick))).ToList();

        Assert.Equal([0, 5, 10], published);
        Assert.True(_pace.Admits(At(12, index: 12, NodeHealths.Stopped)));
    }

    [Fact]
    public void Write_AfterAQuietTime_IsPublishedAtOnce()
    {
        var published = Enumerable.Range(0, 11).Where(tick => _pace.Admits(At(tick, index: 1))).ToList();

        Assert.Equal([0, 10], published);
        Assert.True(_pace.Admits(At(11, index: 2)));
    }

    private static Topology At(int tick, long index, string health = NodeHealths.Healthy)
    {
        var now = DateTimeOffset.UnixEpoch.AddMilliseconds(tick * 100);
        var topology = InjectedFaults.TopologyOf(now, id => (id == "n3" ? health : NodeHealths.Healthy, false));
        return topology with { Nodes = [.. topology.Nodes.Select(node => node with { CommitIndex = index })] };
    }
}
