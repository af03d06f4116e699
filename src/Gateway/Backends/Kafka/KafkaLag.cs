using Confluent.Kafka;

namespace Quorate.Gateway.Kafka;

/// <summary>Computes the lag rows of a group: one for each topic that it has committed in or that is assigned to a member.</summary>
internal static class KafkaLag
{
    public static SystemLag[] RowsOf(PolledGroup group, Dictionary<string, TopicMetadata> topics, LogPoller logs)
    {
        SystemLag[] rows = [.. group.Topics.Where(topics.ContainsKey).Select(topic => RowOf(group, topics[topic], logs))];
        var unknown = group.IsUnsupported ? SystemCaveats.UnsupportedGroup
            : group.Description is { Members: > 0, IsConsumer: true } && !group.Topics.Any() ? SystemCaveats.NoCommit
            : null;
        return unknown is null ? rows : [new(group.Name, "group", SystemStates.Unknown, "", "records", group.Description!.Members, []) { Caveats = [unknown] }];
    }

    /// <summary>Applies commits that were read after the poll. The ends stay those of the poll, and so does the row's age.</summary>
    public static SystemLag WithCommits(SystemLag row, Dictionary<TopicPartition, long> commits)
    {
        var parts = row.Parts.Select(part => commits.TryGetValue(new(row.Reads, part.Partition), out var commit) ? At(part, commit) : part);
        var current = row with { Parts = [.. parts] };
        var hasCaughtUp = row.Behind > 0 && current is { Behind: 0, Lost: null, State: not SystemStates.Unknown };
        return hasCaughtUp
            ? current with
            {
                State = SystemStates.Ok,
                Severity = RowSeverities.Of(SystemStates.Ok),
                BehindSeconds = 0,
                IsAtLeast = false,
                CaughtUpInSeconds = null,
                Trend = row.Trend is { GrowthPerSecond: not null } trend
                    ? trend with { GrowthPerSecond = 0, EmptyInSeconds = null }
                    : row.Trend,
            }
            : current;

        static SystemPosition At(SystemPosition part, long commit) =>
            part.Cursor == $"{commit}" ? part : new(part.Partition, commit, Math.Max(part.End, commit), null, $"{commit}");
    }

    private static SystemLag RowOf(PolledGroup group, TopicMetadata topic, LogPoller logs)
    {
        var partitions = KafkaTopics.PartitionsOf(topic).ToList();
        var parts = partitions.Where(logs.Ranges.ContainsKey)
            .Select(each => PositionOf(each, group.Commits.TryGetValue(each, out var commit) ? commit : null, logs)).ToList();
        var caveats = parts.Select(part => part.Caveat).Append(logs.IsDenied(topic.Topic) ? SystemCaveats.ReadDenied : null)
            .Append(IsUnassigned(group, topic.Topic) ? SystemCaveats.NotAssigned : null)
            .OfType<string>().Distinct().ToList();

        // A group without any commit may be stuck, or may store its positions elsewhere.
        var isUnknown = partitions is [] || !partitions.TrueForAll(logs.IsCurrent)
            || (caveats.Contains(SystemCaveats.NoCommit) && !partitions.Exists(group.Commits.ContainsKey));
        return new(group.Name, "group", isUnknown ? SystemStates.Unknown : SystemStates.Ok, topic.Topic, "records", group.Description?.Members, parts)
        {
            Caveats = caveats is [] ? null : caveats,
        };
    }

    /// <summary>During a rebalance no topic is assigned, which proves nothing.</summary>
    private static bool IsUnassigned(PolledGroup group, string topic) =>
        group.Description is { Members: > 0, Topics: [_, ..] assigned } && !assigned.Contains(topic);

    /// <summary>Records behind an open transaction count as lag, although a <c>read_committed</c> consumer cannot read them yet.</summary>
    private static SystemPosition PositionOf(TopicPartition partition, long? commit, LogPoller logs)
    {
        var range = logs.Ranges[partition];
        var next = Math.Max(commit ?? 0, range.Low);
        var (probe, isDrained) = (logs.ProbeAt(partition, next), logs.IsDrained(partition, next));
        var isBlocked = isDrained && range.Stable < range.High && next < range.High;
        var end = isDrained && !isBlocked ? Math.Min(next, range.High) : range.High;

        // A consumer that has read a transaction commits the offset of its marker. Only a probe shows whether one remaining or deleted offset is a record.
        var atCommit = commit is { } offset ? logs.ProbeAt(partition, offset) : null;
        var deleted = Math.Max(range.Low - (atCommit?.Offset ?? commit ?? range.Low), 0);
        var mayBeMarker = logs.HasTransactions && commit > 0 && atCommit is null && deleted + end - next == 1;
        return new(partition.Partition, next, end, probe?.Time, commit?.ToString(CultureInfo.InvariantCulture) ?? "none")
        {
            LaterAt = probe is null && end > next ? logs.TimeAfter(partition, next) : null,
            OpenTransactionAt = isBlocked && next <= range.Stable ? range.Stable : null,
            Lost = deleted > 0 && !mayBeMarker ? deleted : null,
            Caveat = next > range.High && logs.IsCurrent(partition) ? SystemCaveats.CommitBeyondEnd
                : commit is null && end > next ? SystemCaveats.NoCommit
                : mayBeMarker || (commit == next && logs.IsDeferred(partition, next)) ? SystemCaveats.MayBeMarker
                : null,
        };
    }
}
