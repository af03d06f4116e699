using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Finds the records of a topic that have the latest timestamps.</summary>
/// <remarks>
/// Kafka reads only forward, and not every offset has a record, so each partition is scanned backwards in growing windows.
/// Producers set the timestamps, so a new record can lie far before older ones. The broker's time index reveals such a record.
/// </remarks>
internal sealed class NewestRecords(KafkaTopics topics, Dictionary<TopicPartition, OffsetRange> ranges, int wanted)
{
    public const int RecordsPerRound = 20_000;

    private const int Growth = 16;
    private const int DenseGrowth = 3;
    private const int MaxRounds = 12;

    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(10);

    private readonly long _began = RealTime.Clock.GetTimestamp();
    private readonly long _share = (wanted / Math.Max(ranges.Count, 1)) + 1;
    private readonly Dictionary<TopicPartition, long> _scannedFrom =
        ranges.ToDictionary(each => each.Key, each => each.Value.Stable);
    private readonly Dictionary<TopicPartition, List<KafkaRecord>> _scanned =
        ranges.ToDictionary(each => each.Key, _ => new List<KafkaRecord>());
    private readonly Dictionary<TopicPartition, Error> _errors = [];

    /// <summary>The first offset of each partition that is newer than the oldest record found.</summary>
    private Dictionary<TopicPartition, long> _firstNewer = [];

    /// <summary>Newest first, and without their data.</summary>
    public List<KafkaRecord> Found { get; private set; } = [];

    /// <summary>The partitions in which newer records may remain.</summary>
    public List<SystemGap> Skipped { get; } = [];

    /// <summary>The time of the oldest record found; null if it has none.</summary>
    public DateTimeOffset? Since => Found.LastOrDefault()?.Time();

    public Dictionary<TopicPartition, long> Starts =>
        Found.GroupBy(record => record.Partition).ToDictionary(each => each.Key, each => each.Min(record => record.Offset));

    public async Task<NewestRecords> SearchAsync()
    {
        await ScanAsync();
        if (Found is [] && _errors.Count > 0)
        {
            throw new SystemFailure(Budget.GapOf("Fetch", _errors.Values.First().Reason));
        }

        var rest = new TopicRanges(ranges.Where(each => HasUnscanned(each.Key)).ToDictionary(), []);
        if (Since is { } since && rest.Ranges.Count > 0)
        {
            _firstNewer = await topics.OffsetsAtAsync(rest, since.AddMilliseconds(1), "newest");
            await ScanAsync();
        }

        Skipped.AddRange([.. rest.OfflineGaps, .. _errors.Select(each => TopicRanges.Skip(each.Key, each.Value.Reason))]);
        Skipped.AddRange(Unfinished().Union(ranges.Keys.Where(each => DistanceToNewer(each) > 0)).Select(each => TopicRanges.Skip(
            each, $"Offsets before {_scannedFrom[each]} were not searched, and can have later timestamps. Specify a position or a time.")));
        return this;
    }

    /// <summary>A window that is too large for one fetch is scanned again at a smaller size.</summary>
    private async Task ScanAsync()
    {
        var window = Growth * _share;
        for (var round = 0; round < MaxRounds && RealTime.Clock.GetElapsedTime(_began) < MaxDuration; round++)
        {
            var slices = Unfinished().ConvertAll(each => NextSlice(each, window));
            if (slices is [])
            {
                return;
            }

            var fetched = await topics.FetchAsync(new(slices, RecordsPerRound, AheadKiB: 256) { OmitsData = true });
            var records = fetched.Records.ToLookup(record => record.Partition);
            foreach (var slice in slices.ExceptBy(fetched.Rest.Select(rest => rest.Partition), each => each.Partition))
            {
                _scanned[slice.Partition].InsertRange(0, records[slice.Partition]);
                _scannedFrom[slice.Partition] = slice.From;
            }

            foreach (var (partition, error) in fetched.Errors)
            {
                _errors[partition] = error;
            }

            // Records with the same timestamp, or with none, are taken from the ends of the partitions in turn.
            Found = [.. _scanned.Values.SelectMany(each => each.Select((record, i) => (Record: record, Depth: each.Count - i)))
                .OrderByDescending(each => each.Record.UnixMs).ThenBy(each => each.Depth).Take(wanted)
                .Select(each => each.Record)];
            var wasTooLarge = fetched.Rest.Count > fetched.Errors.Count;
            window = wasTooLarge ? Math.Max(slices.Max(slice => slice.End - slice.From) / 4, 1) : window * Growth;
        }
    }

    private Slice NextSlice(TopicPartition partition, long window)
    {
        var end = _scannedFrom[partition];
        var count = _scanned[partition].Count;
        if (IsNewerInReach(partition))
        {
            window = Math.Min(window, DistanceToNewer(partition));
        }
        else if (count == ranges[partition].Stable - end)
        {
            // Every offset has had a record so far, and records can be large.
            window = Math.Min(window, Math.Min(Math.Max(count * DenseGrowth, _share), wanted - count));
        }

        return new(partition, Math.Max(end - window, ranges[partition].Low), end);
    }

    private List<TopicPartition> Unfinished()
    {
        var found = Found.ToHashSet();
        return [.. ranges.Keys.Where(each => HasUnscanned(each) && (IsNewerInReach(each) || MayContinue(_scanned[each])))];

        bool MayContinue(List<KafkaRecord> scanned) => scanned is [] || (scanned.Count < wanted && found.Contains(scanned[0]));
    }

    private bool HasUnscanned(TopicPartition partition) =>
        _scannedFrom[partition] > ranges[partition].Low && !_errors.ContainsKey(partition);

    private long DistanceToNewer(TopicPartition partition) =>
        _scannedFrom[partition] - Math.Max(_firstNewer.GetValueOrDefault(partition, long.MaxValue), ranges[partition].Low);

    private bool IsNewerInReach(TopicPartition partition) => DistanceToNewer(partition) is > 0 and <= RecordsPerRound;
}
