using System.Net;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.FaultInjection;

[Trait("Category", "Slow")]
public sealed class FaultInjectionTests
{
    [Fact]
    public async Task Actions_OnANode_SayWhatStateItIsInAndMayBeRepeated()
    {
        await using var cluster = await ClusterFixture.StartAsync(TestTiming.ProductionElections);
        foreach (var (action, state) in ((string, string)[])
        [
            (FaultActions.Stop, "stopped"), (FaultActions.Stop, "stopped"),
            (FaultActions.Start, "running"), (FaultActions.Start, "running"),
            (FaultActions.Isolate, "isolated"), (FaultActions.Isolate, "isolated"),
            (FaultActions.Heal, "running"), (FaultActions.Heal, "running"),
        ])
        {
            var node = (await cluster.Api.PostAsync(Routes.NodeFault("n2", action), null, (Headers.Reason, "a test"))).Ok();

            Assert.Equal(("n2", state), (node["id"].GetString(), node["state"].GetString()));
        }
    }

    [Fact]
    public async Task Actions_OnAnUnknownNode_AreNotFound()
    {
        await using var cluster = await ClusterFixture.StartAsync(TestTiming.ProductionElections);
        foreach (var action in (string[])[FaultActions.Stop, FaultActions.Start, FaultActions.Isolate, FaultActions.Heal])
        {
            (await cluster.Api.PostAsync(Routes.NodeFault("n9", action))).Problem(HttpStatusCode.NotFound, ErrorCodes.NodeNotFound, "id");
        }

        (await cluster.Api.PostAsync(Routes.NodeFault("n1", "explode"))).Problem(HttpStatusCode.NotFound, ErrorCodes.NotFound);
    }

    [Fact]
    public async Task Actions_WhereTheFaultInjectionIsOff_AreNotThere()
    {
        await using var cluster = await ClusterFixture.StartAsync("--FaultInjection:Enabled=false");

        var answer = (await cluster.Api.PostAsync(Routes.NodeFault("n1", FaultActions.Stop))).Problem(HttpStatusCode.NotFound, ErrorCodes.NotFound);

        Assert.Contains("FaultInjection:Enabled", answer["detail"].GetString(), StringComparison.Ordinal);
        Assert.All(cluster.Nodes, node => Assert.True(node.IsRunning));
    }
}
