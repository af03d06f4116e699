using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Systems;

[Trait("Category", "Slow")]
public sealed class SharedObservationTests
{
    [ServerFact(RedisServer.Program)]
    public async Task RecentEvictions_SurviveARestart_AndAreStoredOnce()
    {
        await using var redis = await RedisServer.StartAsync("maxmemory-policy allkeys-random");
        await redis.SayAsync("MSET a 1 b 2 c 3", "CONFIG SET maxmemory 1", "CONFIG SET maxmemory 0");
        await using var gateway = await ClusterFixture.StartAsync(
            "--Cluster:Embedded:Nodes=1", $"--Systems:cache=redis://{redis.Address}");
        await Eventually.HoldsAsync(() => Evicted() == 3 && Revisions().Count == 1);

        // The counter of a young server counts as recent, which would hide a lost observation.
        await redis.SayAsync("CONFIG RESETSTAT");
        var before = Revisions();
        Watch().Refresh();
        await Eventually.HoldsAsync(() => !Revisions().SequenceEqual(before));
        var stored = Revisions();
        await gateway.RestartAsync();

        await Eventually.HoldsAsync(() => Evicted() == 3);
        Assert.Equal(stored, Revisions());

        SystemWatch Watch() => gateway.Service<SystemSet>().Require("cache");

        long? Evicted() => Watch().Picture.Rows[SystemFacets.Members].OfType<SystemMember>().Sum(row => row.EvictedKeys);

        List<long> Revisions() => gateway.Cluster.Peek(
            state => state.GatewayRecords.Range(RecordBudget.Observations.Prefix).Select(each => each.Revision).ToList());
    }
}
