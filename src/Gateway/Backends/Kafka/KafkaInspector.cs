using System.Text;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Browses and searches a topic without joining a group. The result names every part of the topic that could not be read.</summary>
internal sealed class KafkaInspector(KafkaTopics topics, IRecordLog log, IRecordDecoder decoder) : ISystemInspector
{
    public async Task<SystemEntries> InspectAsync(Inspection inspection)
    {
        var topic = (inspection.What == Inspection.Messages ? await topics.RangesOfAsync(inspection.Target) : null) ?? throw inspection.NotHere();
        var (ranges, skipped) = (topic.Ranges, new List<SystemGap>());
        var cursor = LogCursor.Parse(inspection.Position);
        if (cursor.LogId is not null && cursor.LogId != await LogIdAsync(inspection))
        {
            skipped.Add(new(inspection.Target,
                "The position belongs to an earlier topic of this name. Reading restarted at the oldest record."));
            cursor = new("0");
        }

        var newest = inspection.WantsNewest ? await new NewestRecords(topics, ranges, inspection.Limit).SearchAsync() : null;
        var starts = newest?.Starts ?? await StartsAsync(inspection, cursor.Position, topic);
        var found = await FetchAsync(starts, ranges, inspection);
        var truncations = await TruncationsAsync(inspection.Target, cursor, starts, found);
        foreach (var jump in truncations)
        {
            var partition = new TopicPartition(inspection.Target, jump.Partition);
            skipped.Add(TopicRanges.Skip(
                partition, $"The partition was truncated before offset {jump.From}. Reading continued at {jump.To}."));
            starts[partition] = Math.Min(starts[partition], jump.To);
        }

        if (truncations.Count > 0)
        {
            found = await FetchAsync(starts, ranges, inspection);
        }

        if (newest is not null)
        {
            var wanted = newest.Found.Select(record => (record.Partition, record.Offset)).ToHashSet();
            found.Records.RemoveAll(record => !wanted.Contains((record.Partition, record.Offset)));
            skipped.AddRange(newest.Skipped);
        }

        var records = found.Records.ConvertAll(RawOf);
        var (taken, decode) = (0, await decoder.PrepareAsync(inspection.Target, records));
        for (; taken < found.Records.Count && !inspection.IsFull; taken++)
        {
            Add(inspection, records[taken], decode(records[taken]));
        }

        var next = string.Join(',', found.Records.Skip(taken).Select(record => (record.Partition, record.Offset))
            .Concat(found.Rest.Where(slice => !found.Errors.ContainsKey(slice.Partition)).Select(slice => (slice.Partition, Offset: slice.From)))
            .DistinctBy(each => each.Partition).Select(each => $"{each.Partition.Partition.Value}:{each.Offset}"));

        // The offset 0 for all partitions means their oldest records.
        var isExplicit = cursor.Position?.Contains(':') == true;
        skipped.AddRange([.. topic.OfflineGaps, .. topic.OpenTransactions, .. found.Errors.Select(each => TopicRanges.Skip(each.Key, each.Value.Reason))]);
        skipped.AddRange(starts.Where(start => start.Value > 0 || isExplicit)
            .Where(start => start.Value < ranges.GetValueOrDefault(start.Key).Low)
            .Select(start => TopicRanges.Skip(start.Key, $"Offsets {start.Value} to {ranges[start.Key].Low - 1} have been deleted.")));
        skipped.AddRange(starts.Where(start => isExplicit && ranges.ContainsKey(start.Key))
            .Where(start => start.Value > ranges[start.Key].High)
            .Select(start => TopicRanges.Skip(
            start.Key, $"Offset {start.Value} is beyond the end. The topic may have been created again.")));
        skipped.AddRange(inspection.Undecoded);
        var epochs = Truncations.EpochsAfter(cursor.Epochs, records.Take(taken));
        return inspection.Result("topic", next.Length > 0 ? next : null, topic.Offline is [] ? ranges.Values.Sum(range => range.High - range.Low) : null) with
        {
            Skipped = skipped is [] ? null : skipped,
            Cursor = next.Length > 0
                ? new LogCursor(next, cursor.LogId ?? await LogIdAsync(inspection)) { Epochs = epochs }.Format()
                : null,
        };
    }

    private async Task<List<OffsetJump>> TruncationsAsync(
        string topic, LogCursor cursor, Dictionary<TopicPartition, long> starts, Fetched found)
    {
        if (cursor.Epochs.Count == 0)
        {
            return [];
        }

        var from = starts.ToDictionary(each => each.Key.Partition.Value, each => each.Value);
        var request = new FetchRequest(topic, from, 0, 0, 0) { LogId = cursor.LogId };
        return await Truncations.FindAsync(log, request, cursor.Epochs, found.Records.ConvertAll(RawOf));
    }

    private async Task<string?> LogIdAsync(Inspection inspection) => (await log.DescribeAsync(inspection.Target))?.LogId;

    private async Task<Dictionary<TopicPartition, long>> StartsAsync(Inspection inspection, string? position, TopicRanges topic)
    {
        if (position is not (null or Positions.Earliest))
        {
            return PositionsOf(inspection, position, [.. topic.Ranges.Keys, .. topic.Offline]);
        }

        return inspection.From is { } time
            ? await topics.OffsetsAtAsync(topic, time, "from")
            : topic.Ranges.ToDictionary(each => each.Key, _ => 0L);
    }

    public static RawRecord RawOf(KafkaRecord record) =>
        new(record.Partition.Partition, record.Message.Key, record.Message.Value, record.Message.Headers, record.Offset, record.Time())
        {
            Epoch = record.Epoch,
        };

    private static void Add(Inspection inspection, RawRecord record, DecodedRecord decoded)
    {
        var texts = record.Headers.DistinctBy(header => header.Key).ToDictionary(header => header.Key, header => TextOf(header.Value) ?? "");
        inspection.Add(
            $"{record.Partition}:{record.Offset}", record.Value, record.At, TextOf(record.Key), texts, null, record.Value is null, record, decoded);
    }

    private static string? TextOf(byte[]? bytes) => bytes is null ? null : Encoding.UTF8.GetString(bytes.AsSpan(0, Math.Min(bytes.Length, Names.MaxBytes)));

    private static Dictionary<TopicPartition, long> PositionsOf(
        Inspection inspection, string position, HashSet<TopicPartition> partitions)
    {
        return long.TryParse(position, out var everywhere)
            ? partitions.ToDictionary(partition => partition, _ => everywhere)
            : position.Split(',').Select(Parse).DistinctBy(each => each.Partition).ToDictionary();

        (TopicPartition Partition, long Offset) Parse(string pair) =>
            pair.Split(':') is [var left, var right] && int.TryParse(left, out var id) && long.TryParse(right, out var offset)
            && partitions.TryGetValue(new(inspection.Target, id), out var partition)
                ? (partition, offset)
                : throw inspection.WrongPosition("an offset, or partition:offset pairs such as 0:17,2:40");
    }

    private async Task<Fetched> FetchAsync(Dictionary<TopicPartition, long> starts, Dictionary<TopicPartition, OffsetRange> ranges, Inspection inspection)
    {
        var slices = starts.Where(start => ranges.ContainsKey(start.Key))
            .Select(start => new Slice(start.Key, Math.Max(start.Value, ranges[start.Key].Low), ranges[start.Key].Stable));
        var found = await topics.FetchAsync(
            new([.. slices], inspection.IsSearch || inspection.WantsNewest ? Inspection.MaxScanned : inspection.Limit));
        return found.Records is [] && found.Errors.Values.FirstOrDefault() is { } error ? throw new SystemFailure(Budget.GapOf("Fetch", error.Reason)) : found;
    }
}
