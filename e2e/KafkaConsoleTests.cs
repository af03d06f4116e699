using System.Text.Json;
using Confluent.Kafka;

namespace Quorate.EndToEnd;

/// <summary>The topic and group pages, and the record browser.</summary>
[Collection(OwnGatewayCollection.Name)]
public sealed class KafkaConsoleTests(Chromium browser)
{
    private const string TopicAddress = "/queues/topic?system=events&topic=orders";
    private const string GroupAddress = "/replication/group?system=events&group=billing";
    private const string Allow = "allow=reset-offsets,produce,tail,create-topic,add-partitions,set-retention,delete-group";

    /// <summary>Uses the 0.9 broker, because librdkafka's mock cannot list groups.</summary>
    [BrowserFact("java", "npm")]
    [Trait("Category", "Extended")]
    public async Task Operator_findsTheRecordThatBlocksAGroup_andSkipsIt()
    {
        await using var kafka = await OldKafka.StartAsync();
        await kafka.FillAsync("orders", 40);
        using var member = kafka.Join("billing", "orders", offset: 20);
        member.Commit([new TopicPartitionOffset("orders", 1, 7)]);
        await using var gateway = await Gateway.StartAsDeliveredAsync("--Systems:events", $"{kafka.ConnectionString}&{Allow}");
        await Deadlines.EventuallyAsync(async () => (await gateway.Client.ListSystemRowsAsync<SystemLag>("events")).Total == 1, "the group is seen");
        member.Close();
        await gateway.Client.UpdateAlertRuleAsync(ProblemKinds.ReaderStuck, new(ForMs: 0));

        await using var tab = await browser.OpenAsync(gateway, "/replication");
        var group = tab.Row("system-lag-row", "events/billing/orders");
        await Expect(group).ToContainTextAsync("stopped");
        await group.GetByRole(AriaRole.Link).ClickAsync();
        await tab.TestId("group-open").ClickAsync();
        await Expect(tab.TestId("group-blocked")).ToContainTextAsync("partition 1 of orders, at offset 7");
        await InspectAsync(
            gateway, ("next", $"{GroupAddress}&next=orders:1", "record-skip", null), ("groups", $"{TopicAddress}&view=groups", "topic-group", null));

        await tab.TestId("group-next-record").ClickAsync();
        await Expect(tab.TestId("record-panel-key")).ToHaveTextAsync("k15");
        await Expect(tab.TestId("record-panel-value")).ToContainTextAsync("\"order\": 15");
        await tab.TestId("record-skip").ClickAsync();
        await Expect(tab.TestId("act-preview").Locator("td")).ToHaveTextAsync(["orders:1", "7", "8"]);
        await tab.KeepAsync("kafka-skip");
        await tab.ConfirmAsync("billing", reason: "order 15 crashes the consumer");

        await Expect(tab.TestId("group-lag")).ToHaveTextAsync("12");
        var parts = Assert.Single((await gateway.Client.GetSystemGroupAsync("events", "billing")).Topics).Parts;
        Assert.Equal([20L, 8L], parts.OrderBy(part => part.Partition).Select(part => part.Position));
    }

    [BrowserFact]
    [Trait("Category", "Slow")]
    public async Task Operator_tailsSearchesResendsAndExportsRecords()
    {
        using var kafka = new MockKafka();
        await using var gateway = await StartWithOrdersAsync(kafka);

        await using var tab = await browser.OpenAsync(gateway, "/queues?system=events");
        await tab.Row("system-queues-row", "events/orders").GetByRole(AriaRole.Link).ClickAsync();
        await Expect(tab.TestId("record-tombstone")).ToBeVisibleAsync();
        await tab.TestId("records-pause").ClickAsync();
        await Expect(tab.TestId("records-state")).ToHaveAttributeAsync("data-state", "paused");
        await ProduceAsync(gateway, Record("late", "while paused"));
        await Expect(tab.TestId("records-new")).Not.ToHaveTextAsync("0 new");
        await Expect(tab.TestId("records")).Not.ToContainTextAsync("while paused");
        await tab.TestId("records-pause").ClickAsync();
        await Expect(tab.TestId("records")).ToContainTextAsync("while paused");

        await tab.TestId("records-field").FillAsync("id=7");
        await tab.TestId("records-search").ClickAsync();
        await Expect(tab.TestId("records-progress")).ToHaveTextAsync("1 found, 243 scanned.");
        await tab.TestId("record").ClickAsync();
        await tab.TestId("record-resend").ClickAsync();
        await tab.TestId("produce-value").FillAsync("""{"id": 7, "fixed": true}""");
        await Expect(tab.TestId("command")).ToContainTextAsync("fixed");
        await tab.ConfirmAsync();
        await Expect(tab.TestId("produce-result")).ToBeVisibleAsync();

        var download = await tab.Page.RunAndWaitForDownloadAsync(() => tab.TestId("records-export").ClickAsync());
        var exported = (await File.ReadAllLinesAsync((await download.PathAsync())!))
            .Select(line => JsonSerializer.Deserialize<SystemRecord>(line, ContractJson.Options)!).ToList();
        Assert.Equal(["""{"id":7,"customer":{"name":"c7"}}""", """{"id": 7, "fixed": true}"""], exported.Select(record => record.Value?.GetString()));
        Assert.Single(exported.DistinctBy(record => (record.Partition, record.Key?.GetString())));
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task TopicPages_fitEveryLook()
    {
        using var kafka = new MockKafka();
        await using var gateway = await StartWithOrdersAsync(kafka);

        await InspectAsync(
            gateway,
            ("records", TopicAddress, "record-tombstone", null),
            ("resend", $"{TopicAddress}&record=0:3", "record-resend", "record-resend"),
            ("partitions", $"{TopicAddress}&view=partitions", "topic-partition", null),
            ("create", "/queues?system=events", "act-create-topic", "act-create-topic"));
    }

    [BrowserFact("redis-server")]
    [Trait("Category", "Extended")]
    public async Task Operator_tailsAndSearchesARedisStream_withTheSameControls()
    {
        await using var redis = await RedisServer.StartAsync();
        await redis.SayAsync("XADD mails 1-0 to ann", "XADD mails 2-0 to bob");
        await using var gateway = await Gateway.StartAsync("--Systems:cache", $"redis://{redis.Address}?allow=produce,tail");
        await using var tab = await browser.OpenAsync(gateway, "/systems/stream?system=cache&stream=mails&view=entries");
        await Expect(tab.TestId("record")).ToHaveTextAsync(["2-0", "1-0"]);

        await tab.TestId("records-produce").ClickAsync();
        await tab.TestId("produce-value").FillAsync("hello");
        await Expect(tab.Dialog).ToContainTextAsync("hello");
        await tab.ConfirmAsync();
        await Expect(tab.TestId("record-value").First).ToHaveTextAsync("hello");

        await tab.TestId("records-field").FillAsync("to=ann");
        await tab.TestId("records-search").ClickAsync();
        await Expect(tab.TestId("records-progress")).ToHaveTextAsync("1 found, 3 scanned.");
        await Expect(tab.TestId("record")).ToHaveTextAsync(["1-0"]);
    }

    private static async Task<Gateway> StartWithOrdersAsync(MockKafka kafka)
    {
        kafka.Create("orders", partitions: 3);
        var gateway = await Gateway.StartAsDeliveredAsync("--Systems:events", $"kafka://{kafka.Hosts}?{Allow}");
        await ProduceAsync(gateway, [.. Enumerable.Range(0, 240).Select(id => Record($"order-{id}", new { id, customer = new { name = $"c{id % 40}" } }))]);
        await ProduceAsync(gateway, Record("order-1", null), Record("/wA=", "{broken") with { KeyEncoding = RecordEncodings.Base64, Partition = 0 });
        return gateway;
    }

    private static NewRecord Record(string key, object? value) => new(JsonSerializer.SerializeToElement(value), JsonSerializer.SerializeToElement(key))
    {
        Headers = new Dictionary<string, string> { ["source"] = "shop" },
    };

    private static async Task ProduceAsync(Gateway gateway, params NewRecord[] records) =>
        Assert.Equal(0, (await gateway.Client.ProduceRecordsAsync("events", "orders", records)).Failed);

    /// <summary>Checks that each view fits a phone, and that axe finds nothing in it.</summary>
    private async Task InspectAsync(Gateway gateway, params (string Name, string Path, string Ready, string? Dialog)[] views)
    {
        foreach (var look in Look.All)
        {
            await using var tab = await browser.OpenAsync(gateway, "/systems", look);
            foreach (var (name, path, ready, dialog) in views)
            {
                await tab.GoAsync(path);
                await Expect(tab.TestId(ready).First).ToBeVisibleAsync();
                if (dialog is not null)
                {
                    await tab.TestId(dialog).ClickAsync();
                    await Expect(tab.Dialog).ToBeVisibleAsync();
                }

                await tab.ShootAsync($"kafka-{name}-{look.Name}", fullPage: look == Look.Phone && dialog is null);
                await tab.ExpectFitsAsync(name);
                if (look == Look.Chinese)
                {
                    Assert.Empty((await Axe.ViolationsAsync(tab, impacts: ["serious", "critical"])).Select(found => $"{name}: {found}"));
                }
            }
        }
    }
}
