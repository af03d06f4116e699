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
        Assert.True(_pace.Admits(At(12, index: 12, NodeConditions.Down)));
    }

    [Fact]
    public void Write_AfterAQuietTime_IsPublishedAtOnce()
    {
        var published = Enumerable.Range(0, 11).Where(tick => _pace.Admits(At(tick, index: 1))).ToList();

        Assert.Equal([0, 10], published);
        Assert.True(_pace.Admits(At(11, index: 2)));
    }

    private static Topology At(int tick, long index, string health = NodeConditions.Healthy)
    {
        var now = DateTimeOffset.UnixEpoch.AddMilliseconds(tick * 100);
        var topology = StagedFaults.TopologyOf(now, id => (id == "n3" ? health : NodeConditions.Healthy, false));
        return topology with { Nodes = [.. topology.Nodes.Select(node => node with { CommitIndex = index })] };
    }
}
