using System.Text;
using Confluent.Kafka;
using static Quorate.Gateway.Tests.Hosting.GuardedFixture;

namespace Quorate.Gateway.Tests.Systems;

[Collection(GuardedFixture.Servers)]
public sealed class KafkaSystemTests(GuardedFixture gateways)
{
    [ServerFact("java", "npm")]
    [Trait("Category", "Slow")]
    public async Task Group_OnARealBroker_ShowsItsLag_AndIsResetOnlyWhileEmpty()
    {
        await using var kafka = await OldKafka.StartAsync();
        await Task.WhenAll(kafka.FillAsync("orders", 100), kafka.FillAsync("orders.dead", 6));
        using var member = kafka.Join("billing", "orders", offset: 10);
        await using var system = await Fronted.AddAsync(gateways, $"{kafka.ConnectionString}&allow=reset-offsets,replay,publish");

        await system.RowsAsync<SystemLag>(rows => rows is [{ Name: "billing", Reads: "orders", Behind: 80, Members: 1 }]);
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(SystemActions.ResetOffsets, "billing", new("orders", "latest")));
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(SystemActions.ResetOffsets, "biling", new("orders", "latest")));
        await RefusedAsync(ErrorCodes.NotFound, system.LookAsync("messages", "mistyped"));
        member.Close();
        Assert.Equal(21, (await system.LookAsync("messages", "orders", position: "1:10", limit: 1)).Items.Single().Value.GetProperty("order").GetInt32());
        await system.RowsAsync<SystemLag>(rows => rows is [{ Members: 0, Behind: 80 }]);

        Assert.Equal([new("orders:0", "10", "50"), new("orders:1", "10", "50")], await system.ActAsync(SystemActions.ResetOffsets, "billing", new("orders", "9999")));
        await system.RowsAsync<SystemLag>(rows => rows is [{ State: SystemStates.Ok, Behind: 0 }]);
        await system.ActAsync(SystemActions.Replay, "orders.dead", new(To: "orders", Count: 4));
        await system.ActAsync(SystemActions.Replay, "orders.dead", new(To: "orders"));
        await RefusedAsync(ErrorCodes.ActionRefused, system.ActAsync(SystemActions.Replay, "orders.dead", new(To: "orders")));
        await system.ActAsync(SystemActions.Publish, "orders", new(Value: "test"));
        await system.RowsAsync<SystemQueue>(rows => rows is [{ Depth: 107 }, { Depth: 6 }]);

        using var timeouts = gateways.UseProductionTimeouts();
        kafka.Kill();
        await system.UntilAsync(view => view.Freshness == SystemFreshness.Down);
    }

    [ServerFact("java", "npm")]
    [Trait("Category", "Slow")]
    public async Task MistypedTopic_OnAnOldBroker_IsNotCreated()
    {
        await using var kafka = await OldKafka.StartAsync();
        await kafka.FillAsync("orders", 2);
        await using var system = await Fronted.AddAsync(gateways, $"{kafka.ConnectionString}&allow=consume");

        await RefusedAsync(ErrorCodes.NotFound, gateways.Admin.ConsumeRecordsAsync(system.Name, "mistyped", new("billing")));
        await kafka.FillAsync("refunds", 2);
        var topics = await system.RowsAsync<SystemQueue>(rows => rows.Any(row => row.Name == "refunds"));
        Assert.Equal(["orders", "refunds"], topics.Select(row => row.Name));
    }

    [Fact]
    public async Task Topic_ShowsAgesOfRecords_IsSearchedWithinABound_AndOnePartitionWithoutALeaderHidesNothing()
    {
        using var kafka = new MockKafka("broken");
        kafka.Create("orders", partitions: 2);
        var hourAgo = new Timestamp(DateTime.UtcNow.AddHours(-1));
        await Task.WhenAll(Enumerable.Range(0, 6000).Select(i =>
            kafka.Producer.ProduceAsync(new TopicPartition("orders", 0), new() { Value = Encoding.UTF8.GetBytes($"[{i}]"), Timestamp = hourAgo, Headers = [new Header("by", "me"u8.ToArray())] })));
        using var reader = new ConsumerBuilder<string, string>(new ConsumerConfig { BootstrapServers = kafka.Hosts, GroupId = "billing" }).Build();
        reader.Commit([new("orders", 0, 1000)]);
        kafka.Elect("broken", 0, -1);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Hosts}?groups=billing");

        await system.RowsAsync<SystemLag>(rows => rows is [{ Behind: 5000, BehindSeconds: >= 3600 and < 3700 }]);
        await system.RowsAsync<SystemQueue>(rows => rows is [{ State: SystemStates.Leaderless }, { Depth: 6000, OldestAt: not null }, ..]);
        Assert.Equal(["0:5998", "0:5999"], (await system.LookAsync("messages", "orders", limit: 2)).Items.Select(entry => entry.Position));
        var search = await system.LookAsync("messages", "orders", text: "[5500]");
        Assert.Equal((0, 5000, "0:5000"), (search.Items.Count, search.Scanned, search.Next));
        Assert.Equal("me", (await system.LookAsync("messages", "orders", search.Next, text: "[5500]")).Items.Single().Headers!["by"]);
        await RefusedAsync(ErrorCodes.InvalidArgument, system.LookAsync("messages", "orders", position: "7:0"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Actions_OnABrokerThatReportsNeitherPermissionsNorSettings_Work_UnlessAPartitionHasNoLeader()
    {
        using var kafka = new MockKafka("orders", "dead");
        await kafka.Producer.ProduceAsync("dead", new() { Key = "k", Value = [1] });
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Hosts}?allow=replay,publish");

        await system.ActAsync(SystemActions.Replay, "dead", new(To: "orders"));

        Assert.Equal("k", (await system.LookAsync("messages", "orders")).Items.Single().Key);
        kafka.Create("limping", partitions: 2);
        kafka.Elect("limping", 1, -1);
        Assert.Contains("no leader", await system.PreviewFailsAsync(ErrorCodes.ActionRefused, SystemActions.Publish, "limping", new(Value: "1")));
        await system.ActAsync(SystemActions.Publish, "limping", new(Partition: 0, Value: "1"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Topics_MoreThanOneReadingTakes_AreListedSearchedAndMeasured_WithFewRequests()
    {
        using var kafka = new MockKafka([.. Enumerable.Range(0, 3000).Select(i => $"topic-{i}")]);
        await kafka.Producer.ProduceAsync("topic-999", new());
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{kafka.Hosts}");

        await system.UntilAsync(_ => system.Watch.Picture.Worst[SystemFacets.Queues].First().Name == "topic-999");
        var page = await gateways.Admin.ListSystemRowsAsync<SystemQueue>(system.Name, limit: 1, search: "TOPIC-", sort: "-depth");
        Assert.Equal((3000, 1), (page.Total, page.Items.Single().Depth));
        Assert.InRange(system.Watch.View.Commands, 1, 100);
    }
}
