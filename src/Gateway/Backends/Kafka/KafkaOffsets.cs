using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;
using static Quorate.Gateway.Backends.Kafka.OffsetPreviews;
using Offsets = System.Collections.Generic.Dictionary<Confluent.Kafka.TopicPartition, long>;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Plans the reset, the undo and the deletion of a group's offsets, and the deletion of a group.</summary>
internal sealed class KafkaOffsets(
    KafkaClient kafka, KafkaTopics topics, KafkaGroups groups, KafkaChecks checks, KafkaRecordLog records, GroupPoller poller)
{
    private const string HiddenOffsets =
        "Kafka also deletes any offsets in topics that its principal may not describe. "
        + "The preview cannot show those, and an undo cannot restore them.";

    /// <summary>Longer than the usual intervals of checkpoints, at which Flink and Spark commit.</summary>
    private static readonly TimeSpan Recently = TimeSpan.FromMinutes(15);

    public async Task<Plan> PlanResetAsync(string group, SystemActionRequest request, OffsetHistory history)
    {
        var topic = request.Topic!;
        var source = await checks.RequireSourceAsync(topic, request.Partition);
        if (request.To == ResetTargets.Previous)
        {
            return await PlanUndoAsync(group, request, source, history);
        }

        var after = AsPreviewed(Clamped(source, await OffsetsOfAsync(source, request.To!)), request.Preview);
        var (before, doubts) = await RequireChangeableAsync(group, request, history);
        var replaced = before.Where(each => after.ContainsKey(each.Key));
        var committedAt = await CommittedAtAsync(group, before, history);
        var change = await ChangeOfAsync(group, topic, replaced, after) with { CommittedAt = committedAt };
        var changes = ChangesOf(topic, change);
        var added = after.Keys.Except(before.Keys).ToList();
        string[] notice = added.Count > 0 && await WhyCannotDeleteAsync(group) is { } why
            ? [$"An undo cannot return {Partitions(added)} to having no commit. {why}"]
            : [history.Notice];

        // Retention may have passed a previewed offset. A consumer would treat a commit before the start as out of range.
        var commits = Clamped(source, after);
        if (OffsetRequests.TimeOf(request.To!) > kafka.Time.GetUtcNow())
        {
            notice = [$"{request.To} is in the future. Without such a record, the group moves to the end.", .. notice];
        }

        var isFromEarlierRelease = request.Preview?.Contains('.') == false;

        // Epochs never decrease, so their sum changes if a new leader has replaced the records that the preview counted.
        var targets = after.ToDictionary(each => each.Key.Partition.Value, each => each.Value);
        var (epochs, unread) = await records.ReadEpochsAsync(topic, targets);
        if (unread.Count > 0)
        {
            var partitions = Partitions([.. unread.Select(partition => new TopicPartition(topic, partition))]);
            notice = [$"The leader epochs of {partitions} could not be read, so a truncation after this preview would go unnoticed.", .. notice];
        }

        Task ApplyAsync() => groups.ResetAsync(group, commits, epochs);
        return new Plan(changes, () => history.ApplyAsync(group, new() { [topic] = change }, ApplyAsync))
        {
            Seen = changes.ConvertAll(each => each with { After = null }),
            IdSuffix = isFromEarlierRelease ? "" : $"{SuffixOf(after)}~{epochs.Values.Sum()}",
            Consequences =
                [.. Describe(source, before, after, []), .. Outside(source, request.To!), .. doubts, .. notice],
            Skipped = [.. source.OfflineGaps],
        };
    }

    public async Task<Plan> PlanDeleteAsync(string group, string topic, OffsetHistory history)
    {
        RequireCurrentBroker(SystemActions.DeleteOffsets);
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
        var change = await ChangeOfAsync(group, topic, before, []);
        Task ApplyAsync() => DeleteAsync(group, [.. before.Keys]);
        return new(ChangesOf(topic, change), () => history.ApplyAsync(group, new() { [topic] = change }, ApplyAsync))
        {
            Consequences =
            [
                $"The group loses its offsets in {Partitions([.. before.Keys])} of '{topic}'. "
                    + $"If it reads the topic again, it {AsConfigured}.",
                "The group keeps its offsets in other topics.",
                .. ReplayNotice(group),
                .. await ActivityAsync(group, before, history),
                history.Notice,
            ],
        };
    }

    public async Task<Plan> PlanDeleteGroupAsync(string group, OffsetHistory history)
    {
        RequireCurrentBroker(SystemActions.DeleteGroup);
        if (!(await groups.ListAsync()).ContainsKey(group))
        {
            throw Plan.Refuse($"The group '{group}' does not exist, or its coordinator did not list it.");
        }

        var doubts = await groups.RequireNoKnownMembersAsync(group);
        var committed = await groups.CommitsAsync(group, null);
        if (doubts.Length > 0 && committed.Count == 0)
        {
            doubts = [RequireStreamsGroup(group), .. doubts];
        }

        await checks.RequireOnGroupAsync(group, AclOperation.Delete);
        Dictionary<string, OffsetChange> deleted = [];
        foreach (var topic in committed.GroupBy(each => each.Key.Topic).OrderBy(each => each.Key, StringComparer.Ordinal))
        {
            deleted[topic.Key] = await ChangeOfAsync(group, topic.Key, topic, []);
        }

        var ofTopics = deleted.Count == 1 ? $"'{deleted.Keys.First()}'" : $"{deleted.Count} topics";
        string[] effects =
        [
            $"The group and its offsets in {Partitions([.. committed.Keys])} of {ofTopics} are deleted. "
                + $"If the group is used again, it {AsConfigured}.",
            .. ReplayNotice(group),
            .. await ActivityAsync(group, committed, history),
            $"{history.Notice} An undo restores one topic, and needs allow={SystemActions.ResetOffsets}.",
        ];
        List<SystemChange> changes = [new("group", group, null), .. deleted.SelectMany(each => ChangesOf(each.Key, each.Value))];
        return new(changes, () => history.ApplyAsync(group, deleted, () => new DeleteGroup(group).RequireAsync(kafka, "DeleteGroups")))
        {
            Seen = new object[] { changes, deleted.Values.Select(change => change.Log).ToList() },
            Objects = [.. deleted.Keys.Select(topic => RelatedObject.TopicOf(group, topic))],
            Consequences = [.. deleted.Count == 0 ? [] : effects, HiddenOffsets, .. doubts],
        };
    }

    private static Offsets Clamped(TopicRanges source, Offsets offsets) =>
        offsets.ToDictionary(each => each.Key, each => Clamp(source, each.Key, each.Value));

    private static Offsets Restore(OffsetChange undone, TopicRanges source, string? log)
    {
        var wanted = source.Ranges.Keys.Where(partition => undone.Before.ContainsKey(partition.Partition))
            .ToDictionary(partition => partition, partition => long.Parse(undone.Before[partition.Partition], CultureInfo.InvariantCulture));
        var isOtherLog = undone.Log is not null && log is not null && undone.Log != log;
        if (isOtherLog || wanted.Any(each => each.Value > source.Ranges[each.Key].High))
        {
            throw Plan.Refuse("The recorded offsets do not belong to this log. The topic was truncated, or deleted and created again.");
        }

        return wanted;
    }

    /// <summary>A share group also shows no offsets, but its deletion loses positions.</summary>
    /// <returns>What the preview must say.</returns>
    private string RequireStreamsGroup(string group)
    {
        if (!poller.UsesOffsets(group))
        {
            throw Plan.Refuse(
                $"The broker reports neither members nor offsets of '{group}', so the preview cannot show what is deleted. "
                + "Delete it with kafka-share-groups.sh or kafka-streams-groups.sh.");
        }

        return "The group has no offsets. Its internal topics or earlier offsets suggest a Kafka Streams group. "
            + "If it is a share group instead, it loses its positions, and no undo restores them.";
    }

    private async Task<Plan> PlanUndoAsync(string group, SystemActionRequest request, TopicRanges source, OffsetHistory history)
    {
        var topic = request.Topic!;
        var (undone, notes) = history.RequireUndoable(await history.FindAsync(group, topic), group, topic, request.Partition);
        var log = await LogOfAsync(topic);
        var wanted = Restore(undone, source, log);
        var (before, doubts) = await RequireChangeableAsync(group, request, history);
        var affected = undone.Partitions().ToHashSet();
        var emptied = source.Ranges.Keys.Where(each => affected.Contains(each.Partition)).Except(wanted.Keys).ToList();
        var deleted = emptied.FindAll(before.ContainsKey);
        if (deleted.Count > 0 && await WhyCannotDeleteAsync(group) is { } why)
        {
            var sentence = $"The undo cannot return {Partitions(deleted)} to having no commit. {why}";
            notes.Add(wanted.Count > 0 ? sentence : throw Plan.Refuse(sentence));
            emptied = [.. emptied.Except(deleted)];
            deleted = [];
        }

        if (wanted.Count + emptied.Count == 0)
        {
            throw Plan.Refuse("The partitions of the change are offline or did not respond.");
        }

        var after = AsPreviewed(Clamped(source, wanted), request.Preview);
        var replaced = before.Where(each => after.ContainsKey(each.Key) || deleted.Contains(each.Key));
        var undo = new OffsetChange(kafka.Time.GetUtcNow(), log, TextOf(replaced), TextOf(after))
        {
            CommittedAt = await CommittedAtAsync(group, before, history),
        };
        var restored = undone.Only([.. after.Keys.Concat(emptied).Select(each => each.Partition.Value)]);
        var changes = ChangesOf(topic, undo);
        return new(changes, () => history.UndoAsync(group, topic, restored, undo, ApplyAsync))
        {
            Seen = new object[] { changes, undone.At },
            IdSuffix = SuffixOf(after),
            Consequences =
                [.. Describe(source, before, after, deleted), .. UndoNotes(undone, undo, wanted, source), .. notes, .. doubts],
            Skipped = [.. source.OfflineGaps],
        };

        async Task ApplyAsync()
        {
            if (after.Count > 0)
            {
                await CommitAsync(group, topic, Clamped(source, after), undone.Epochs ?? []);
            }

            if (deleted.Count > 0)
            {
                await DeleteAsync(group, deleted);
            }
        }
    }

    private async Task<OffsetChange> ChangeOfAsync(
        string group, string topic, IEnumerable<KeyValuePair<TopicPartition, long>> replaced, Offsets after)
    {
        var before = TextOf(replaced);
        var epochs = before.Count == 0 ? null : (await records.CommittedAsync(group, topic, [.. before.Keys])).Epochs;
        var layout = await records.DescribeAsync(topic);
        return new(kafka.Time.GetUtcNow(), layout?.LogId, before, TextOf(after))
        {
            Epochs = epochs,
            Uncommitted = after.Count == 0 ? layout?.Partitions.Except(before.Keys).ToArray() : null,
        };
    }

    /// <summary>Commits with leader epochs, so that a consumer notices a later truncation.</summary>
    private async Task CommitAsync(string group, string topic, Offsets offsets, Dictionary<int, long> known)
    {
        var others = offsets.Where(each => !known.ContainsKey(each.Key.Partition))
            .ToDictionary(each => each.Key.Partition.Value, each => each.Value);
        await groups.ResetAsync(group, offsets, known.Concat(await records.EpochsAsync(topic, others)).ToDictionary());
    }

    /// <returns>The group's commits in the topic, and the reasons why a change may not last.</returns>
    private async Task<(Offsets Commits, string[] Doubts)> RequireChangeableAsync(
        string group, SystemActionRequest request, OffsetHistory history)
    {
        var doubts = await groups.RequireNoKnownMembersAsync(group);
        var commits = await CommitsAsync(group, request.Topic!);
        OffsetRequests.RequireGroup(group, request, commits.Count > 0);
        await checks.RequireCommitAsync(group, request.Topic!);
        return (commits, [.. doubts, .. await ActivityAsync(group, commits, history)]);
    }

    /// <summary>Kafka does not report the time of a commit. A consumer that assigns its partitions is not a member.</summary>
    /// <returns>When such a consumer was last seen to commit; null if it was not.</returns>
    private async Task<DateTimeOffset?> CommittedAtAsync(string group, Offsets commits, OffsetHistory history)
    {
        List<DateTimeOffset?> times = [];
        var moves = poller.MovesOf(group, commits, kafka.Time.GetUtcNow()).ToLookup(each => each.Key.Topic);
        foreach (var topic in commits.Keys.Select(partition => partition.Topic).Distinct())
        {
            // The offsets that an action has set are not those of a consumer.
            var last = await history.FindAsync(group, topic);
            var others = moves[topic].Where(each => last?.After.GetValueOrDefault(each.Key.Partition) != $"{commits[each.Key]}");
            times.AddRange([last?.CommittedAt, .. others.Select(each => (DateTimeOffset?)each.Value)]);
        }

        return times.Max();
    }

    private static string[] ReplayNotice(string group) => group == ReplayCheckpoints.Group
        ? ["The cluster also stores the progress of replays, and they continue from it. To restart one, reset its offsets."]
        : [];

    private async Task<string[]> ActivityAsync(string group, Offsets commits, OffsetHistory history)
    {
        var now = kafka.Time.GetUtcNow();
        if (await CommittedAtAsync(group, commits, history) is { } at && now - at < Recently)
        {
            return
            [
                $"The group has committed recently while no poll saw a member, last at {OffsetRequests.TextOf(at)}. "
                + "The consumer either left between two polls, or assigns its partitions. "
                + "If it is still running, its next commit overwrites this change. Stop it first.",
            ];
        }

        if (commits.Count == 0 || now - poller.Since >= Recently)
        {
            return [];
        }

        return
        [
            $"This gateway has watched the system only since {OffsetRequests.TextOf(poller.Since ?? now)}, so it cannot rule out "
            + "a running consumer that assigns its partitions.",
        ];
    }

    private async Task<string?> WhyCannotDeleteAsync(string group)
    {
        if (kafka.IsOld || kafka.SimulatedGroups is not null)
        {
            return "This broker cannot delete offsets.";
        }

        return await checks.IsDeniedOnGroupAsync(group, AclOperation.Delete)
            ? "The Kafka principal lacks Delete on the group."
            : null;
    }

    private void RequireCurrentBroker(string action)
    {
        if (kafka.IsOld)
        {
            throw Plan.Refuse($"This broker is too old for the action {action}.");
        }
    }

    private Task DeleteAsync(string group, List<TopicPartition> partitions) =>
        new DeleteOffsets(group, partitions).RequireAsync(kafka, "OffsetDelete");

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

        if (NamedOffsets(topic, to) is { } named)
        {
            return named;
        }

        var offset = to switch
        {
            ResetTargets.Earliest => 0,
            ResetTargets.Latest => long.MaxValue,
            _ => throw new InvalidArgumentException(
                "to",
                "'to' must be earliest, latest, previous, an offset, a position such as 0:17,1:4, "
                    + $"or a time such as 2026-05-01T12:30:00Z, but is '{to}'."),
        };
        return topic.Ranges.ToDictionary(range => range.Key, _ => offset);
    }
}
