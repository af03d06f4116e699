using System.Diagnostics;
using Confluent.Kafka;
using Quorate.Gateway.Kafka.Calls;

namespace Quorate.Gateway.Kafka;

/// <summary>Finds the offsets at which the newest records of a topic begin. Kafka reads only forward, and not every offset has a record.</summary>
internal static class NewestRecords
{
    private const int Growth = 16;
    private const int MaxRounds = 12;
    private const int RecordsPerRound = 20_000;

    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(10);

    /// <summary>Assumes a record at every offset.</summary>
    public static Dictionary<TopicPartition, long> Guess(Dictionary<TopicPartition, OffsetRange> ranges, int wanted) =>
        Shares(ranges.ToDictionary(each => each.Key, each => each.Value.Stable - each.Value.Low), wanted)
            .ToDictionary(share => share.Key, share => ranges[share.Key].Stable - share.Value);

    /// <summary>Scans backwards in growing windows. A window that is too large for one fetch is scanned again at a smaller size.</summary>
    /// <param name="skipped">Receives the partitions in which the search gave up.</param>
    public static async Task<Dictionary<TopicPartition, long>> SearchAsync(
        KafkaTopics topics, Dictionary<TopicPartition, OffsetRange> ranges, int wanted, List<SystemGap> skipped)
    {
        var scannedFrom = ranges.ToDictionary(each => each.Key, each => each.Value.Stable);
        var offsets = ranges.ToDictionary(each => each.Key, _ => new List<long>());
        var (began, window) = (Stopwatch.GetTimestamp(), Growth * ((wanted / ranges.Count) + 1L));
        for (var round = 0; round < MaxRounds && Stopwatch.GetElapsedTime(began) < MaxDuration && Unfinished() is [_, ..] partitions; round++)
        {
            var slices = partitions.ConvertAll(each => new Slice(each, Math.Max(scannedFrom[each] - window, ranges[each].Low), scannedFrom[each]));
            var found = await topics.FetchAsync(new(slices, RecordsPerRound, AheadKiB: 256) { OmitsData = true });
            var records = found.Records.ToLookup(record => record.Partition, record => record.Offset);
            foreach (var slice in slices.ExceptBy(found.Rest.Select(rest => rest.Partition), each => each.Partition))
            {
                offsets[slice.Partition].InsertRange(0, records[slice.Partition]);
                scannedFrom[slice.Partition] = slice.From;
            }

            window = found.Rest is [] ? window * Growth : Math.Max(slices.Max(slice => slice.End - slice.From) / 4, 1);
        }

        skipped.AddRange(Unfinished().Select(each => TopicRanges.Skip(each, $"Offsets before {scannedFrom[each]} were not searched. Specify a position.")));
        return Shares(offsets.ToDictionary(each => each.Key, each => (long)each.Value.Count), wanted)
            .Where(share => share.Value > 0).ToDictionary(share => share.Key, share => offsets[share.Key][^(int)share.Value]);

        List<TopicPartition> Unfinished()
        {
            var needed = offsets.Values.Sum(each => each.Count) < wanted ? wanted : wanted / ranges.Count;
            return [.. ranges.Keys.Where(each => scannedFrom[each] > ranges[each].Low && offsets[each].Count < needed)];
        }
    }

    /// <summary>An equal share for each partition. The longer partitions make up for the short ones.</summary>
    private static Dictionary<TopicPartition, long> Shares(Dictionary<TopicPartition, long> available, long wanted)
    {
        var shares = new Dictionary<TopicPartition, long>();
        foreach (var (partition, count) in available.OrderBy(each => each.Value))
        {
            wanted -= shares[partition] = Math.Min(count, wanted / (available.Count - shares.Count));
        }

        return shares;
    }
}
