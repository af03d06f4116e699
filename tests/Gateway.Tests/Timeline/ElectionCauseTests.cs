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
    public async Task OrderlyStop_IsNotALostLeader()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        using (var before = new HttpClient { BaseAddress = cluster.Address })
        {
            // The first node stops first, which leaves the others a majority.
            var first = new QuorateClient(before);
            await Eventually.HoldsAsync(async () => (await first.GetClusterAsync()).FaultTolerance == 1);
            await first.TransferLeadershipAsync(cluster.Nodes[0].Id.Value);
        }

        await cluster.RestartAsync();

        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);
        await client.CreateCollectionAsync("orders");
        Assert.DoesNotContain(
            (await client.GetLeadersAsync()).Items, term => term.Cause == ElectionCauses.ConnectionLost);
    }

    [Fact]
    public async Task Outage_ThatRestartedNodesEnd_HasTheLengthThatTheGatewayObserved()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);
        var nodes = cluster.Nodes.Select(node => node.Id.Value).ToList();
        await Eventually.HoldsAsync(async () => await client.GetClusterAsync() is { HealthyVoters: 3 } up
            && up.At - up.LeaderSince > TimeSpan.FromSeconds(2));

        await Task.WhenAll(nodes.Select(node => client.ActOnNodeAsync(node, FaultActions.Stop)));
        await Eventually.HoldsAsync(async () =>
            await client.GetClusterAsync() is var down && down.At - down.LeaderlessSince > TimeSpan.FromSeconds(3));
        var stoppedAt = (await client.GetClusterAsync()).LeaderlessSince!.Value;
        await Task.WhenAll(nodes.Select(node => client.ActOnNodeAsync(node, FaultActions.Start)));

        await Eventually.HoldsAsync(async () =>
            (await client.GetLeadersAsync()).Items.Any(term => term.From > stoppedAt && term.LeaderlessMs >= 3000));
    }

    [Fact]
    public async Task Election_ThatAnOperatorRequestsUnderWrites_ElectsAnotherLeaderAndSaysSo()
    {
        await using var cluster = await ClusterFixture.StartAsync();
        using var http = new HttpClient { BaseAddress = cluster.Address };
        var client = new QuorateClient(http);
        await Eventually.HoldsAsync(async () => (await client.GetClusterAsync()).FaultTolerance == 1);
        using var stop = new CancellationTokenSource();
        var writers = Enumerable.Range(0, 8).Select(WriteAsync).ToList();

        for (var i = 0; i < 5; i++)
        {
            var former = cluster.Leader.Id.Value;

            var elected = await client.HoldElectionAsync();

            Assert.NotEqual(former, elected.Leader);
            var term = (await client.GetLeadersAsync()).Items.Single(each => each.Term == elected.Term);
            Assert.Equal(ElectionCauses.Operator, term.Cause);
            await Eventually.HoldsAsync(() => cluster.Cluster.Leader?.Term.Value == elected.Term);
        }

        await stop.CancelAsync();
        await Task.WhenAll(writers);
        await Eventually.HoldsAsync(async () => (await client.GetTimelineAsync("leader")).Items[0].Message
            .Contains("(requested by an operator)", StringComparison.Ordinal));

        async Task WriteAsync(int writer)
        {
            while (!stop.IsCancellationRequested)
            {
                await client.PutKeyAsync($"writer/{writer}", System.Text.Json.JsonElement.Parse("1"));
            }
        }
    }
}
