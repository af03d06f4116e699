using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Peers.Keys;

namespace Quorate.Gateway.Tests.Consortium;

/// <summary>Four members in one process.</summary>
[Trait("Category", "Slow")]
public sealed class AllInOneTests(AllInOneTests.Cluster cluster) : IClassFixture<AllInOneTests.Cluster>
{
    private const string Key = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";

    private static readonly JsonElement One = JsonElement.Parse("1");

    private ApiClient Api => cluster.Gateway.Api;

    private QuorateClient Client => cluster.Client;

    [LinuxFact(Needs.Tls13)]
    public async Task Cluster_ListsTheMembers_AndHasNoRaftOperations()
    {
        await HealthyAsync();
        var topology = (await Api.GetAsync(Routes.Cluster)).Ok().Json.Deserialize<Topology>(ContractJson.Options)!;

        Assert.Equal(["m1 org1 1", "m2 org2 1", "m3 org3 1", "m4 org4 1"], topology.Nodes.Select(node => $"{node.Id} {node.Organization} {node.Weight}"));
        Assert.Equal(["m1", "m2", "m3", "m4"], (await Client.ListMembersAsync()).Items.Select(member => member.Id));
        Assert.Equal(3, (await Api.GetAsync(Routes.Consortium)).Ok()["quorumWeight"].GetInt64());
        Assert.All(
            [
                await Api.PutAsync(Routes.Blob("b"), "1"), await Api.PostAsync(Routes.Members, """{"id":"n4"}"""), await Api.DeleteAsync(Routes.Member("m2")),
                await Api.PostAsync(Routes.Election), await Api.PostAsync($"{Routes.Restores}/a", """{"to":"b"}"""),
            ],
            answer => Assert.Contains("Byzantine mode", answer.Problem(HttpStatusCode.Conflict, ErrorCodes.NeedsNodes).Text));
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Stake_WithFixedWeights_IsRejectedAndNotShown()
    {
        await HealthyAsync();

        Assert.All(
            [await Api.GetAsync(Routes.Stake), await Api.PostAsync(Routes.StakeUnbond, """{"amount":1}""")],
            answer => answer.Problem(HttpStatusCode.Conflict, ErrorCodes.NeedsStake));
        Assert.DoesNotContain("\"stake\"", (await Api.GetAsync(Routes.Cluster)).Ok().Text);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Writes_SurviveOneStoppedMember_AndWaitForTheSecond()
    {
        await HealthyAsync();
        Assert.Equal("stopped", (await Client.ActOnNodeAsync("m1", FaultActions.Stop)).State);
        await Client.PutKeyAsync("without-m1", One);
        await Eventually.HoldsAsync(async () => await Client.GetClusterAsync() is { FaultTolerance: 0, Leader: not "m1", Nodes: [{ IsStopped: true }, ..] });

        cluster.Gateway.UseProductionTimeout();
        await Client.ActOnNodeAsync("m3", FaultActions.Stop);
        await Eventually.HoldsAsync(async () => await Client.GetClusterAsync() is { HasQuorum: false, Leader: null });
        await Eventually.HoldsAsync(async () => await Api.GetAsync(Routes.Ready) is { Status: HttpStatusCode.ServiceUnavailable } probe
            && probe.Text.Contains("two thirds"));

        cluster.Gateway.UseLongTimeout();
        await Client.ActOnNodeAsync("m1", FaultActions.Start);
        await Client.ActOnNodeAsync("m3", FaultActions.Start);
        await HealthyAsync();
        await Client.PutKeyAsync("with-all", One);
        await Eventually.HoldsAsync(async () => (await Api.GetAsync(Routes.Ready)).Status == HttpStatusCode.OK);
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Member_ThatSignsTwice_IsShownUntilItIsHealed()
    {
        await HealthyAsync();
        (await Api.PostAsync(Routes.NodeFault("m4", FaultActions.Misbehave))).Ok();
        await Eventually.HoldsAsync(async () => await Client.PutKeyAsync("despite-m4", One) is not null
            && await Client.GetConsortiumAsync() is { Evidence: [{ Member: "m4" }, ..], Members: [.., { InjectedFault: Misbehaviors.Equivocate }] });
        (await Api.GetAsync(Routes.Consortium)).Ok();

        await Client.ActOnNodeAsync("m4", FaultActions.Heal);
        await HealthyAsync();
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Motions_AdmitRekeyAndRemoveAMember_WithOverTwoThirds()
    {
        using var replacement = PeerKey.Generate();
        await using var gateway = await ClusterFixture.StartAsync("--Consensus:Algorithm=Byzantine");
        using var http = new HttpClient { BaseAddress = gateway.Address };
        var client = new QuorateClient(http);

        var opened = await client.ProposeMotionAsync(new(Admit: new("m5", "org5", Key)), "a new partner");
        var shown = Assert.Single((await gateway.Api.GetAsync(Routes.Motions)).Ok().Json.Deserialize<Page<MotionView>>(ContractJson.Options)!.Items);
        Assert.Equal((MotionKinds.Admit, 2, "a new partner", Key), (shown.Kind, shown.Missing, shown.Reason, shown.Change.GetProperty("key").GetString()));
        Assert.Equal(new MotionResponse(opened.Id, MotionStatuses.Pending, 1), await client.VoteOnMotionAsync(opened.Id, new(Member: "m2")));
        Assert.Equal(MotionStatuses.Passed, (await client.VoteOnMotionAsync(opened.Id, new(Member: "m3"))).Status);
        await Eventually.HoldsAsync(async () => (await client.GetClusterAsync()).Nodes is [_, _, _, _, { Id: "m5", IsSilent: true }]);

        await PassAsync(client, new(Update: new("m5", Key: $"{replacement.Id}")), "m1", "m2", "m3", "m4");
        await Eventually.HoldsAsync(async () => (await client.GetConsortiumAsync()).Members[^1].Key == $"{replacement.Id}");
        await PassAsync(client, new(Remove: "m5"), "m1", "m2", "m3", "m4");
        await gateway.RestartAsync();

        await Eventually.HoldsAsync(async () => (await gateway.Api.GetAsync(Routes.Cluster)).Ok().Json.Deserialize<Topology>(ContractJson.Options)
            is { HasQuorum: true, Voters: 4 });
    }

    [LinuxFact(Needs.Tls13)]
    public async Task Motions_SetTheQuotaAndPolicies_UnlessOverAThirdRefuses()
    {
        await PassAsync(Client, new(QuotaBytes: 100 << 20), "m1", "m2", "m3");
        await Eventually.HoldsAsync(async () => (await Client.GetClusterAsync()).State.QuotaBytes == 100 << 20);
        await PassAsync(Client, new(SetPolicy: new(AccessAreas.Locks, ["m3", "m2"], "ops/")), "m2", "m3", "m4");
        Assert.Equal("m2 m3", string.Join(' ', Assert.Single((await Client.ListPoliciesAsync()).Items).Members));

        var id = (await Client.ProposeMotionAsync(new(DeletePolicy: new(AccessAreas.Locks, "ops/")))).Id;
        await Client.VoteOnMotionAsync(id, new(Agrees: false, "m2"));
        Assert.Equal(MotionStatuses.Rejected, (await Client.VoteOnMotionAsync(id, new(Agrees: false, "m3"))).Status);
        await PassAsync(Client, new(DeletePolicy: new(AccessAreas.Locks, "ops/")), "m1", "m2", "m3");

        Assert.Empty((await Client.ListPoliciesAsync()).Items);
    }

    [LinuxTheory(Needs.Tls13)]
    [InlineData("{}", 400, "body")]
    [InlineData("""{"remove":"m2","format":7}""", 400, "body")]
    [InlineData("""{"remove":"m9"}""", 409, "remove")]
    [InlineData("""{"remove":"m2","ttlMs":1}""", 400, "ttlMs")]
    [InlineData("""{"remove":"m2","member":"m9"}""", 400, "member")]
    [InlineData("""{"admit":{"name":"m5","organization":"o","key":"abc"}}""", 400, "admit.key")]
    [InlineData("""{"admit":{"name":"a b"}}""", 400, "admit.name")]
    [InlineData("""{"admit":{"name":"m2"}}""", 409, "admit.name")]
    [InlineData("""{"update":{"name":"m2"}}""", 400, "update")]
    [InlineData("""{"update":{"name":"m2","weight":0}}""", 400, "update.weight")]
    [InlineData("""{"setPolicy":{"area":"blobs","members":[]}}""", 400, "setPolicy.area")]
    [InlineData("""{"setPolicy":{"area":"keys"}}""", 400, "setPolicy.members")]
    [InlineData("""{"setPolicy":{"area":"keys","members":["m1"],"required":2}}""", 400, "setPolicy.required")]
    [InlineData("""{"deletePolicy":{"area":"keys"}}""", 409, "deletePolicy")]
    [InlineData("""{"quotaBytes":1}""", 400, "quotaBytes")]
    [InlineData("""{"format":1}""", 409, "format")]
    public async Task Motion_ThatIsNotValid_NamesTheField(string body, int status, string field) => (await Api.PostAsync(Routes.Motions, body))
        .Problem((HttpStatusCode)status, status == 400 ? ErrorCodes.InvalidArgument : ErrorCodes.MotionConflict, field);

    [LinuxTheory(Needs.Tls13)]
    [InlineData("m2", "dance", 400, ErrorCodes.InvalidArgument, "behavior")]
    [InlineData("m1", Misbehaviors.Diverge, 400, ErrorCodes.InvalidArgument, "id")]
    [InlineData("m9", Misbehaviors.Silent, 404, ErrorCodes.NodeNotFound, "id")]
    public async Task Fault_ThatIsNotPossible_NamesTheField(string member, string behavior, int status, string code, string field) =>
        (await Api.PostAsync(Routes.NodeFault(member, FaultActions.Misbehave), $$"""{"behavior":"{{behavior}}"}"""))
            .Problem((HttpStatusCode)status, code, field);

    private static async Task PassAsync(QuorateClient client, MotionRequest motion, params string[] voters)
    {
        foreach (var voter in voters)
        {
            var response = await client.ProposeMotionAsync(motion with { Member = voter });
            Assert.Equal(voter == voters[^1] ? MotionStatuses.Passed : MotionStatuses.Pending, response.Status);
        }
    }

    private Task HealthyAsync() => Eventually.HoldsAsync(async () => await Client.GetClusterAsync() is { HealthyVoters: 4, FaultTolerance: 1, Leader: "m1" });

    public sealed class Cluster : LinuxFixture
    {
        private readonly HttpClient _http = new();

        internal ClusterFixture Gateway { get; private set; } = null!;

        internal QuorateClient Client => new(_http);

        public override async Task InitializeAsync()
        {
            Gateway = await ClusterFixture.StartAsync("--Deployment:Mode=P2P", "--Consensus:Algorithm=Byzantine");
            _http.BaseAddress = Gateway.Address;
        }

        public override async Task DisposeAsync()
        {
            _http.Dispose();
            await Gateway.DisposeAsync();
        }
    }
}
