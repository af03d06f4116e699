using Confluent.Kafka;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Streaming;

[Collection(RecordGateways.Name)]
[Trait("Category", "Slow")]
public sealed class ConsumeTests(RecordGateways gateways) : RecordTestBase(gateways)
{
    [Fact]
    public async Task Batch_IsExclusiveUntilAcknowledged_OnAnyGateway()
    {
        var waiting = NextAsync(First, max: 1);
        await ProduceAsync(0, "a", "b");
        var first = await waiting;

        Assert.Equal("a", ValuesOf(first.Records));
        Assert.Empty((await Second.ConsumeRecordsAsync(Events, Topic, new(Topic))).Records);
        Assert.Equal(Offset.Unset.Value, Committed(0));
        await GuardedFixture.RefusedAsync(ErrorCodes.StaleReceipt, Second.AckRecordsAsync(Events, Topic, first.Receipt!.Replace("~0:1~", "~0:2~")));

        await Second.AckRecordsAsync(Events, Topic, first.Receipt);
        var second = await NextAsync(Second);
        await First.AckRecordsAsync(Events, Topic, second.Receipt!);
        await First.AckRecordsAsync(Events, Topic, first.Receipt);

        Assert.Equal(("b", 2), (ValuesOf(second.Records), Committed(0)));
    }

    [Fact]
    public async Task UnacknowledgedBatch_IsDeliveredAgain_AndItsReceiptSurvivesARestart()
    {
        await ProduceAsync(0, "a");
        var expired = await NextAsync(First, visibilityMs: 1);
        var again = await NextAsync(Second);
        Assert.Equal("a", ValuesOf(again.Records));
        await GuardedFixture.RefusedAsync(ErrorCodes.StaleReceipt, First.AckRecordsAsync(Events, Topic, expired.Receipt!));

        await Gateways.Second.RestartAsync();
        await RecordGateways.UntilReadAsync(Gateways.Second);
        await Gateways.At(Gateways.Second).AckRecordsAsync(Events, Topic, again.Receipt!);

        Assert.Equal(1, Committed(0));
    }

    [Fact]
    public async Task CompetingConsumers_ReceiveEachRecordOnce()
    {
        await ProduceAsync(0, "a", "b", "c", "d");
        await ProduceAsync(1, "e", "f", "g", "h");
        var received = new System.Collections.Concurrent.ConcurrentBag<SystemRecord>();

        await Task.WhenAll(new[] { First, Second, First }.Select(async client =>
        {
            while (received.Count < 8)
            {
                var batch = await client.ConsumeRecordsAsync(Events, Topic, new(Topic, Max: 2, WaitMs: 200, VisibilityMs: 600_000), Deadline);
                batch.Records.ToList().ForEach(received.Add);
                await (batch.Receipt is null ? Task.CompletedTask : client.AckRecordsAsync(Events, Topic, batch.Receipt));
            }
        }));

        Assert.Equal(("a b c d e f g h", 4, 4), (ValuesOf(received.OrderBy(record => record.Position)), Committed(0), Committed(1)));
    }

    [Fact]
    public async Task Partitions_WithABacklog_TakeTurns_OnAnyGateway()
    {
        string[] backlog = [.. Enumerable.Range(0, 40).Select(number => $"{number}")];
        await ProduceAsync(0, backlog);
        await ProduceAsync(1, backlog);

        foreach (var pair in (QuorateClient[][])[[First, Second], [Second, First], [First, First]])
        {
            List<SystemRecord> records = [];
            foreach (var gateway in pair)
            {
                var batch = await NextAsync(gateway, max: 5);
                await gateway.AckRecordsAsync(Events, Topic, batch.Receipt!);
                records.AddRange(batch.Records);
            }

            Assert.Equal([0, 1], records.Select(record => record.Partition).Distinct().Order());
        }
    }

    [Fact]
    public async Task GroupWithAnotherMember_KeepsItsOffsets()
    {
        await ProduceAsync(0, "a");
        var batch = await NextAsync(First);
        using var member = Library();
        member.Subscribe(Topic);
        member.Consume(Deadline);

        await GuardedFixture.RefusedAsync(ErrorCodes.ActionRefused, First.AckRecordsAsync(Events, Topic, batch.Receipt!));

        Assert.Equal(Offset.Unset.Value, Committed(0));
    }

    [Fact]
    public async Task CommitBeyondTheEnd_IsReported_AndAResetIsNotOverwritten()
    {
        await ProduceAsync(0, "a", "b");
        using var library = Library();
        library.Commit([new(Topic, 0, 5000)]);

        var batch = await NextAsync(First);
        Assert.Equal(new("0:5000", "0:0", "truncated"), Assert.Single(batch.Missed));
        Assert.StartsWith("a", ValuesOf(batch.Records));

        library.Commit([new(Topic, 0, 0)]);
        await GuardedFixture.RefusedAsync(ErrorCodes.StaleReceipt, First.AckRecordsAsync(Events, Topic, batch.Receipt!));
        Assert.Equal(0, Committed(0));
    }

    private Task<ConsumedRecords> NextAsync(QuorateClient client, int max = 100, long visibilityMs = 600_000) =>
        client.ConsumeRecordsAsync(Events, Topic, new(Topic, max, WaitMs: 60_000, visibilityMs));
}
