using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Cluster;

/// <summary>Whole gateways without nodes.</summary>
[Trait("Category", "Slow")]
public sealed class EngineTests
{
    [EtcdFact]
    public async Task Gateways_OnEtcd_ServeEverything()
    {
        await using var etcd = await LocalEtcd.StartAsync();
        await ServeEverythingAsync($"etcd://{etcd.Hosts}", ["e1"], etcd.Members[0].Kill);
    }

    [Fact]
    public async Task Gateways_OnKafka_ServeEverything()
    {
        using var kafka = MockKafka.Stoppable();
        await ServeEverythingAsync(kafka.Log, ["broker-1", "broker-2", "broker-3"], () => kafka.SetUp(false));
    }

    [Fact]
    public async Task Start_OnATopicThatWouldLoseData_IsRefusedWithTheSetting()
    {
        using var kafka = new MockKafka("thin-snapshots");
        kafka.Create("thin", copies: 1);

        var refusal = await Assert.ThrowsAsync<StartupException>(() => ClusterFixture.StartAsync($"--Cluster:Log=kafka://{kafka.Hosts}/thin"));

        Assert.StartsWith("Cluster:Log: The topic 'thin' has replication.factor=1", refusal.Message);
        Assert.Contains("min.insync.replicas", refusal.Message);
    }

    [Fact]
    public async Task Regions_WithATopicAndNoLink_ExchangeDocumentsAndBlobs_OverAnOutage()
    {
        using var kafka = MockKafka.Stoppable("regions");
        string[] settings = ["--Cluster:Embedded:Nodes=1", "--Regions:Peers=eu,us", "--Regions:Coordinator=eu", "--Regions:Secret=a shared secret", $"--Regions:Topic=kafka://{kafka.Hosts}/regions"];
        await using var eu = await ClusterFixture.StartAsync([.. settings, "--Regions:Self=eu"]);
        await using var us = await ClusterFixture.StartAsync([.. settings, "--Regions:Self=us"]);
        using HttpClient there = new() { BaseAddress = eu.Address }, here = new() { BaseAddress = us.Address };
        var content = string.Concat(Enumerable.Range(0, 150_000));

        (await there.PutAsync(Routes.Blob("large"), new StringContent(content))).EnsureSuccessStatusCode();
        await Eventually.HoldsAsync(async () => await (await here.GetAsync(Routes.Blob("large"))).Content.ReadAsStringAsync() == content);
        kafka.SetUp(false);
        await new QuorateClient(here).CreateCollectionAsync("orders");
        await new QuorateClient(here).PutDocumentAsync("orders", "a", JsonElement.Parse("1"));
        kafka.SetUp(true);

        await Eventually.HoldsAsync(async () => (await eu.Api.GetAsync(Routes.Document("orders", "a"))).Status == HttpStatusCode.OK);
        Assert.Equal("us", (await new QuorateClient(there).In("all").ListKeysAsync()).Missing!.Single().Region);
    }

    [Fact]
    public async Task OwnLog_AsATopicOfASystem_IsForWhoMayDoEverything()
    {
        using var kafka = new MockKafka("other");
        await using var cluster = await ClusterFixture.StartAsync(
            $"--Cluster:Log={kafka.Log}",
            $"--Systems:k=kafka://{kafka.Hosts}?allow=replay,set-retention,add-partitions,delete-topic",
            "--Auth:Mode=Tokens");
        await cluster.Api.PutAsync(Routes.Account("olga"), """{"roles":["operator"]}""");
        using var olga = new ApiClient(cluster.Address, token: (await cluster.Api.PostAsync($"{Routes.Account("olga")}/tokens", "{}"))["token"].GetString());

        Assert.All(
            [
                await olga.GetAsync(Routes.OfSystem("k", "messages", "quorate")), await olga.GetAsync(Routes.OfSystem("k", "messages", "quorate-snapshots")),
                await olga.PostAsync(Routes.OfSystem("k", "previews", "replay", "other"), """{"to":"quorate"}"""),
            ],
            answer => answer.Problem(HttpStatusCode.Forbidden, ErrorCodes.Forbidden));
        (await olga.GetAsync(Routes.OfSystem("k", "messages", "other"))).Ok();
        (await cluster.Api.GetAsync(Routes.OfSystem("k", "messages", "quorate"))).Ok();
        Assert.All(
            [
                await cluster.Api.PostAsync(Routes.OfSystem("k", "previews", "set-retention", "quorate"), """{"retentionMs":1000}"""),
                await cluster.Api.PostAsync(Routes.OfSystem("k", "previews", "delete-topic", "quorate"), "{}"),
                await cluster.Api.PostAsync(Routes.OfSystem("k", "previews", "add-partitions", "quorate-snapshots"), """{"partitions":9}"""),
            ],
            answer => Assert.Contains("Quorate keeps its log", answer.Text));
    }

    private static async Task ServeEverythingAsync(string log, string[] copies, Action fail)
    {
        await using var first = await ClusterFixture.StartAsync($"--Cluster:Log={log}", "--Auth:Mode=Tokens");
        await using var second = await ClusterFixture.StartAsync($"--Cluster:Log={log}");
        using HttpClient near = new() { BaseAddress = first.Address }, far = new() { BaseAddress = second.Address };
        var (one, other, paid) = (new QuorateClient(near, first.Token), new QuorateClient(far), JsonElement.Parse("\"paid\""));
        using var watch = new StreamReader(await far.GetStreamAsync(Routes.WatchKeys));

        await one.PutQueueAsync("mail", new QueueConfiguration());
        var taken = other.DequeueAsync("mail", new DequeueRequest(WaitMs: 30_000));
        await one.RunTransactionAsync(new TransactionRequest([], [new Operation.Put("order", paid), new Operation.Enqueue("mail", [new NewQueueMessage(paid)])]));
        Assert.Single((await taken).Messages);
        await Eventually.HoldsAsync(async () => (await watch.ReadLineAsync())!.Contains("paid"));
        await one.AcquireLockAsync("door", new AcquireLockRequest("a", TtlMs: 60_000));
        await GuardedFixture.RefusedAsync(ErrorCodes.LockHeld, other.AcquireLockAsync("door", new AcquireLockRequest("b", WaitMs: 200)));
        await one.CampaignAsync("boss", new CampaignRequest("a"));
        Assert.NotNull((await other.GetElectionAsync("boss")).Leader);
        await one.PutLedgerAccountAsync("bank", issuer: true);
        await other.PutLedgerAccountAsync("team");
        await one.CreateTransferAsync(new("fund", "bank", "team", 10));
        Assert.True((await other.CreateTransferAsync(new("fund", "bank", "team", 10))).Replayed);
        await GuardedFixture.RefusedAsync(ErrorCodes.InsufficientFunds, other.CreateTransferAsync(new("spend", "team", "bank", 11)));
        await other.CreateTransferAsync(new("hold", "team", "bank", 4, Pending: true, TtlMs: 100));
        await Eventually.HoldsAsync(async () => await one.GetLedgerAccountAsync("team") is { Available: 10 });
        await Procedures.ProcedureApi.IncrementConcurrentlyAsync("calls", [first.Api, second.Api], clients: 4, calls: 3);
        Assert.NotEmpty(await far.GetByteArrayAsync(Routes.Backup));

        Assert.True((await second.Api.GetAsync(Routes.Consistency)).Ok()["consistent"].GetBoolean());
        await Eventually.HoldsAsync(async () => await other.GetClusterAsync() is { HasQuorum: true, Engine.Gateways.Count: 2 } cluster && cluster.Nodes.Select(node => node.Id).SequenceEqual(copies));
        Assert.All(
            [await second.Api.PutAsync(Routes.Blob("b"), "1"), await second.Api.PostAsync(Routes.Members, """{"id":"n4"}"""), await second.Api.PostAsync(Routes.Election)],
            answer => answer.Problem(HttpStatusCode.Conflict, ErrorCodes.NeedsNodes));

        second.UseProductionTimeout();
        fail();
        await Eventually.HoldsAsync(async () => (await second.Api.GetAsync(Routes.Ready)).Text.Contains("Writes are waiting for"));
    }
}
