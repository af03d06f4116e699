using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <summary>Writes records in order, and returns the broker's result for each.</summary>
/// <remarks>
/// A broker rejects a whole batch for one invalid record or for its total size, and a batch can mix the records of several callers. The records of such a
/// batch are sent again in ever smaller parts, on a producer that serves one part at a time, until each error belongs to one record.
/// </remarks>
internal sealed record ProduceBatch(string Topic, RawRecord[] Records) : KafkaCall<ProduceResult[]>
{
    /// <summary>No part is sent later than this. With the producer's <c>message.timeout.ms</c>, the call then ends before its deadline.</summary>
    private static readonly TimeSpan ResendTime = TimeSpan.FromSeconds(4);

    public override async Task<ProduceResult[]> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var began = RealTime.Clock.GetTimestamp();
        var producers = session.Resource(() => new Producers(session.Kafka));
        var layout = await TopicLayouts.Of(session).RecentAsync(Topic);
        var sent = await producers.Shared.SendAsync(Topic, layout, Records);
        foreach (var partition in Enumerable.Range(0, sent.Length).Where(i => sent[i].IsBatchError).GroupBy(i => sent[i].Partition).ToList())
        {
            await ResendAsync([.. partition]);
        }

        return [.. sent.Zip(Records, ResultOf)];

        async Task ResendAsync(int[] rejected)
        {
            // A record must not follow a later record of its partition.
            var partition = sent[rejected[0]].Partition;
            var last = Array.FindLastIndex(sent, each => each.Partition == partition && each.Result is { Error: null } or { MayBeWritten: true });
            int[] open = [.. rejected.Where(i => i > last)];
            foreach (var part in open.Chunk(Math.Max((open.Length + 1) / 2, 1)))
            {
                var left = ResendTime - RealTime.Clock.GetElapsedTime(began);
                if (left <= TimeSpan.Zero || !await producers.Turn.WaitAsync(left, cancel))
                {
                    return;
                }

                try
                {
                    var records = Array.ConvertAll(part, i => Records[i] with { Partition = partition });
                    var results = await producers.Exclusive.SendAsync(Topic, layout, records);
                    foreach (var (i, result) in part.Zip(results))
                    {
                        sent[i] = result with { IsBatchError = result.IsBatchError && part.Length > 1 };
                    }
                }
                finally
                {
                    producers.Turn.Release();
                }

                if (Array.FindAll(part, i => sent[i].IsBatchError) is [_, ..] again)
                {
                    await ResendAsync(again);
                }
            }
        }
    }

    private static ProduceResult ResultOf(Delivery sent, RawRecord record)
    {
        List<string> hints = [];

        // The broker names the reason, but the library reports only the code.
        if (sent.Code == ErrorCode.InvalidRecord && record.Key is null)
        {
            hints.Add("The record has no key, which a compacted topic requires.");
        }

        if (sent.IsBatchError)
        {
            hints.Add("The cause can be another record of the same batch.");
        }

        var result = sent.Result;
        return hints is [] ? result : result with { Error = $"{result.Error!.TrimEnd('.')}. {string.Join(' ', hints)}" };
    }

    private sealed class Producers(KafkaConnection kafka) : IDisposable
    {
        public SharedProducer Shared { get; } = new(kafka);

        /// <summary>Used only by the holder of <see cref="Turn"/>.</summary>
        public SharedProducer Exclusive { get; } = new(kafka);

        public SemaphoreSlim Turn { get; } = new(1);

        public void Dispose()
        {
            Shared.Dispose();
            Exclusive.Dispose();
        }
    }
}
