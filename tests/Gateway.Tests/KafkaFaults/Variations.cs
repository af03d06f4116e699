using System.Text.Json;
using Confluent.Kafka;
using Quorate.Client;

namespace Quorate.Gateway.Tests.KafkaFaults;

/// <summary>The steps of the fault test that use a topic of their own. Their requests go to the two gateways in turn.</summary>
internal sealed class Variations(QuorateClient[] gateways, FaultyKafka kafka, Ledger ledger)
{
    private const string Events = "events";

    private int _requests;

    private QuorateClient Next => gateways[_requests++ % gateways.Length];

    /// <summary>Every partition has more records than the batches of this step can take.</summary>
    public async Task<string> ConsumeBacklogAsync(Random random)
    {
        var partitions = random.Next(2, 5);
        var topic = await kafka.CreateOtherAsync(partitions);
        for (var partition = 0; partition < partitions; partition++)
        {
            await ProduceAsync(topic, partition, "v", 100);
        }

        HashSet<int> served = [];
        for (var batch = 0; batch < partitions; batch++)
        {
            served.UnionWith((await ConsumeAsync(topic, max: 10)).Records.Select(record => record.Partition));
        }

        ledger.Require(Enumerable.Range(0, partitions).Except(served), "are partitions that had no turn");
        return $"in {partitions} partitions";
    }

    /// <summary>
    /// Changes the offsets of a group several times, and checks that each undo restores the state before one change.
    /// </summary>
    public async Task<string> UndoAsync(Random random)
    {
        var topic = await kafka.CreateOtherAsync(partitions: 3);
        await ProduceAsync(topic, 0, "v", 20);
        await ConsumeAsync(topic, max: 5);
        await ProduceAsync(topic, 1, "v", 20);
        await ProduceAsync(topic, 2, "v", 20);
        var states = new Stack<string>();
        foreach (var offset in Enumerable.Range(10, random.Next(2, 5)))
        {
            states.Push(Commits(topic));
            int?[] partitions = [0, 1, 2, null];
            await ActAsync(SystemActions.ResetOffsets, topic, new(topic, $"{offset}", Partition: partitions[random.Next(4)]));
        }

        states.Push(Commits(topic));
        await (random.Next(2) == 0
            ? ActAsync(SystemActions.DeleteGroup, topic, new())
            : ActAsync(SystemActions.DeleteOffsets, topic, new(topic)));
        foreach (var state in states)
        {
            await ActAsync(SystemActions.ResetOffsets, topic, new(topic, ResetTargets.Previous));
            ledger.Require(new[] { Commits(topic) }.Except([state]), $"are not the commits {state} after an undo");
        }

        return $"of {states.Count} changes";
    }

    /// <summary>A replica with five of ten records becomes the leader, and receives ten more.</summary>
    public async Task<string> ElectUncleanlyAsync(Random random)
    {
        var topic = "";
        var cursor = "";
        var what = await kafka.ElectUncleanlyAsync(
            random,
            replicated: name => ProduceAsync(topic = name, 0, "old", 5),
            unreplicated: async () =>
            {
                await ProduceAsync(topic, 0, "lost", 5);
                for (var read = 0; read < 10;)
                {
                    read += (await ConsumeAsync(topic, max: 10)).Records.Count;
                }

                cursor = (await SearchAsync(topic, "earliest"))[^1].Cursor!;
            });
        await ProduceAsync(topic, 0, "new", 10);

        var batch = await ConsumeAsync(topic, max: 10);
        var tail = await SearchAsync(topic, cursor);
        Check("consumer", batch.Records, batch.Missed);
        Check("tail", tail.SelectMany(message => message.Records), tail.SelectMany(message => message.Missed));
        return what;

        void Check(string reader, IEnumerable<SystemRecord> records, IEnumerable<MissedRecords> missed)
        {
            var seen = $"{records.FirstOrDefault()?.Value} after {string.Join(", ", missed)}";
            ledger.Require(
                new[] { seen }.Except([$"new0 after {new MissedRecords("0:10", "0:5", "truncated")}"]), $"reached the {reader}");
        }
    }

    /// <summary>Repeats a request that fails while the brokers are still moving their leaders.</summary>
    private static async Task<T> RetryAsync<T>(Func<Task<T>> request)
    {
        using var deadline = new CancellationTokenSource(2 * Eventually.Deadline);
        while (true)
        {
            try
            {
                return await request();
            }
            catch (QuorateException error) when (!deadline.IsCancellationRequested
                && error.Code is ErrorCodes.SystemUnavailable or ErrorCodes.NoQuorum or ErrorCodes.NotFound)
            {
                await Task.Delay(200);
            }
        }
    }

    private Task<List<TailMessage>> SearchAsync(string topic, string position) =>
        RetryAsync(() => Next.TailRecordsAsync(Events, topic, new(position, Until: TailOptions.End)).ToListAsync().AsTask());

    private async Task<ConsumedRecords> ConsumeAsync(string topic, int max)
    {
        var batch = await RetryAsync(() => Next.ConsumeRecordsAsync(Events, topic, new(topic, max, WaitMs: 60_000)));
        await RetryAsync(() => Next.AckRecordsAsync(Events, topic, batch.Receipt!));
        return batch;
    }

    private async Task ActAsync(string action, string group, SystemActionRequest request)
    {
        var preview = await RetryAsync(() => Next.PreviewSystemActionAsync(Events, action, group, request));
        await Next.ActOnSystemAsync(Events, action, group, request with { Preview = preview.Id }, "a test");
    }

    private async Task ProduceAsync(string topic, int partition, string prefix, int count)
    {
        var settings = new ProducerConfig(kafka.Settings()) { EnableIdempotence = true };
        using var producer = new ProducerBuilder<Null, string>(settings).Build();
        await Task.WhenAll(Enumerable.Range(0, count)
            .Select(number => producer.ProduceAsync(new TopicPartition(topic, partition), new() { Value = prefix + number })));
    }

    /// <summary>Each group has the name of its topic.</summary>
    private string Commits(string topic)
    {
        using var library = new ConsumerBuilder<Null, string>(new ConsumerConfig(kafka.Settings()) { GroupId = topic }).Build();
        var commits = library.Committed(
            Enumerable.Range(0, 3).Select(each => new TopicPartition(topic, each)), Eventually.Deadline);
        return JsonSerializer.Serialize(commits.OrderBy(each => each.Partition.Value).Select(each => each.Offset.Value));
    }
}
