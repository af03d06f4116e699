using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Server.Cluster.Nodes;

namespace Quorate.Gateway.Tests.Cluster;

[Collection(ClusterCollection.Name)]
[Trait("Category", "Slow")]
public sealed class MemoryExhaustionTests(ClusterFixture cluster)
{
    [Fact]
    public async Task Ready_AfterMemoryRanOut_Is503UntilTheHeapHasRecovered()
    {
        var clock = new ManualClock();
        using var memory = new MemoryExhaustion(clock);
        await using var gateway = await ClusterFixture.JoinAsync(cluster, services => services.AddSingleton(memory));
        memory.Observe(new IOException());
        await Eventually.HoldsAsync(async () => (await gateway.Api.GetAsync(Routes.Ready)).Status == HttpStatusCode.OK);

        // Not thrown: every gateway in this process would observe it.
        memory.Observe(new InsufficientMemoryException());

        Assert.Contains("memory", (await gateway.Api.GetAsync(Routes.Ready)).Ok(HttpStatusCode.ServiceUnavailable)["detail"].GetString());
        clock.Advance(MemoryExhaustion.Recovery);
        await Eventually.HoldsAsync(async () => (await gateway.Api.GetAsync(Routes.Ready)).Status == HttpStatusCode.OK);
    }
}
