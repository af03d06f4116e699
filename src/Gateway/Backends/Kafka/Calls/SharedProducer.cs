using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Worker;

namespace Quorate.Gateway.Kafka.Calls;

/// <param name="Partition">The partition that the record was sent to; -1 if none was chosen.</param>
/// <param name="IsBatchError">Whether the broker rejected the record's batch for a reason that can lie in any of its records.</param>
internal sealed record Delivery(ProduceResult Result, int Partition = -1, bool IsBatchError = false);

/// <summary>Batches the records of concurrent callers. An idempotent producer is unusable after a fatal error, so the next caller replaces it.</summary>
internal sealed class SharedProducer(KafkaConnection kafka) : IDisposable
{
    private readonly Lock _gate = new();
    private IProducer<byte[]?, byte[]?>? _producer;
    private volatile Error? _fatal;

    public async Task<Delivery[]> SendAsync(string topic, RawRecord[] records)
    {
        var (results, open) = (new Delivery[records.Length], records.Length);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            if (_fatal is not null)
            {
                // A fatal error fails all queued records. Their reports must reach their callers first.
                _producer!.Flush(KafkaClient.BrokerTimeout);
                _producer.Dispose();
                (_producer, _fatal) = (null, null);
            }

            _producer ??= kafka.CreateOrderedProducer(error => _fatal = error.IsFatal ? error : _fatal);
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

    public void Dispose() => _producer?.Dispose();

    /// <summary>The library reports a fatal error first, and then says of each record only that it was purged.</summary>
    private string ReasonOf(Error error) => (error.Code is ErrorCode.Local_PurgeQueue or ErrorCode.Local_PurgeInflight ? _fatal ?? error : error) switch
    {
        { Code: ErrorCode.ClusterAuthorizationFailed } => "Authorization failed. The Kafka principal needs Write on the topic.",
        var cause => cause.Reason,
    };

    private Delivery DeliveryOf(DeliveryReport<byte[]?, byte[]?> sent) => new(
        sent.Error.IsError
            ? new(null, ReasonOf(sent.Error), MayBeWritten: sent.Status != PersistenceStatus.NotPersisted)
            : new($"{sent.Partition.Value}:{sent.Offset.Value}"),
        sent.Partition.Value,
        sent.Status == PersistenceStatus.NotPersisted && sent.Error.Code is ErrorCode.MsgSizeTooLarge or ErrorCode.RecordListTooLarge
            or ErrorCode.InvalidMsg or ErrorCode.InvalidRecord or ErrorCode.Local_InvalidDifferentRecord);

    private void Send(string topic, RawRecord record, Action<Delivery> report)
    {
        if (record.Headers.Length > 0 && kafka.IsOld)
        {
            report(new(new(null, "This broker cannot store headers. Kafka stores them from version 0.11.")));
            return;
        }

        try
        {
            var message = new KafkaMessage(record.Key, record.Value, record.Headers);
            _producer!.Produce(new TopicPartition(topic, record.Partition), message.ToLibrary(), sent => report(DeliveryOf(sent)));
        }
        catch (KafkaException error)
        {
            _fatal ??= error.Error.IsFatal || error.Error.Code == ErrorCode.Local_Fatal ? error.Error : null;
            report(new(new(null, ReasonOf(error.Error))));
        }
    }
}
