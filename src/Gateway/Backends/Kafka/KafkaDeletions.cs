using Confluent.Kafka.Admin;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;
using static Quorate.Gateway.Backends.Kafka.OffsetPreviews;
using Offsets = System.Collections.Generic.Dictionary<Confluent.Kafka.TopicPartition, long>;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>
/// Plans the deletion of records and of a topic. Neither deletes a record that its preview did not count.
/// </summary>
internal sealed class KafkaDeletions(
    KafkaClient kafka, KafkaTopics topics, KafkaChecks checks, TopicGroups groups, KafkaRecordLog log,
    KafkaMonitor monitor, StreamsApplications streams)
{
    private const string LosesState = "can lose state";

    private static readonly TimeSpan Recently = TimeSpan.FromHours(1);

    public async Task<Plan> PlanRecordsAsync(string topic, SystemActionRequest request, LossGuard guard)
    {
        var source = await checks.RequireSourceAsync(topic, request.Partition);
        var wanted = await FirstKeptAsync(source, request.To!);
        await checks.RequireOnTopicAsync(topic, AclOperation.Delete);
        var settings = await checks.SettingsOfAsync(topic);
        var policy = settings.GetValueOrDefault(SettingChange.Policy) ?? "";
        if (policy.Contains("compact", StringComparison.Ordinal)
            && !policy.Contains("delete", StringComparison.Ordinal))
        {
            throw Plan.Refuse("Kafka deletes the records of a compacted topic only if cleanup.policy includes delete, "
                + $"but '{topic}' has '{policy}'.");
        }

        // The records of an open transaction arrive only when it commits.
        var readable = wanted.ToDictionary(
            each => each.Key, each => Math.Min(each.Value, source.Ranges[each.Key].Stable));
        var bounds = AsPreviewed(readable, request.Preview);
        var kept = bounds.Where(each => each.Value > source.Ranges[each.Key].Low).ToDictionary();
        List<SystemGap> skipped =
            [.. source.OfflineGaps, .. wanted.Except(readable).Any() ? source.OpenTransactions : []];
        if (kept.Count == 0)
        {
            var why = skipped is [var first, ..] ? $" {first.Request}: {first.Why}" : "";
            throw Plan.Refuse($"'{topic}' has no records to delete before {request.To}.{why}");
        }

        // A later epoch shows that a new leader has replaced the records that the preview counted.
        var (epochs, _) = await log.ReadEpochsAsync(
            topic, kept.ToDictionary(each => each.Key.Partition.Value, each => each.Value));

        // A group that has committed only in other partitions also reads this one.
        var whole = request.Partition is null ? source : await checks.RequireSourceAsync(topic, null);
        var readers = await groups.ReadAsync(topic, whole) with { Source = source };
        guard.Require(readers, kept);
        var count = kept.Sum(each => each.Value - source.Ranges[each.Key].Low);
        var total = kept.Keys.Sum(partition => source.Ranges[partition].High - source.Ranges[partition].Low);
        var changes = kept.OrderBy(each => each.Key.Partition.Value).Select(
            each => new SystemChange(
                $"{topic}:{each.Key.Partition.Value}", $"{source.Ranges[each.Key].Low}", $"{each.Value}"));
        return new([.. changes], () => new DeleteRecords(kept).RequireAsync(kafka, "DeleteRecords"))
        {
            // Retention moves the starts, which only reduces what is deleted.
            Seen = new object[] { TextOf(bounds).OrderBy(each => each.Key).ToList(), epochs.Values.Sum() },
            IdSuffix = SuffixOf(bounds),
            Consequences =
            [
                $"Kafka permanently deletes {OffsetRequests.Records(count)} in {Partitions([.. kept.Keys])}, and keeps "
                    + $"{OffsetRequests.Records(total - count)} there. Records that arrive after the preview stay.",
                .. readers.Unread(kept),
                .. await streams.OfOwnerAsync(topic, LosesState),
                CountsOffsets,
            ],
            Skipped = skipped,
        };
    }

    public async Task<Plan> PlanTopicAsync(string topic, LossGuard guard)
    {
        var source = await checks.RequireSourceAsync(topic, null);
        if (source.Offline is [_, ..])
        {
            throw Plan.Refuse($"The records in {Partitions(source.Offline)} of '{topic}' cannot be counted, "
                + "because no leader responded.");
        }

        await checks.RequireOnTopicAsync(topic, AclOperation.Delete);
        var ends = source.Ranges.ToDictionary(each => each.Key, each => each.Value.High);
        var count = source.Ranges.Values.Sum(range => range.High - range.Low);
        var readers = await groups.ReadAsync(topic, source);
        guard.Require(readers, ends);
        var newest = await new Reading(default).OrGapAsync(new NewestRecords(topics, source.Ranges, 1).SearchAsync());
        List<SystemChange> changes =
            [new("topic", topic, null), new("partitions", $"{ends.Count}", null), new("records", $"{count}", null)];
        var names = readers.Groups.Select(group => group.Name).Order(StringComparer.Ordinal).ToList();
        return new(changes, () => new DeleteTopic(topic).RequireAsync(kafka, "DeleteTopics"))
        {
            // Before Kafka 2.8 a topic has no id, so only its records distinguish it from an earlier one.
            Seen = new object?[] { SuffixOf(ends), newest?.Since, names },
            Consequences =
            [
                $"Kafka permanently deletes the topic, its settings and {OffsetRequests.Records(count)}.",
                await LastWriteAsync(topic, source, newest?.Since),
                .. readers.All(ends),
                .. await streams.OfOwnerAsync(topic, LosesState),
                .. await streams.OfReadersAsync(topic, "It shuts down when its topic is missing.", readers),
                "If the broker creates topics automatically, a client that still uses the name creates an empty topic.",
                CountsOffsets,
            ],
        };
    }

    private async Task<Offsets> FirstKeptAsync(TopicRanges source, string to)
    {
        if (OffsetRequests.TimeOf(to) is { } time)
        {
            return await topics.OffsetsAtAsync(source, time, "to");
        }

        if (to == ResetTargets.Latest)
        {
            return source.Ranges.ToDictionary(each => each.Key, each => each.Value.High);
        }

        var named = NamedOffsets(source, to) ?? [];
        ActionRequests.Require(
            named.Count > 0, "to",
            "must be latest, an offset, a position such as 0:17,1:4, "
                + $"or a time such as 2026-05-01T12:30:00Z, but is '{to}'");
        foreach (var (partition, offset) in named)
        {
            // A time in epoch milliseconds would otherwise delete everything.
            var range = source.Ranges[partition];
            ActionRequests.Require(
                offset <= range.High, "to",
                $"is beyond the end of partition {partition.Partition.Value}, which is {range.High}. "
                + "Give one 'partition', latest for all records, or a time such as 2026-05-01T12:30:00Z");
        }

        return named;
    }

    /// <summary>Producers set the timestamps, so the ends that the polls have seen count too.</summary>
    private async Task<string> LastWriteAsync(string topic, TopicRanges source, DateTimeOffset? newest)
    {
        var since = kafka.Time.GetUtcNow() - Recently;
        var recent = await topics.OffsetsAtAsync(source, since, "target");
        var hasGrown = monitor.HasGrown(topic, source.Ranges.Values.Sum(range => range.High), since);
        var last = newest is { } at ? $" Its newest record has the timestamp {OffsetRequests.TextOf(at)}." : "";
        if (source.OpenTransactions.Any())
        {
            last = " A transaction is open, so its newest records cannot be read.";
        }

        if (recent.Any(each => each.Value < source.Ranges[each.Key].High) || hasGrown)
        {
            return $"The topic was written within the last hour.{last} "
                + "Stop its producers: another write invalidates this preview.";
        }

        return source.Offline is []
            ? $"No record has a timestamp within the last hour.{last}"
            : "Some partitions did not respond, so the topic may have been written recently.";
    }
}
