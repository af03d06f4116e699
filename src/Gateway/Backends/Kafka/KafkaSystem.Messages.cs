using System.Text;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Kafka;

internal sealed partial class KafkaSystem
{
    public async Task<SystemEntries> InspectAsync(Inspection inspection)
    {
        var ranges = inspection.What == Inspection.Messages && await RangesOfAsync(inspection.Target) is { Count: > 0 } found ? found : throw inspection.NotHere();
        var starts = inspection.Position is not null ? PositionsOf(inspection, ranges.Keys)
            : inspection.From is { } time ? await OffsetsAtAsync(ranges, time, "from")
            : inspection.WantsNewest ? Newest(ranges, inspection.Limit)
            : ranges.ToDictionary(range => range.Key, _ => 0L);
        var parts = starts.Select(start => (new TopicPartitionOffset(start.Key, Math.Max(start.Value, ranges[start.Key].Low)), ranges[start.Key].Stable));
        var rest = await FetchAsync(parts, aheadKiB: 64, record =>
        {
            var headers = record.Message.Headers?.DistinctBy(header => header.Key).ToDictionary(header => header.Key, header => TextOf(header.GetValueBytes()) ?? "");
            inspection.Add($"{record.Partition.Value}:{record.Offset.Value}", record.Message.Value, TimeOf(record), TextOf(record.Message.Key), headers);
            return !inspection.IsDone;
        });
        var next = string.Join(',', rest.Select(each => $"{each.Partition.Value}:{each.Offset.Value}"));
        return inspection.Result("topic", next.Length > 0 ? next : null, ranges.Values.Sum(range => range.High - range.Low));
    }

    private static string? TextOf(byte[]? bytes) => bytes is null ? null : Encoding.UTF8.GetString(bytes.AsSpan(0, Math.Min(bytes.Length, Names.MaxBytes)));

    /// <summary>Producers say the time, some of them in other units.</summary>
    private static DateTimeOffset? TimeOf(ConsumeResult<byte[]?, byte[]?> record) =>
        record.Message.Timestamp.UnixTimestampMs is > 0 and var ms && ms < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? DateTimeOffset.FromUnixTimeMilliseconds(ms) : null;

    /// <summary>An equal share of each partition; what a short one lacks, the longer ones make up.</summary>
    private static Dictionary<TopicPartition, long> Newest(Dictionary<TopicPartition, OffsetRange> ranges, long wanted)
    {
        var starts = new Dictionary<TopicPartition, long>();
        foreach (var (partition, range) in ranges.OrderBy(each => each.Value.Stable - each.Value.Low))
        {
            starts[partition] = Math.Max(range.Low, range.Stable - (wanted / (ranges.Count - starts.Count)));
            wanted -= range.Stable - starts[partition];
        }

        return starts;
    }

    private static Dictionary<TopicPartition, long> PositionsOf(Inspection inspection, ICollection<TopicPartition> partitions) => long.TryParse(inspection.Position, out var everywhere)
        ? partitions.ToDictionary(partition => partition, _ => everywhere)
        : inspection.Position!.Split(',').Select(part =>
            part.Split(':') is [var left, var right] && int.TryParse(left, out var id) && long.TryParse(right, out var offset) && partitions.Contains(new(inspection.Target, id))
                ? (Partition: new TopicPartition(inspection.Target, id), offset)
                : throw inspection.WrongPosition("an offset, or partition:offset pairs such as 0:17,2:40")).DistinctBy(each => each.Partition).ToDictionary();

    /// <summary>Looked up among all topics: an old broker creates one that is asked for by name.</summary>
    private async Task<TopicMetadata?> TopicAsync(string topic) => (await MetadataAsync(IsOld ? null : topic)).Topics.Find(each => each.Topic == topic) switch
    {
        { Error.Code: ErrorCode.TopicAuthorizationFailed } denied => throw new SystemFailure(Budget.GapOf($"Metadata {topic}", denied.Error.Reason)),
        var found => found,
    };

    /// <returns>None when there is no such topic.</returns>
    private async Task<Dictionary<TopicPartition, OffsetRange>> RangesOfAsync(string topic) =>
        await TopicAsync(topic) is { } found && Led(found).ToList() is [_, ..] partitions ? await RangesAsync(partitions) : [];

    /// <summary>The first records at a time or later; the end where there is none.</summary>
    private async Task<Dictionary<TopicPartition, long>> OffsetsAtAsync(
        Dictionary<TopicPartition, OffsetRange> ranges, DateTimeOffset time, string field) => IsOld
        ? throw new InvalidArgumentException(field, $"'{field}' is a time, but this broker does not store record timestamps.")
        : (await OffsetsAsync([.. ranges.Keys], OffsetSpec.ForTimestamp(Math.Max(time.ToUnixTimeMilliseconds(), 0))))
            .ToDictionary(each => each.Key, each => each.Value < 0 ? ranges[each.Key].High : each.Value);

    /// <summary>Reads stretches of partitions without joining a group or committing, for as long as one request may take.</summary>
    /// <param name="take">Says whether more are wanted. Where a stretch ends in a gap, it gets the record behind it.</param>
    /// <returns>Where those go on that were not read to their end.</returns>
    private async Task<List<TopicPartitionOffset>> FetchAsync(IEnumerable<(TopicPartitionOffset From, long End)> stretches, int aheadKiB, Predicate<ConsumeResult<byte[]?, byte[]?>> take)
    {
        var open = stretches.Where(each => each.From.Offset.Value < each.End).ToDictionary(each => each.From.TopicPartition);
        return open.Count == 0 ? [] : await budget.AskAsync("Fetch", limit => KafkaConnection.Blocking(() =>
        {
            using var reader = _kafka.CreateReader(aheadKiB, waitMs: 50);
            reader.Assign(open.Values.Select(each => each.From));
            for (var wantsMore = true; wantsMore && open.Count > 0 && !limit.IsCancellationRequested;)
            {
                if (KafkaConnection.Read(reader, 50) is { } record && open.Remove(record.TopicPartition, out var stretch))
                {
                    wantsMore = record.IsPartitionEOF || take(record);
                    if (record.IsPartitionEOF || record.Offset.Value + 1 >= stretch.End)
                    {
                        reader.Pause([record.TopicPartition]);
                    }
                    else
                    {
                        open[record.TopicPartition] = (new(record.TopicPartition, record.Offset + 1), stretch.End);
                    }
                }
            }

            return open.Values.Select(each => each.From).ToList();
        }));
    }
}
