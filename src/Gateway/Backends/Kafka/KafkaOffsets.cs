using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Calls;
using Quorate.Gateway.Kafka.Worker;
using Offsets = System.Collections.Generic.Dictionary<Confluent.Kafka.TopicPartition, long>;

namespace Quorate.Gateway.Kafka;

/// <summary>Plans the reset, the undo and the deletion of a group's offsets in one topic.</summary>
internal sealed class KafkaOffsets(KafkaClient kafka, KafkaTopics topics, KafkaGroups groups, KafkaChecks checks, KafkaRecordLog records)
{
    private static Dictionary<int, string> TextOf(IEnumerable<KeyValuePair<TopicPartition, long>> offsets) =>
        offsets.ToDictionary(each => each.Key.Partition.Value, each => each.Value.ToString(CultureInfo.InvariantCulture));

    private static List<SystemChange> ChangesOf(string topic, OffsetChange change) =>
    [
        .. change.Before.Keys.Union(change.After.Keys).Order().Select(partition =>
            new SystemChange($"{topic}:{partition}", change.Before.GetValueOrDefault(partition), change.After.GetValueOrDefault(partition))),
    ];

    /// <summary>
    /// The end of a partition advances between the preview and the action. The preview's id carries its offsets, so that the action skips no
    /// record that the preview did not count.
    /// </summary>
    private static Offsets AsPreviewed(Offsets wanted, string? preview)
    {
        var previewed = preview?.Split('.')[1..] ?? [];
        if (previewed.Length != wanted.Count)
        {
            return wanted;
        }

        return wanted.OrderBy(each => each.Key.Partition.Value).Zip(previewed).ToDictionary(
            pair => pair.First.Key,
            pair => long.TryParse(pair.Second, NumberStyles.None, null, out var offset) ? Math.Min(offset, pair.First.Value) : pair.First.Value);
    }

    /// <summary>A partition without a commit counts from its start.</summary>
    private static List<string> Describe(TopicRanges source, Offsets before, Offsets after)
    {
        var moves = after.Select(each => Clamp(source, each.Key, each.Value) - Clamp(source, each.Key, before.GetValueOrDefault(each.Key)))
            .ToList();
        var sentences = OffsetRequests.Describe(moves.Where(move => move > 0).Sum(), -moves.Where(move => move < 0).Sum());
        if (moves.Exists(move => move != 0))
        {
            sentences.Add("The numbers count offsets. A topic with compaction or transactions has fewer records than offsets.");
        }

        return sentences;
    }

    private static Offsets Clamp(TopicRanges source, Offsets offsets) =>
        offsets.ToDictionary(each => each.Key, each => Clamp(source, each.Key, each.Value));

    private static long Clamp(TopicRanges source, TopicPartition partition, long offset) =>
        Math.Clamp(offset, source.Ranges[partition].Low, source.Ranges[partition].High);

    public async Task<Plan> PlanResetAsync(string group, SystemActionRequest request, OffsetHistory history)
    {
        var topic = request.Topic!;
        var source = await checks.RequireSourceAsync(topic, request.Partition);
        var log = await LogOfAsync(topic);
        var undone = request.To == ResetTargets.Previous ? await history.RequireAsync(group, topic) : null;
        var wanted = undone is null ? await OffsetsOfAsync(source, request.To!) : Restore(undone, source, log);
        var doubts = await groups.RequireNoKnownMembersAsync(group);
        var before = await CommitsAsync(group, topic);
        OffsetRequests.RequireGroup(group, request, before.Count > 0);
        await checks.RequireCommitAsync(group, topic);

        var after = AsPreviewed(Clamp(source, wanted), request.Preview);
        var replaced = before.Where(each => after.ContainsKey(each.Key));
        var change = new OffsetChange(kafka.Time.GetUtcNow(), log, TextOf(replaced), TextOf(after));
        var changes = ChangesOf(topic, change);
        var recorded = RemainderOf(undone, after) ?? WithStarts(change, source, isNewGroup: before.Count == 0);

        // Retention may have passed a previewed offset. A consumer would treat a commit before the start as out of range.
        var commits = Clamp(source, after);
        var isFromEarlierRelease = request.Preview?.Contains('.') == false;
        return new Plan(changes, () => history.ApplyAsync(group, topic, recorded, () => groups.ResetAsync(group, commits)))
        {
            Seen = changes.ConvertAll(each => each with { After = undone is null ? null : each.After }),
            IdSuffix = isFromEarlierRelease ? "" : string.Concat(changes.Select(each => $".{each.After}")),
            Consequences =
                [.. Describe(source, before, after), .. UndoNotes(undone, before, wanted, source), .. doubts, .. history.NoticeOf(recorded)],
            Skipped = [.. source.OfflineGaps],
        };
    }

    /// <summary>After an undo of some partitions, the others can still be undone.</summary>
    /// <returns>Null if no partition remains.</returns>
    private static OffsetChange? RemainderOf(OffsetChange? undone, Offsets restored)
    {
        var partitions = restored.Keys.Select(each => each.Partition.Value).ToHashSet();
        var rest = undone?.Before.Where(each => !partitions.Contains(each.Key)).ToDictionary();
        return rest is { Count: > 0 } ? undone! with { Before = rest } : null;
    }

    /// <summary>The preview counts a partition without a commit from its start, so an undo returns there.</summary>
    private static OffsetChange WithStarts(OffsetChange change, TopicRanges source, bool isNewGroup)
    {
        var starts = TextOf(source.Ranges.Select(each => KeyValuePair.Create(each.Key, each.Value.Low)));
        var before = change.After.Keys.ToDictionary(each => each, each => change.Before.GetValueOrDefault(each, starts[each]));
        return isNewGroup ? change : change with { Before = before };
    }

    private static Offsets Restore(OffsetChange undone, TopicRanges source, string? log)
    {
        var wanted = source.Ranges.Keys.Where(partition => undone.Before.ContainsKey(partition.Partition))
            .ToDictionary(partition => partition, partition => long.Parse(undone.Before[partition.Partition], CultureInfo.InvariantCulture));
        var isOtherLog = undone.Log is not null && log is not null && undone.Log != log;
        if (isOtherLog || wanted.Any(each => each.Value > source.Ranges[each.Key].High))
        {
            throw Plan.Refuse("The recorded offsets do not belong to this log. The topic was truncated, or deleted and created again.");
        }

        return wanted.Count > 0 ? wanted : throw Plan.Refuse("The group had no offsets in these partitions before the change.");
    }

    private static IEnumerable<string> UndoNotes(OffsetChange? undone, Offsets commits, Offsets wanted, TopicRanges source)
    {
        if (undone is null)
        {
            yield break;
        }

        var now = TextOf(commits);
        if (wanted.Keys.Any(each => now.GetValueOrDefault(each.Partition) != undone.After.GetValueOrDefault(each.Partition)))
        {
            yield return OffsetRequests.Moved(undone);
        }

        var expired = wanted.Sum(each => Math.Max(source.Ranges[each.Key].Low - each.Value, 0));
        if (expired > 0)
        {
            yield return $"Retention has deleted {OffsetRequests.Records(expired)} after the previous offsets. The group cannot read them.";
        }
    }

    public async Task<Plan> PlanDeleteAsync(string group, string topic, OffsetHistory history)
    {
        if (kafka.IsOld)
        {
            throw Plan.Refuse($"This broker is too old for the action {SystemActions.DeleteOffsets}.");
        }

        var before = await CommitsAsync(group, topic);
        if (before.Count == 0)
        {
            throw Plan.Refuse($"The group '{group}' has no offsets in '{topic}'.");
        }

        if ((await groups.DescribeAsync(group))?.Topics.Contains(topic) == true)
        {
            throw Plan.Refuse($"'{topic}' is assigned to a member of the group '{group}'. Stop that consumer first.");
        }

        await checks.RequireOnTopicAsync(topic, AclOperation.Read);
        await checks.RequireOnGroupAsync(group, AclOperation.Delete);
        var change = new OffsetChange(kafka.Time.GetUtcNow(), await LogOfAsync(topic), TextOf(before), []);
        var deletion = new DeleteOffsets(group, [.. before.Keys]);
        return new(ChangesOf(topic, change), () => history.ApplyAsync(group, topic, change, DeleteAsync))
        {
            Consequences =
            [
                $"The group keeps its offsets in other topics. If it reads '{topic}' again, it starts at the oldest or the latest record, "
                    + "as its consumers are configured.",
                .. history.NoticeOf(change),
            ],
        };

        Task DeleteAsync() => deletion.RequireAsync(kafka, "OffsetDelete");
    }

    private async Task<Offsets> CommitsAsync(string group, string topic)
    {
        var found = await topics.FindAsync(topic);
        return found is { Partitions: [_, ..] } ? await groups.CommitsAsync(group, [.. KafkaTopics.PartitionsOf(found)]) : [];
    }

    private async Task<string?> LogOfAsync(string topic) => (await records.DescribeAsync(topic))?.LogId;

    private async Task<Offsets> OffsetsOfAsync(TopicRanges topic, string to)
    {
        if (OffsetRequests.TimeOf(to) is { } time)
        {
            return await topics.OffsetsAtAsync(topic, time, "to");
        }

        var offset = to switch
        {
            ResetTargets.Earliest => 0,
            ResetTargets.Latest => long.MaxValue,
            _ when long.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out var number) => number,
            _ => throw new InvalidArgumentException(
                "to", $"'to' must be earliest, latest, previous, an offset or a time such as 2026-05-01T12:30:00Z, but is '{to}'."),
        };
        return topic.Ranges.ToDictionary(range => range.Key, _ => offset);
    }
}
