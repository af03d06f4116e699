using System.Text.Json;
using System.Text.RegularExpressions;
using Confluent.Kafka;

namespace Quorate.EndToEnd;

/// <summary>Three regions of three nodes, with a Redis, an etcd and a Kafka attached: the pages report every outage, and name what is unknown.</summary>
[Collection(OwnGatewayCollection.Name)]
[Trait("Category", "Extended")]
public sealed class ScopeHealthTests(Chromium browser)
{
    private static readonly string[] Concepts = ["/topology", "/leaders", "/locks", "/queues", "/replication", "/conflicts"];

    [BrowserFact("etcd", "etcdctl", "redis-server")]
    public async Task Pages_duringOutagesOfARegionAndARedis_neverClaimHealth()
    {
        using var kafka = new MockKafka("orders");
        await using var etcd = await LocalEtcd.StartAsync();
        await using var redis = await RedisServer.StartAsync();
        await kafka.Producer.ProduceAsync("orders", new Message<string, byte[]> { Value = [1] });
        await etcd.LockAsync("/locks/deploy", "pipeline-18");
        await redis.SayAsync(
            "SET lock:invoice worker-3 EX 900", "-r 5 XADD mails * to you", "XGROUP CREATE mails senders 0",
            "XREADGROUP GROUP senders mailer-1 COUNT 2 STREAMS mails >");
        await using var gateway = await Gateway.StartAsync(
        [
            "--regions", "eu,us,ap", "--Regions:NodesPerRegion", "3",
            "--Systems:shop-redis", $"redis://{redis.Address}",
            "--Systems:infra-etcd", $"etcd://{etcd.Hosts}", "--Systems:bus-kafka", $"kafka://{kafka.Hosts}?groups=billing",
        ]);
        var (eu, us) = (gateway.Client, gateway.Client.In("us"));
        await Deadlines.EventuallyAsync(
            async () => (await eu.GetRegionsAsync()).Regions.All(each => each.Quorum?.Leader is not null), "all regions have leaders");
        await us.AcquireLockAsync("held-in-us", new AcquireLockRequest("bob", TtlMs: 900_000));
        await us.PutQueueAsync("jobs", new QueueConfiguration());
        await eu.PutQueueAsync("poison", new QueueConfiguration(MaxDeliveries: 1));
        await eu.EnqueueAsync("poison", [new NewQueueMessage(JsonElement.Parse("1"))]);
        await eu.NackAsync("poison", new NackRequest([(await eu.DequeueAsync("poison", new DequeueRequest())).Messages[0].Receipt]));

        await using var tab = await browser.OpenAsync(gateway, "/queues");
        await Expect(StateOf(tab, "queue-row", "poison")).ToContainTextAsync("dead letter");
        await Expect(tab.TestId("headline")).ToContainTextAsync("poison has dead letters");
        await Expect(tab.Row("queue-row", "poison").GetByTestId("sparkline")).ToBeVisibleAsync();
        await Expect(tab.Row("system-queues-row", "shop-redis/mails")).ToHaveCountAsync(1);
        await Expect(tab.Row("system-queues-row", "bus-kafka/orders")).ToHaveCountAsync(1);
        await tab.GoAsync("/");
        await Expect(tab.Row("overview-source", "bus-kafka").GetByTestId("overview-node")).ToHaveCountAsync(3);
        await CheckGroupAsync(tab);

        await Task.WhenAll((await us.GetClusterAsync()).Nodes.Take(2).Select(node => us.ActOnNodeAsync(node.Id, FaultActions.Stop)));
        await CheckLostQuorumAsync(tab);

        redis.Kill();
        await tab.GoAsync("/locks?system=shop-redis");
        await Expect(tab.TestId("headline")).ToHaveTextAsync("No current data from shop-redis (unreachable)");
        await Expect(StateOf(tab, "system-locks-row", "shop-redis/lock:invoice")).ToHaveAttributeAsync("data-state", SystemStates.Unknown);
        await CheckScopesAsync(tab);
    }

    private static ILocator StateOf(Tab tab, string row, string key) => tab.Row(row, key).GetByTestId("row-state");

    /// <summary>The time of the last read stays fixed while the gateway keeps polling.</summary>
    private static async Task CheckGroupAsync(Tab tab)
    {
        await tab.GoAsync("/replication?open=shop-redis/senders/mails");
        await Expect(tab.Row("group-consumer", "mailer-1")).ToBeVisibleAsync();
        await Expect(tab.TestId("group-pending-entry")).ToHaveCountAsync(2);
        var times = tab.TestId("system-row-panel").Locator("dl time");
        await Deadlines.EventuallyAsync(
            async () => await TimeAsync(times.Last) - await TimeAsync(tab.TestId("group-last-read").Locator("time")) > TimeSpan.FromSeconds(3),
            "the last poll is later than the last read");
        Assert.Empty(await Axe.ViolationsAsync(tab));

        static async Task<DateTimeOffset> TimeAsync(ILocator time) =>
            JsonSerializer.Deserialize<DateTimeOffset>($"\"{await time.GetAttributeAsync("datetime")}\"");
    }

    private static async Task CheckLostQuorumAsync(Tab tab)
    {
        await tab.GoAsync("/topology");
        await Expect(tab.TestId("headline")).ToContainTextAsync("No quorum in us · n1 and n2 in us are down");
        await Expect(tab.TestId("nav-topology-badge")).ToHaveTextAsync("2");
        await tab.GoAsync("/leaders");
        await Expect(tab.TestId("headline")).ToContainTextAsync("No quorum in us");
        await tab.GoAsync("/queues");
        await Expect(StateOf(tab, "queue-row", "jobs")).ToHaveAttributeAsync("data-state", SystemStates.Unknown);
        await tab.GoAsync("/locks");
        await Expect(StateOf(tab, "lock-row", "held-in-us")).ToHaveAttributeAsync("data-state", SystemStates.Unknown);
        await tab.Row("lock-row", "held-in-us").GetByRole(AriaRole.Link).ClickAsync();
        await Expect(tab.TestId("lock-holder")).ToContainTextAsync("bob");
        await Expect(tab.TestId("lock-panel").GetByTestId("unknown-scope")).ToBeVisibleAsync();
    }

    /// <summary>Each page is opened for everything, and with a seeded filter that includes a fault.</summary>
    private static async Task CheckScopesAsync(Tab tab)
    {
        (string Query, string Named)[] filters =
            [("?region=us", "us"), ("?system=quorate", "us"), ("?region=eu", "shop-redis"), ("?region=ap&system=shop-redis", "shop-redis")];
        var random = new Random(1);
        foreach (var path in Concepts)
        {
            await ExpectTroubleAsync(path, "us", "shop-redis");
            Assert.Empty((await Axe.ViolationsAsync(tab)).Select(found => $"{path}: {found}"));
            var (query, named) = filters[random.Next(filters.Length)];
            await ExpectTroubleAsync(path + query, named);
        }

        foreach (var path in (string[])["/elections", "/sessions", "/cache"])
        {
            await ExpectTroubleAsync(path, "us");
        }

        await tab.GoAsync("/topology?region=ap");
        await Expect(tab.TestId("headline")).ToHaveAttributeAsync("data-severity", RowSeverities.Healthy);

        async Task ExpectTroubleAsync(string address, params string[] names)
        {
            await tab.GoAsync(address);
            foreach (var name in names)
            {
                await Expect(tab.TestId("headline")).ToContainTextAsync(new Regex($@"\b{name}\b"));
            }

            await Expect(tab.TestId("headline")).Not.ToHaveAttributeAsync("data-severity", RowSeverities.Healthy);
        }
    }
}
