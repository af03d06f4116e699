namespace Quorate.Gateway.Tests.Systems;

/// <summary>Reads of topics with open transactions, and with timestamps that are out of order.</summary>
[Collection(GuardedFixture.Name)]
public sealed class KafkaReachTests(GuardedFixture gateways) : IAsyncLifetime
{
    private readonly TestKafka _kafka = TestKafka.Start();
    private readonly CancellationToken _deadline = new CancellationTokenSource(2 * Eventually.Deadline).Token;
    private Fronted _system = null!;

    public async Task InitializeAsync() =>
        _system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Hosts}?allow=consume,tail");

    public async Task DisposeAsync()
    {
        await _system.DisposeAsync();
        await _kafka.DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task OpenTransaction_IsNamedBySearchTailAndConsume()
    {
        const string Named = "An open transaction hides the records from 0:1.";
        var topic = await _kafka.CreateAsync();
        await _kafka.ProduceAsync(topic, 1);
        await _kafka.OpenTransactionAsync(topic);
        await _kafka.ProduceAsync(topic, 1, value: "needle");
        await _kafka.CommitAsync(topic, 1);

        var search = await Tail(topic, new(Text: "needle", Until: TailOptions.End)).LastAsync();
        var before = await Tail(topic, new(Until: "0:1")).LastAsync();
        var live = await Tail(topic, new()).FirstAsync(message => message.Warning?.Contains("transaction") == true);
        var batch = await gateways.Admin.ConsumeRecordsAsync(_system.Name, topic, new(_kafka.Group));

        Assert.All(
            [search.Warning, search.Progress.Unreached, live.Warning, batch.Warning], warning => Assert.Equal(Named, warning));
        Assert.Null(before.Progress.Unreached);
    }

    [Fact]
    public async Task TimeRange_HasTheRecordsOfItsTimes_AlsoAfterResuming()
    {
        var topic = await _kafka.CreateAsync();
        await WriteAsync(topic, 0, 50, 5, 90, 49, 1);
        var now = DateTimeOffset.UtcNow;

        var messages = await Tail(topic, new(From: now.AddMinutes(-60), To: now.AddMinutes(-30))).ToListAsync();
        var resumed = await Tail(topic, new(messages[0].Cursor, Until: messages[0].Progress.Until)).ToListAsync();

        Assert.Equal(["0:0", "0:3"], PositionsOf(messages));
        Assert.Equal(["0:0", "0:3"], PositionsOf(resumed));
        Assert.Null(messages[^1].Progress.Unreached);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Newest_AreThoseWithTheLatestTimestamps_InAnyPartitionAndAtAnyOffset()
    {
        var topic = await _kafka.CreateAsync(partitions: 3);
        await WriteAsync(topic, 0, [1, .. Enumerable.Repeat(500, 9)]);
        await WriteAsync(topic, 1, 9, 8, 7, 6, 5, 4, 3, 2);
        await WriteAsync(topic, 2, 600, 600, 600);
        string[] expected = ["0:0", "1:4", "1:5", "1:6", "1:7"];

        var page = await _system.LookAsync("messages", topic, limit: 5);
        var tailed = await Tail(topic, new(Newest: 5, Until: TailOptions.End)).ToListAsync();

        Assert.Equal(expected, page.Items.Select(entry => entry.Position).Order());
        Assert.Equal(expected, PositionsOf(tailed));
        Assert.Null(page.Skipped);
    }

    private static IEnumerable<string> PositionsOf(List<TailMessage> messages) =>
        messages.SelectMany(message => message.Records).Select(record => record.Position).Order();

    private IAsyncEnumerable<TailMessage> Tail(string topic, TailOptions options) =>
        gateways.Admin.TailRecordsAsync(_system.Name, topic, options, _deadline);

    private async Task WriteAsync(string topic, int partition, params int[] minutesAgo)
    {
        using var producer = new Confluent.Kafka.ProducerBuilder<string, string>([new("bootstrap.servers", _kafka.Hosts)])
            .Build();
        foreach (var minutes in minutesAgo)
        {
            await producer.ProduceAsync(
                new Confluent.Kafka.TopicPartition(topic, partition),
                    new() { Value = "v", Timestamp = new(DateTime.UtcNow.AddMinutes(-minutes)) });
        }
    }
}
