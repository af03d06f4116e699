using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Worker;

namespace Quorate.Gateway.Kafka.Calls;

/// <summary>Writes records in order, and returns the broker's result for each.</summary>
internal sealed record ProduceBatch(string Topic, RawRecord[] Records) : KafkaCall<ProduceResult[]>
{
    public override Task<ProduceResult[]> RunAsync(KafkaSession session, CancellationToken cancel) =>
        session.Resource(() => new SharedProducer(session.Kafka)).SendAsync(Topic, Records);

    /// <summary>An idempotent producer is unusable after a fatal error, so the next batch replaces it.</summary>
    private sealed class SharedProducer(KafkaConnection kafka) : IDisposable
    {
        private readonly Lock _gate = new();
        private IProducer<byte[]?, byte[]?> _producer = kafka.CreateOrderedProducer();
        private bool _hasFailed;

        public async Task<ProduceResult[]> SendAsync(string topic, RawRecord[] records)
        {
            var (results, open) = (new ProduceResult[records.Length], records.Length);
            var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            lock (_gate)
            {
                if (_hasFailed)
                {
                    // A fatal error fails all queued records. Their reports must reach their callers first.
                    _producer.Flush(KafkaClient.BrokerTimeout);
                    _producer.Dispose();
                    (_producer, _hasFailed) = (kafka.CreateOrderedProducer(), false);
                }

                foreach (var (i, record) in records.Index())
                {
                    Send(topic, record, result =>
                    {
                        results[i] = result;
                        _ = Interlocked.Decrement(ref open) == 0 && done.TrySetResult();
                    });
                }
            }

            await done.Task;
            return results;
        }

        public void Dispose() => _producer.Dispose();

        private void Send(string topic, RawRecord record, Action<ProduceResult> report)
        {
            if (kafka.IsOld && record.Headers.Length > 0)
            {
                report(new(null, "This broker cannot store headers. Kafka stores them from version 0.11."));
                return;
            }

            try
            {
                var message = new KafkaMessage(record.Key, record.Value, record.Headers);
                _producer.Produce(new TopicPartition(topic, record.Partition), message.ToLibrary(), sent => report(sent.Error.IsError
                    ? new(null, sent.Error.Reason, MayBeWritten: sent.Status != PersistenceStatus.NotPersisted)
                    : new($"{sent.Partition.Value}:{sent.Offset.Value}")));
            }
            catch (KafkaException error)
            {
                _hasFailed |= error.Error.IsFatal || error.Error.Code == ErrorCode.Local_Fatal;
                report(new(null, error.Error.Reason));
            }
        }
    }
}
