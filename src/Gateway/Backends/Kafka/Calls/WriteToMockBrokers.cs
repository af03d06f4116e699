using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

internal sealed record MockRecord(string Topic, string Key, string Value, DateTimeOffset At);

/// <param name="Hosts">The brokers' loopback addresses. They change when the worker restarts, and all data is then lost.</param>
/// <param name="Ends">The end offset of each partition that has records.</param>
internal sealed record MockBrokerState(string Hosts, Dictionary<TopicPartition, long> Ends);

/// <summary>
/// Writes records to librdkafka's built-in mock brokers, which the session's first call starts in the worker. They listen on the
/// loopback interface, create topics on first use, and keep 5 MiB of each partition in memory.
/// </summary>
internal sealed record WriteToMockBrokers(List<MockRecord> Records) : KafkaCall<MockBrokerState>
{
    public override async Task<MockBrokerState> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var brokers = session.Resource(() => new MockBrokers());
        var results = await Task.WhenAll(Records.Select(record => brokers.Producer.ProduceAsync(
            record.Topic, new() { Key = record.Key, Value = record.Value, Timestamp = new(record.At) }, cancel)));
        var hosts = await KafkaConnection.Blocking(() => brokers.Hosts);
        lock (brokers.Ends)
        {
            foreach (var result in results)
            {
                brokers.Ends[result.TopicPartition] =
                    Math.Max(brokers.Ends.GetValueOrDefault(result.TopicPartition), result.Offset.Value + 1);
            }

            return new(hosts, new(brokers.Ends));
        }
    }

    /// <summary>The brokers belong to the producer, and stop with it.</summary>
    private sealed class MockBrokers : IDisposable
    {
        public IProducer<string, string> Producer { get; } =
            new ProducerBuilder<string, string>([new("test.mock.num.brokers", "3"), new("log_level", "0")]).Build();

        public Dictionary<TopicPartition, long> Ends { get; } = [];

        public string Hosts => field ??= ReadHosts();

        public void Dispose() => Producer.Dispose();

        private string ReadHosts()
        {
            using var admin = new DependentAdminClientBuilder(Producer.Handle).Build();
            return string.Join(
                ',', admin.GetMetadata(KafkaClient.BrokerTimeout).Brokers.Select(broker => $"{broker.Host}:{broker.Port}"));
        }
    }
}
