using System.Text.RegularExpressions;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka;

/// <param name="Stable">The first offset of the oldest open transaction, or else <paramref name="High"/>.</param>
internal readonly record struct OffsetRange(long Low, long Stable, long High);

/// <summary>The offsets of a topic's readable partitions, and the partitions that could not be read.</summary>
internal sealed record TopicRanges(Dictionary<TopicPartition, OffsetRange> Ranges, List<TopicPartition> Offline)
{
    public IEnumerable<SystemGap> OfflineGaps => Offline.Select(partition => Skip(partition, "The partition is offline or did not respond."));

    public IEnumerable<SystemGap> OpenTransactions => Ranges.Where(each => each.Value.Stable < each.Value.High).Select(each => Skip(
        each.Key, $"Offsets {each.Value.Stable} to {each.Value.High - 1} cannot be read until the open transaction at {each.Value.Stable} ends."));

    public static SystemGap Skip(TopicPartition partition, string why) => new($"{partition.Topic}:{partition.Partition.Value}", why);
}

/// <summary>Reads the metadata, offsets and records of topics.</summary>
internal sealed partial class KafkaTopics(KafkaClient kafka)
{
    public const int PartitionsPerRequest = 2000;

    /// <summary>About this many of the newest records show the format of a topic that has no subject.</summary>
    private const int SampleSize = 100;

    /// <summary>Check a name before it is sent: the native library would cut it at a zero byte, and so address another topic.</summary>
    public static bool IsName(string topic) => topic.Length <= 249 && topic.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-');

    /// <summary>Whether the name is that of an internal topic of Kafka Streams.</summary>
    public static bool IsOfStreams(string topic) => StreamsSuffix().IsMatch(topic);

    public static IEnumerable<TopicPartition> PartitionsOf(TopicMetadata topic) =>
        topic.Partitions.Select(each => each.PartitionId).Order().Select(id => new TopicPartition(topic.Topic, id));

    /// <summary>One partition without a leader would block a request for all.</summary>
    public static IEnumerable<TopicPartition> Led(TopicMetadata topic) =>
        topic.Partitions.Where(each => each.Leader >= 0).Select(each => each.PartitionId).Order().Select(id => new TopicPartition(topic.Topic, id));

    /// <param name="topic">Null for all topics.</param>
    public Task<Metadata> MetadataAsync(string? topic) => kafka.AskAsync("Metadata", new GetMetadata(topic));

    /// <summary>Asks the broker that has just responded. A bootstrap connection has no broker id.</summary>
    /// <returns>Null if the cluster has no id.</returns>
    public async Task<string?> ClusterIdAsync(Metadata cluster)
    {
        if (kafka.IsOld || cluster.Brokers is [])
        {
            return null;
        }

        var broker = cluster.OriginatingBrokerId >= 0 ? cluster.OriginatingBrokerId : cluster.Brokers[0].BrokerId;
        return await kafka.AskAsync("DescribeCluster", new GetClusterId(broker));
    }

    /// <summary>An old broker would create a topic that is requested by name.</summary>
    public async Task<TopicMetadata?> FindAsync(string topic) => (await MetadataAsync(kafka.IsOld ? null : topic)).Topics.Find(it => it.Topic == topic) switch
    {
        { Error.Code: ErrorCode.TopicAuthorizationFailed } denied => throw new SystemFailure(Budget.GapOf($"Metadata {topic}", denied.Error.Reason)),
        var found => found,
    };

    /// <param name="partition">Null for all partitions.</param>
    /// <returns>Null if the topic does not exist.</returns>
    public async Task<TopicRanges?> RangesOfAsync(string topic, int? partition = null)
    {
        if (await FindAsync(topic) is not { Partitions: [_, ..] } found)
        {
            return null;
        }

        var ranges = await RangesAsync([.. Led(found).Where(IsWanted)]);
        return new(ranges, [.. PartitionsOf(found).Where(IsWanted).Except(ranges.Keys)]);

        bool IsWanted(TopicPartition each) => partition is null || each.Partition.Value == partition;
    }

    /// <summary>The last stable offset is read after the end, so that it is lower only while a transaction is open.</summary>
    public async Task<Dictionary<TopicPartition, OffsetRange>> RangesAsync(IReadOnlyList<TopicPartition> partitions)
    {
        var (starts, ends) = (await OffsetsAsync(partitions, ListOffsets.Earliest), await OffsetsAsync(partitions, ListOffsets.Latest));
        var stable = kafka.IsOld ? ends : await OffsetsAsync(partitions, ListOffsets.Latest, IsolationLevel.ReadCommitted);
        return partitions.Where(each => starts.ContainsKey(each) && ends.ContainsKey(each) && stable.ContainsKey(each))
            .ToDictionary(each => each, each => new OffsetRange(starts[each], stable[each], Math.Max(ends[each], stable[each])));
    }

    /// <summary>The first offsets at or after a time, or else the ends. Partitions that fail are added to the topic's offline ones.</summary>
    /// <param name="field">The request field that contains the time.</param>
    public async Task<Dictionary<TopicPartition, long>> OffsetsAtAsync(TopicRanges topic, DateTimeOffset time, string field)
    {
        var found = kafka.IsOld
            ? throw new InvalidArgumentException(field, $"'{field}' is a time, but this broker does not store record timestamps.")
            : await OffsetsAsync([.. topic.Ranges.Keys], Math.Max(time.ToUnixTimeMilliseconds(), 0));
        topic.Offline.AddRange(topic.Ranges.Keys.Except(found.Keys));
        return found.ToDictionary(each => each.Key, each => each.Value < 0 ? topic.Ranges[each.Key].High : each.Value);
    }

    /// <summary>Reads the last records of the partitions in one bounded fetch. The newest come first.</summary>
    public async Task<List<RawRecord>> SampleAsync(string topic)
    {
        var ranges = (await RangesOfAsync(topic))?.Ranges ?? [];
        var filled = ranges.Where(each => each.Value.Low < each.Value.Stable).Take(SampleSize).ToList();

        // The last offset can be the marker of a transaction.
        var depth = (SampleSize / Math.Max(filled.Count, 1)) + 1;
        var slices = filled.ConvertAll(
            each => new Slice(each.Key, Math.Max(each.Value.Stable - depth, each.Value.Low), each.Value.Stable));
        var found = await FetchAsync(new(slices, depth * slices.Count));
        if (found is { Records: [], Rest: [_, ..] })
        {
            throw new SystemFailure(
                Budget.GapOrTimeout("Fetch", found.Errors.Values.FirstOrDefault()?.Reason));
        }

        return [.. found.Records.OrderByDescending(each => (each.UnixMs, each.Offset)).Select(KafkaInspector.RawOf)];
    }

    /// <summary>Leaves out empty slices.</summary>
    public async Task<Fetched> FetchAsync(FetchRecords fetch) => fetch.Slices.Where(slice => slice.From < slice.End).ToList() is [_, ..] slices
        ? await kafka.AskAsync("Fetch", fetch with { Slices = slices })
        : new([], [], []);

    /// <summary>A foreign-key join has two topics. Their names are generated unless the join has a name.</summary>
    [GeneratedRegex(
        "-(?:changelog|repartition|subscription-(?:registration|response)-topic"
        + @"|KTABLE-FK-JOIN-SUBSCRIPTION-(?:REGISTRATION|RESPONSE)-[0-9]+-topic)\z")]
    private static partial Regex StreamsSuffix();

    private async Task<Dictionary<TopicPartition, long>> OffsetsAsync(
        IReadOnlyList<TopicPartition> partitions, long at, IsolationLevel isolation = IsolationLevel.ReadUncommitted) =>
        partitions is [] ? [] : await kafka.AskAsync("ListOffsets", new ListOffsets(partitions, at, isolation));
}
