using Quorate.Server.Cluster.Gateways;

namespace Quorate.ConsoleActions.Tests;

[Trait("Category", "Slow")]
public sealed class ClusterTests(ThreeNodes gateway) : SystemTest(gateway), IClassFixture<ThreeNodes>
{
    [Theory]
    [InlineData("transfer-leadership")]
    [InlineData("hold-election")]
    public async Task Leadership_Moves(string button)
    {
        var before = await Api.GetClusterAsync();
        await OpenAsync("/leaders");

        Act(button);

        See("leadership-done");
        await Eventually.HoldsAsync(async () => (await Api.GetClusterAsync()).Term > before.Term);
    }

    [Fact]
    public async Task Gateway_ThatIsMissing_IsRemoved()
    {
        var cluster = Gateway.Server.Cluster;
        var now = DateTimeOffset.UtcNow;
        var missing = new GatewayRegistration("0.7.0", now, Name, cluster.Peek(state => state.Nodes.Cluster.Value), now);
        await GatewayRegistry.Records.TryPutAsync(cluster, Name, missing, expected: 0, default);
        await OpenAsync("/topology");
        See("gateway-member-row", "Missing", Name);

        ActOn(Name, "gateway-remove");

        SeeNo("gateway-member-row", Name);
        Assert.Equal(GatewayStates.Up, Assert.Single((await Api.ListGatewaysAsync()).Items).State);
    }

    [Theory]
    [InlineData(FaultActions.Stop, FaultActions.Start)]
    [InlineData(FaultActions.Isolate, FaultActions.Heal)]
    public async Task Node_Fails_AndRecovers(string fault, string repair)
    {
        var node = Gateway.Server.Followers.First().Id.Value;
        await OpenAsync("/faults");

        Act($"node-{fault}-{node}");
        SeeResult(node);
        await Eventually.HoldsAsync(async () => (await Api.GetClusterAsync()).HealthyVoters == 2);

        Act($"node-{repair}-{node}");
        SeeEnabled($"node-{fault}-{node}");
        await Eventually.HoldsAsync(async () => (await Api.GetClusterAsync()).HealthyVoters == 3);
    }

    [Theory]
    [InlineData("/faults", "node-stop")]
    [InlineData("/topology?view=members", "member-remove")]
    public async Task Prediction_ThatAnotherFailureOutdates_BlocksItsDialog(string address, string button)
    {
        await Eventually.HoldsAsync(async () => (await Api.GetClusterAsync()).HealthyVoters == 3);
        var nodes = Gateway.Server.Followers.Select(node => node.Id.Value).ToList();
        await OpenAsync(address);
        Click($"{button}-{nodes[0]}");
        SeeReady();

        await Api.ActOnNodeAsync(nodes[1], FaultActions.Stop);

        See("confirm-changed", nodes[0]);
        SeeDisabled("confirm-submit");
        await Api.ActOnNodeAsync(nodes[1], FaultActions.Start);
        await Eventually.HoldsAsync(async () => (await Api.GetClusterAsync()).HealthyVoters == 3);
    }

    [Fact]
    public async Task Member_IsAdded_AndRemoved()
    {
        await OpenAsync("/topology?view=members");

        Act("member-add", ("member-id", Name));
        SeeRow("member-row", Name);
        await Eventually.HoldsAsync(async () => (await Api.GetClusterAsync()).HealthyVoters == 4);

        Act($"member-remove-{Name}");
        SeeNo("member-row", Name);
        await Eventually.HoldsAsync(async () => await Api.GetClusterAsync() is { Voters: 3, Nodes.Count: 3 });
    }

    [Fact]
    public async Task ReadReplica_IsSynchronized_AndRemoved()
    {
        (await Gateway.Server.Api.PutAsync(Routes.Follower(Name), """{"sequence":0}""")).Ok();
        await OpenAsync("/replication");

        Click("sync-trigger");
        See("sync-answer", "1 of 1");

        ActOn(Name, "follower-remove");
        SeeNo("follower-remove", Name);
        Assert.Empty((await Api.GetSyncStatusAsync()).Followers);
    }

    [RedisFact]
    public async Task Record_IsProduced_WithoutAQuorum()
    {
        var redis = await StartRedisAsync();
        await redis.SayAsync("XADD orders 1-1 n 1");
        await AttachAsync($"redis://{redis.Address}", SystemCapabilities.Produce);
        await OpenAsync($"/systems/stream?system={Name}&stream=orders&view=entries");
        SeeEnabled("records-produce");
        var nodes = Gateway.Server.Followers.Select(node => node.Id.Value).ToList();
        await Task.WhenAll(nodes.Select(node => Api.ActOnNodeAsync(node, FaultActions.Stop)));
        try
        {
            Gateway.Server.UseProductionTimeout();
            await Eventually.HoldsAsync(() => Gateway.Server.Cluster.Leader is null);

            Act("records-produce", ("produce-value", "2"));

            See("produce-result");
            Assert.Equal("2", (await redis.SayAsync("XLEN orders")).Trim());
        }
        finally
        {
            Gateway.Server.UseLongTimeout();
            await Task.WhenAll(nodes.Select(node => Api.ActOnNodeAsync(node, FaultActions.Start)));
            await Eventually.HoldsAsync(
                async () => await Api.GetClusterAsync() is { HasQuorum: true, HealthyVoters: 3 });
        }
    }
}
