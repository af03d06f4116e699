using Quorate.Client;

namespace Quorate.Gateway.Tests.Timeline;

public sealed class ElectionCauseTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Start_IsTheInitialElection_AndARestartIsNamedAsAStart(int nodes)
    {
        await using var cluster = await ClusterFixture.StartAsync($"--Cluster:Embedded:Nodes={nodes}");
        await cluster.RestartAsync();
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);

        // A write follows the start of its term.
        await client.CreateCollectionAsync("orders");

        var entries = (await client.GetTimelineAsync("leader")).Items;
        Assert.EndsWith("(first election after its start).", entries[0].Message);
        Assert.EndsWith("(initial election).", entries[^1].Message);
        Assert.DoesNotContain((await client.GetLeadersAsync()).Items, term => term.Cause == ElectionCauses.Operator);
    }

    [Fact]
    public async Task Election_ThatAnOperatorRequested_SaysSo()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);

        await client.HoldElectionAsync();

        await Eventually.HoldsAsync(async () => (await client.GetTimelineAsync("leader")).Total == 2);
        Assert.Contains("(requested by an operator)", (await client.GetTimelineAsync("leader")).Items[0].Message);
    }
}
