using System.Text.Json;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Live;

/// <summary>The sentences that summarize the live data of one or more regions.</summary>
public class HeadlinesTests
{
    private static readonly Text English = new();

    [Fact]
    public void Nodes_AreCountedOverAllRegions()
    {
        var healthy = Store(Topics.Topology, Examples.Cluster());
        var degraded = Store(Topics.Topology, Examples.Cluster(healthy: 2));
        var fragile = Store(Topics.Topology, Examples.Cluster() with { FaultTolerance = 0 });

        Assert.Equal("All 6 nodes are healthy; any one can be stopped safely", Headlines.Nodes([healthy, healthy], English));
        Assert.Equal("All 6 nodes are healthy, but one failure can stop writes", Headlines.Nodes([healthy, fragile], English));
        Assert.Equal("1 of 6 nodes is unhealthy", Headlines.Nodes([healthy, degraded], English));
    }

    [Fact]
    public void Leaders_NamesTheLeaderOnlyOfASingleRaftCluster()
    {
        var raft = Store(Topics.Topology, Examples.Cluster());
        var byzantine = Store(Topics.Topology, ConsortiumExamples.Healthy.AsTopology());

        Assert.Equal("n2 is the leader in term 7", Headlines.Leaders([raft], English));
        Assert.Equal("Every region has a leader", Headlines.Leaders([raft, raft], English));
        Assert.StartsWith("No fixed leader", Headlines.Leaders([byzantine], English));
    }

    [Fact]
    public void LostQuorum_TakesPrecedence()
    {
        var stopped = Store(Topics.Topology, Examples.Cluster(healthy: 1, quorum: false));

        Assert.Equal("No quorum: writes are rejected", Headlines.Nodes([stopped], English));
        Assert.Equal("No quorum: writes are rejected", Headlines.Leaders([stopped], English));
    }

    [Fact]
    public void Regions_NamesTheLinkWithTheLargestLag()
    {
        var current = RegionExamples.Three();
        var behind = RegionExamples.Regions(
            current.Regions, RegionExamples.Link("eu", "us", lag: 20), RegionExamples.Link("us", "ap", lag: 50));

        Assert.Matches("^ap is 5.*s behind us$", Headlines.Regions([Store(Topics.Lag, RegionExamples.Lag(behind))], English));
        Assert.StartsWith("No measured region lag", Headlines.Regions([Store(Topics.Lag, RegionExamples.Lag(current))], English));
    }

    private static LiveStore Store<T>(string topic, T payload)
    {
        var store = new LiveStore();
        var json = JsonSerializer.SerializeToElement(payload, ContractJson.Options);
        store.Apply(new LiveMessage(topic, 1, LiveKinds.Snapshot, Examples.Now, json), Examples.Now);
        return store;
    }
}
