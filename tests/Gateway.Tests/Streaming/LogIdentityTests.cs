using Quorate.Client;

namespace Quorate.Gateway.Tests.Streaming;

/// <summary>Receipts and positions of a topic that is created again, and of a very wide one.</summary>
[Collection(RecordGateways.Name)]
public sealed class LogIdentityTests(RecordGateways gateways) : RecordTestBase(gateways)
{
    private static readonly string[] New = [.. Enumerable.Range(0, 8).Select(i => $"new{i}")];

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Receipt_OfAnEarlierTopic_IsStale_AndTheGroupReadsTheNewOneFromItsStart()
    {
        await ProduceAsync(0, "a", "b", "c");
        var old = await ConsumeAsync(max: 1);
        await RecreateAsync();

        await GuardedFixture.RefusedAsync(ErrorCodes.StaleReceipt, Second.AckRecordsAsync(Events, Topic, old.Receipt!));
        var batch = await ConsumeAsync(max: 1);

        Assert.Equal("new0", ValuesOf(batch.Records));
        Assert.Equal(new("0:1", "0:0", "truncated"), Assert.Single(batch.Missed));
        await First.AckRecordsAsync(Events, Topic, batch.Receipt!);
        Assert.Empty((await ConsumeAsync(max: 1)).Missed);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Preview_OfAnEarlierTopic_IsRefused()
    {
        var request = new SystemActionRequest(Value: "v");
        var preview = await First.PreviewSystemActionAsync(Events, SystemActions.Publish, Topic, request);
        await RecreateAsync();

        var action = Second.ActOnSystemAsync(Events, SystemActions.Publish, Topic, request with { Preview = preview.Id }, "a test");

        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, action);
        Assert.Equal(New.Length, End(0));
    }

    [Fact]
    public async Task Ack_AfterAResetBeyondTheBatch_IsStale_AlsoWhenItIsRepeated()
    {
        await ProduceAsync(0, "a", "b", "c");
        var batch = await ConsumeAsync(max: 1);
        using var library = Library();
        library.Commit([new(Topic, 0, 3)]);

        await GuardedFixture.RefusedAsync(ErrorCodes.StaleReceipt, First.AckRecordsAsync(Events, Topic, batch.Receipt!));
        await GuardedFixture.RefusedAsync(ErrorCodes.StaleReceipt, Second.AckRecordsAsync(Events, Topic, batch.Receipt!));

        Assert.Equal(3, Committed(0));
    }

    [Fact]
    public async Task Tails_OfAnEarlierTopicWithMorePartitions_ReportIt_AndReadTheNewOneFromItsStart()
    {
        await ProduceAsync(0, "a", "b", "c");
        await using var live = First.TailRecordsAsync(Events, Topic, cancellation: Deadline).GetAsyncEnumerator();
        await live.MoveNextAsync();
        var last = live.Current;
        var page = await First.SearchSystemMessagesAsync(Events, Topic, "0", limit: 1);
        await RecreateAsync();

        await AssertRestartsAsync(live);
        foreach (var (gateway, position) in ((QuorateClient, string?)[])[(Second, last.Cursor), (First, last.Position)])
        {
            await using var resumed = gateway.TailRecordsAsync(Events, Topic, new(position), Deadline).GetAsyncEnumerator();
            await AssertRestartsAsync(resumed);
        }

        var next = await Second.SearchSystemMessagesAsync(Events, Topic, page.Cursor);
        Assert.Equal("new0", next.Items[0].Value.GetString());
        Assert.Contains("earlier topic", Assert.Single(next.Skipped!).Why);
    }

    [Fact]
    public async Task Position_OfAWideTopic_IsAcceptedBack_ButOtherLongRequestsAreNot()
    {
        // Leading zeros make the position as long as that of 10,000 partitions.
        await ProduceAsync(0, "a", "b");
        var position = $"0:{new string('0', 150_000)}1,1:0";
        using var http = new HttpClient { BaseAddress = Gateways.First.Address };
        http.DefaultRequestHeaders.Authorization = new("Bearer", Gateways.First.Token);

        var tailed = await First.TailRecordsAsync(Events, Topic, new(position, Until: position.Replace("1,", "2,")), Deadline)
            .ToListAsync();
        var page = await First.SearchSystemMessagesAsync(Events, Topic, position);

        Assert.Equal("b", ValuesOf(tailed.SelectMany(message => message.Records)));
        Assert.Single(page.Items);
        Assert.Equal(200, await StatusAsync("?until=end", "Last-Event-ID"));
        Assert.Equal(431, await StatusAsync("?until=end", "X-Other"));
        Assert.Equal(414, await StatusAsync($"?until=end&text={position}", "Last-Event-ID"));

        async Task<int> StatusAsync(string query, string header)
        {
            using var request =
                new HttpRequestMessage(HttpMethod.Get, $"{Route}/tail{query}") { Headers = { { header, position } } };
            using var response = await http.SendAsync(request);
            return (int)response.StatusCode;
        }
    }

    private static async Task AssertRestartsAsync(IAsyncEnumerator<TailMessage> tail)
    {
        var missed = new List<MissedRecords>();
        var values = new List<string?>();
        while (values.Count < New.Length && await tail.MoveNextAsync())
        {
            // A record that was in transit can precede the report.
            missed.AddRange(tail.Current.Missed);
            values.AddRange(missed is [] ? [] : tail.Current.Records.Select(record => record.Value?.GetString()));
        }

        Assert.Equal(New, values);
        Assert.Equal([("0:0", "truncated"), ("1:0", "truncated")], missed.Select(range => (range.To, range.Cause)));
    }

    private Task<ConsumedRecords> ConsumeAsync(int max) =>
        First.ConsumeRecordsAsync(Events, Topic, new(Topic, max, WaitMs: 60_000, VisibilityMs: 600_000));

    private async Task RecreateAsync()
    {
        await Gateways.Kafka.RecreateTopicAsync(Topic, partitions: 1);
        using var producer = new Confluent.Kafka.ProducerBuilder<string, string>(Gateways.Kafka.Settings()).Build();
        await Task.WhenAll(New.Select(value => producer.ProduceAsync(Topic, new() { Value = value })));
    }
}
