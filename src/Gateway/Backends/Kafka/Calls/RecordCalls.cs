using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <summary>Writes one message, and returns its offset after the broker's acknowledgement.</summary>
internal sealed record ProduceMessage(TopicPartition To, KafkaMessage Message) : KafkaCall<long>
{
    /// <summary>Longer than the producer's <c>message.timeout.ms</c>, so that the producer has stopped retrying when the call fails.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(13);

    public override async Task<long> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var producer = session.Resource(() => new SharedProducer(session.Kafka, isOrdered: false));
        var layout = await TopicLayouts.Of(session).RecentAsync(To.Topic);
        var record = new RawRecord(To.Partition, Message.Key, Message.Value, Message.Headers);
        var sent = (await producer.SendAsync(To.Topic, layout, [record]).WaitAsync(cancel))[0];
        return sent.Result.Error is null ? sent.Offset : throw new KafkaException(new Error(sent.Code, sent.Result.Error));
    }
}

/// <summary>The offsets from <paramref name="From"/> up to, but excluding, <paramref name="End"/>.</summary>
internal sealed record Slice(TopicPartition Partition, long From, long End);

/// <param name="Rest">What was not read because of a limit, the timeout or an error.</param>
internal sealed record Fetched(List<KafkaRecord> Records, List<Slice> Rest, Dictionary<TopicPartition, Error> Errors);

/// <summary>Reads the committed records of slices without joining a group. An error ends only the slice of its partition.</summary>
/// <param name="AheadKiB">How much the consumer fetches at a time.</param>
internal sealed record FetchRecords(IReadOnlyList<Slice> Slices, int MaxRecords, int AheadKiB = 64) : KafkaCall<Fetched>
{
    /// <summary>Whether each slice ends after its first record.</summary>
    public bool FirstOnly { get; init; }

    /// <summary>Whether the records have only their offsets and timestamps.</summary>
    public bool OmitsData { get; init; }

    public override Task<Fetched> RunAsync(KafkaSession session, CancellationToken cancel) => KafkaConnection.Blocking(() =>
    {
        var (open, found) = (Slices.ToDictionary(slice => slice.Partition), new Fetched([], [], []));
        var began = RealTime.Clock.GetTimestamp();
        var bytes = 0L;
        using var reader = session.Kafka.CreateReader(AheadKiB, waitMs: 50);
        reader.Assign(Slices.Select(slice => new TopicPartitionOffset(slice.Partition, slice.From)));
        while (open.Count > 0 && found.Records.Count < MaxRecords && bytes < Inspection.MaxBytes
            && RealTime.Clock.GetElapsedTime(began) < KafkaClient.BrokerTimeout)
        {
            bytes += ReadOne(reader, open, found);
        }

        found.Rest.AddRange(open.Values);
        return found;
    });

    /// <returns>The size of the message that was added, if any.</returns>
    private long ReadOne(IConsumer<byte[]?, byte[]?> reader, Dictionary<TopicPartition, Slice> open, Fetched found)
    {
        try
        {
            if (HeaderNames.Read(reader, 50) is not { } read || !open.Remove(read.TopicPartition, out var slice))
            {
                return 0;
            }

            if (read.IsPartitionEOF || FirstOnly || read.Offset.Value + 1 >= slice.End)
            {
                reader.Pause([slice.Partition]);
            }
            else
            {
                open[slice.Partition] = slice with { From = read.Offset.Value + 1 };
            }

            if (read.IsPartitionEOF || read.Offset.Value >= slice.End)
            {
                return 0;
            }

            var message = OmitsData ? KafkaMessage.Empty : KafkaMessage.Of(read.Message);
            found.Records.Add(new(slice.Partition, read.Offset, read.Message.Timestamp.UnixTimestampMs, message)
            {
                Epoch = read.LeaderEpoch ?? -1,
                HasAppendTime = read.Message.Timestamp.Type == TimestampType.LogAppendTime,
            });
            return message.Size();
        }
        catch (ConsumeException failure) when (failure.ConsumerRecord is { Topic: not null } at)
        {
            var failed = open.Values.Where(each => at.Partition < 0 ? each.Partition.Topic == at.Topic : each.Partition == at.TopicPartition).ToList();
            foreach (var slice in failed)
            {
                open.Remove(slice.Partition);
                found.Rest.Add(slice);
                found.Errors[slice.Partition] = failure.Error;
                reader.Pause([slice.Partition]);
            }

            return 0;
        }
    }
}
