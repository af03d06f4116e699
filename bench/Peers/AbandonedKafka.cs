using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Quorate.Bench.Peers;

/// <summary>Abandoned groups with old unread records, and one live group, in an external Kafka.</summary>
internal sealed class AbandonedKafka(string brokers) : IAsyncDisposable
{
    public const int Groups = 50;
    public const string Live = "fault-live";

    private const string Old = "bench-old";

    private readonly IProducer<Null, string> _producer =
        new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = brokers }).Build();

    private readonly CancellationTokenSource _leave = new();
    private readonly CancellationTokenSource _end = new();
    private Task _running = Task.CompletedTask;

    public async Task SeedAsync(CancellationToken cancel)
    {
        using var admin = new DependentAdminClientBuilder(_producer.Handle).Build();
        await admin.CreateTopicsAsync(
            from name in new[] { Old, Live }
            select new TopicSpecification { Name = name, NumPartitions = 1, Configs = new() { ["retention.ms"] = "-1" } });
        var start = DateTime.UtcNow.AddDays(-3);
        await Task.WhenAll(Enumerable.Range(0, 20 * Groups).Select(index =>
            _producer.ProduceAsync(Old, new() { Value = "old", Timestamp = new(start.AddSeconds(index)) }, cancel)));
        for (var group = 0; group < Groups; group++)
        {
            using var consumer = ConsumerOf($"abandoned-{group}");
            consumer.Commit([new TopicPartitionOffset(Old, 0, 10 * (group + 1))]);
        }

        _running = Task.WhenAll(ProduceAsync(), Task.Factory.StartNew(
            Consume, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
    }

    /// <summary>The live group's member leaves. Its records keep arriving.</summary>
    public Task StopConsumerAsync() => _leave.CancelAsync();

    public async ValueTask DisposeAsync()
    {
        await _leave.CancelAsync();
        await _end.CancelAsync();
        await _running;
        using (_leave)
        using (_end)
        using (_producer)
        using (var admin = new DependentAdminClientBuilder(_producer.Handle).Build())
        {
            await admin.DeleteTopicsAsync([Old, Live]);
        }
    }

    private IConsumer<Null, string> ConsumerOf(string group) =>
        new ConsumerBuilder<Null, string>(new ConsumerConfig { BootstrapServers = brokers, GroupId = group }).Build();

    private async Task ProduceAsync()
    {
        while (!_end.IsCancellationRequested)
        {
            await _producer.ProduceAsync(Live, new() { Value = "new" });
            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }

    private void Consume()
    {
        using var consumer = ConsumerOf(Live);
        consumer.Subscribe(Live);
        while (!_leave.IsCancellationRequested)
        {
            consumer.Consume(TimeSpan.FromSeconds(1));
        }

        consumer.Close();
    }
}
