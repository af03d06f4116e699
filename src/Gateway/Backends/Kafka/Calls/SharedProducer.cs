using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <param name="Partition">The partition that the record was sent to; -1 if none was chosen.</param>
/// <param name="IsBatchError">Whether the broker rejected the record's batch for a reason that can lie in any of its records.</param>
internal sealed record Delivery(ProduceResult Result, int Partition = -1, bool IsBatchError = false)
{
    public long Offset { get; init; }

    public ErrorCode Code { get; init; } = ErrorCode.Local_Fail;
}

/// <summary>Batches the records of concurrent callers.</summary>
/// <remarks>
/// The library's producer is replaced when its state is disproved. It is unusable after a fatal error, it learns of added
/// partitions late, and it ignores the leaders of a topic that was created again, because their epochs are lower than those that
/// it knows.
/// </remarks>
/// <param name="isOrdered">Whether the producer is idempotent.</param>
internal sealed class SharedProducer(KafkaConnection kafka, bool isOrdered = true) : IDisposable
{
    /// <summary>A producer remembers deleted topics too, so it is replaced after this many.</summary>
    private const int MaxTopics = 10_000;

    /// <summary>Longer than the producer's <c>message.timeout.ms</c>, so that every record is reported.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private Instance? _current;

    /// <param name="layout">The latest layout of the topic; null if it is unknown.</param>
    public async Task<Delivery[]> SendAsync(string topic, TopicLayout? layout, RawRecord[] records)
    {
        // The library would wait for the topic until the records time out.
        if (layout is { Partitions: [] })
        {
            var missing = new Delivery(new(null, "The topic does not exist.")) { Code = ErrorCode.UnknownTopicOrPart };
            return Array.ConvertAll(records, _ => missing);
        }

        var (results, open) = (new Delivery[records.Length], records.Length);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            var instance = InstanceFor(topic, $"{layout?.LogId}/{layout?.Partitions.Length}");
            foreach (var (i, record) in records.Index())
            {
                instance.Send(topic, record, result =>
                {
                    results[i] = result;
                    _ = Interlocked.Decrement(ref open) == 0 && done.TrySetResult();
                });
            }
        }

        await done.Task;
        return results;
    }

    public void Dispose() => _current?.Producer.Dispose();

    private Instance InstanceFor(string topic, string layout)
    {
        if (_current is { } old && (old.IsStale || old.Layouts.GetValueOrDefault(topic, layout) != layout))
        {
            _current = null;
            _ = KafkaConnection.Blocking(() =>
            {
                using var producer = old.Producer;
                return producer.Flush(DrainTime);
            });
        }

        _current ??= new(kafka, isOrdered);
        _current.Layouts[topic] = layout;
        return _current;
    }

    private sealed class Instance
    {
        private readonly bool _hasHeaders;
        private volatile Error? _fatal;
        private volatile bool _hasLostTopic;

        public Instance(KafkaConnection kafka, bool isOrdered)
        {
            _hasHeaders = !kafka.IsOld;
            Producer = isOrdered ? kafka.CreateOrderedProducer(Note) : kafka.CreatePlainProducer(Note);
        }

        public IProducer<byte[]?, byte[]?> Producer { get; }

        /// <summary>The identity and size of each topic when this producer first wrote to it.</summary>
        public Dictionary<string, string> Layouts { get; } = [];

        public bool IsStale => _fatal is not null || _hasLostTopic || Layouts.Count > MaxTopics;

        public void Send(string topic, RawRecord record, Action<Delivery> report)
        {
            if (record.Headers.Length > 0 && !_hasHeaders)
            {
                report(new(new(null, "This broker cannot store headers. Kafka stores them from version 0.11.")));
                return;
            }

            try
            {
                var message = new KafkaMessage(record.Key, record.Value, record.Headers);
                Producer.Produce(
                    new TopicPartition(topic, record.Partition), message.ToLibrary(), sent => report(DeliveryOf(sent)));
            }
            catch (KafkaException error)
            {
                Note(error.Error);
                report(new(new(null, ReasonOf(error.Error))) { Code = error.Error.Code });
            }
        }

        private void Note(Error error)
        {
            if (error.IsFatal || error.Code == ErrorCode.Local_Fatal)
            {
                _fatal ??= error;
            }
            else if (error.Code is ErrorCode.Local_MsgTimedOut or ErrorCode.Local_UnknownPartition or ErrorCode.Local_UnknownTopic
                or ErrorCode.UnknownTopicOrPart or ErrorCode.TopicAuthorizationFailed)
            {
                _hasLostTopic = true;
            }
        }

        /// <summary>The library reports a fatal error first, and then says of each record only that it was purged.</summary>
        private string ReasonOf(Error error)
        {
            var cause = error.Code is ErrorCode.Local_PurgeQueue or ErrorCode.Local_PurgeInflight ? _fatal ?? error : error;
            return cause.Code == ErrorCode.ClusterAuthorizationFailed
                ? "Authorization failed. The Kafka principal needs Write on the topic."
                : cause.Reason;
        }

        private Delivery DeliveryOf(DeliveryReport<byte[]?, byte[]?> sent)
        {
            Note(sent.Error);
            ProduceResult result = sent.Error.IsError
                ? new(null, ReasonOf(sent.Error), MayBeWritten: sent.Status != PersistenceStatus.NotPersisted)
                : new($"{sent.Partition.Value}:{sent.Offset.Value}");
            var isBatchError = sent.Status == PersistenceStatus.NotPersisted && sent.Error.Code is ErrorCode.MsgSizeTooLarge
                or ErrorCode.RecordListTooLarge or ErrorCode.InvalidMsg or ErrorCode.InvalidRecord
                or ErrorCode.Local_InvalidDifferentRecord;
            return new(result, sent.Partition.Value, isBatchError) { Offset = sent.Offset.Value, Code = sent.Error.Code };
        }
    }
}
