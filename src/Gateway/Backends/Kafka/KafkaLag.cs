using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Kafka.Calls;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Observes a group in each topic that it has committed in or that is assigned to a member.</summary>
internal static class KafkaLag
{
    public static ReaderObservation[] ObservationsOf(PolledGroup group, Dictionary<string, TopicMetadata> topics, LogPoller logs)
    {
        if (group.IsUnsupported)
        {
            return [WithoutTopics(group, SystemCaveats.UnsupportedGroup)];
        }

        if (group.Description is { Members: > 0, IsConsumer: true } && !group.Topics.Any())
        {
            return [WithoutTopics(group, SystemCaveats.NoCommit)];
        }

        return [.. group.Topics.Where(topics.ContainsKey).Select(topic => ObservationOf(group, topics[topic], logs))];
    }

    private static ReaderObservation WithoutTopics(PolledGroup group, string caveat) =>
        new(group.Name, ReaderObservation.Group, "", "records", group.Description!.Members, [])
        {
            IsUnread = true,
            Caveats = [caveat],
        };

    private static ReaderObservation ObservationOf(PolledGroup group, TopicMetadata topic, LogPoller logs)
    {
        var partitions = KafkaTopics.PartitionsOf(topic).ToList();
        var parts = partitions.Where(logs.Ranges.ContainsKey)
            .Select(each => PositionOf(each, group.Commits.TryGetValue(each, out var commit) ? commit : null, logs) with
            {
                Consumer = ConsumerOf(group.Description, each),
            }).ToList();
        var caveats = parts.Select(part => part.Caveat).Append(logs.IsDenied(topic.Topic) ? SystemCaveats.ReadDenied : null)
            .Append(IsUnassigned(group, topic.Topic) ? SystemCaveats.NotAssigned : null)
            .OfType<string>().Distinct().ToList();

        var isUnknown = partitions is [] || !partitions.TrueForAll(logs.IsCurrent);
        return new(group.Name, ReaderObservation.Group, topic.Topic, "records", group.Description?.Members, parts)
        {
            IsUnread = isUnknown,
            Caveats = caveats is [] ? null : caveats,
        };
    }

    /// <summary>No assignment is known during a rebalance, for a Streams group, and for consumers that do not join.</summary>
    private static string? ConsumerOf(KafkaGroup? group, TopicPartition partition) =>
        group?.Assignment.Count > 0 ? group.Assignment.GetValueOrDefault(partition) : PartitionObservation.AnyConsumer;

    /// <summary>During a rebalance no topic is assigned, which proves nothing.</summary>
    private static bool IsUnassigned(PolledGroup group, string topic) =>
        group.Description is { Members: > 0, Topics: [_, ..] assigned } && !assigned.Contains(topic);

    /// <summary>Records behind an open transaction count as lag, although a <c>read_committed</c> consumer cannot read them yet.</summary>
    private static PartitionObservation PositionOf(TopicPartition partition, long? commit, LogPoller logs)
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
        var cursor = commit?.ToString(CultureInfo.InvariantCulture) ?? PartitionObservation.NoCommit;
        return new(partition.Partition, next, end, probe?.Time, cursor)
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
