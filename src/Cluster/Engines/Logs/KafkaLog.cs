using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;

namespace Quorate.Engines.Logs;

/// <summary>A log in the first partition of a topic. It needs neither transactions nor an idempotent producer: readers pass over what comes twice.</summary>
/// <param name="waitMs">How long a broker holds a fetch while nothing comes.</param>
public sealed class KafkaLog(KafkaConnection kafka, string topic, int waitMs = 10) : ICommandLog
{
    private const int AheadKiB = 4096;
    private const int AheadRecords = 32;
    private const int PollMs = 100;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly TopicPartition _partition = new(topic, 0);

    public async Task<long> AppendAsync(byte[] record, CancellationToken cancel) => (await kafka.Producer.ProduceAsync(_partition, new() { Value = record }, cancel)).Offset;

    public async IAsyncEnumerable<IReadOnlyList<LogRecord>> ReadAsync(long from, [EnumeratorCancellation] CancellationToken cancel)
    {
        var start = from <= await OffsetAsync(OffsetSpec.Latest(), cancel) ? Math.Max(from, await OffsetAsync(OffsetSpec.Earliest(), cancel)) : throw new PositionLostException();
        var records = Channel.CreateBounded<LogRecord>(AheadRecords);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var fetching = KafkaConnection.Blocking(() => records.Writer.TryComplete(Fetch(start, records.Writer, done.Token)));
        try
        {
            await foreach (var record in records.Reader.ReadAllAsync(cancel))
            {
                yield return [record];
            }
        }
        finally
        {
            await done.CancelAsync();
            await fetching;
        }
    }

    public async Task<long?> LastAsync(CancellationToken cancel) =>
        await OffsetAsync(OffsetSpec.Earliest(), cancel) is var start && await OffsetAsync(OffsetSpec.Latest(), cancel) is var end && end > start ? end - 1 : null;

    public Task TrimAsync(long before, CancellationToken cancel) => kafka.Admin.DeleteRecordsAsync([new(_partition, before)], new() { RequestTimeout = Patience }).WaitAsync(cancel);

    private async Task<long> OffsetAsync(OffsetSpec which, CancellationToken cancel) =>
        (await kafka.Admin.ListOffsetsAsync([new() { TopicPartition = _partition, OffsetSpec = which }], new() { RequestTimeout = Patience }).WaitAsync(cancel)).ResultInfos[0].TopicPartitionOffsetError.Offset;

    /// <returns>What ended it.</returns>
    private Exception Fetch(long next, ChannelWriter<LogRecord> records, CancellationToken cancel)
    {
        try
        {
            using var reader = kafka.CreateReader(AheadKiB, waitMs);
            reader.Assign(new TopicPartitionOffset(_partition, next));
            while (true)
            {
                cancel.ThrowIfCancellationRequested();
                if (KafkaConnection.Read(reader, PollMs) is not { IsPartitionEOF: false } read)
                {
                    continue;
                }

                if (read.Offset < next)
                {
                    return new PositionLostException();
                }

                next = read.Offset + 1;
                records.WriteAsync(new LogRecord(read.Offset, read.Message.Value), cancel).AsTask().GetAwaiter().GetResult();
            }
        }
        catch (Exception error)
        {
            return error;
        }
    }
}
