using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Logs.Logs;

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
        if (from > await OffsetAsync(OffsetSpec.Latest(), cancel))
        {
            // A deposed leader reports an old end.
            await RefreshAsync(cancel);
            if (from > await OffsetAsync(OffsetSpec.Latest(), cancel))
            {
                throw new PositionLostException();
            }
        }

        var start = Math.Max(from, await OffsetAsync(OffsetSpec.Earliest(), cancel));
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

    public Task TrimAsync(long before, CancellationToken cancel) =>
        AtLeaderAsync(
            () => kafka.Admin.DeleteRecordsAsync([new(_partition, before)], new() { RequestTimeout = Patience }), cancel);

    private Task<long> OffsetAsync(OffsetSpec which, CancellationToken cancel) =>
        AtLeaderAsync(() => ListOffsetAsync(which), cancel);

    private async Task<long> ListOffsetAsync(OffsetSpec which)
    {
        var found = await kafka.Admin.ListOffsetsAsync(
            [new() { TopicPartition = _partition, OffsetSpec = which }], new() { RequestTimeout = Patience });
        var offset = found.ResultInfos.FirstOrDefault()?.TopicPartitionOffsetError.Offset.Value;

        // If the leader does not respond, the library returns a negative offset without an error.
        return offset >= 0
            ? offset.Value
            : throw new KafkaException(
                new Error(ErrorCode.Local_TimedOut, $"The leader of the topic '{topic}' did not report its offsets."));
    }

    /// <summary>
    /// Admin requests use the cached leader and epoch, and the library keeps both after a broker has rejected them.
    /// </summary>
    private async Task<T> AtLeaderAsync<T>(Func<Task<T>> request, CancellationToken cancel)
    {
        try
        {
            return await request().WaitAsync(cancel);
        }
        catch (KafkaException)
        {
            await RefreshAsync(cancel);
            return await request().WaitAsync(cancel);
        }
    }

    private Task<Metadata> RefreshAsync(CancellationToken cancel) => kafka.MetadataAsync(topic, Patience).WaitAsync(cancel);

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
