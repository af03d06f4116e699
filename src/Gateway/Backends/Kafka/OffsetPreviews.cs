using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Offsets = System.Collections.Generic.Dictionary<Confluent.Kafka.TopicPartition, long>;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>The changes and sentences in the previews of Kafka's offset actions.</summary>
internal static class OffsetPreviews
{
    public const string AsConfigured = "starts at the oldest or the latest record, as its consumers are configured";
    public const string CountsOffsets =
        "The numbers count offsets. A topic with compaction or transactions has fewer records than offsets.";

    public static Dictionary<int, string> TextOf(IEnumerable<KeyValuePair<TopicPartition, long>> offsets) =>
        offsets.ToDictionary(each => each.Key.Partition.Value, each => each.Value.ToString(CultureInfo.InvariantCulture));

    public static List<SystemChange> ChangesOf(string topic, OffsetChange change) =>
    [
        .. change.Partitions().Except(change.Uncommitted ?? []).Select(partition =>
            new SystemChange($"{topic}:{partition}", change.Before.GetValueOrDefault(partition), change.After.GetValueOrDefault(partition))),
    ];

    /// <summary>
    /// The end of a partition advances between the preview and the action. The preview's id carries its offsets, so
    /// that the action skips or deletes no record that the preview did not count.
    /// </summary>
    public static Offsets AsPreviewed(Offsets wanted, string? preview)
    {
        var previewed = preview?.Split('.')[1..] ?? [];
        if (previewed.Length != wanted.Count)
        {
            return wanted;
        }

        return wanted.OrderBy(each => each.Key.Partition.Value).Zip(previewed).ToDictionary(
            pair => pair.First.Key,
            pair => long.TryParse(pair.Second, NumberStyles.None, null, out var offset)
                ? Math.Min(offset, pair.First.Value)
                : pair.First.Value);
    }

    public static string SuffixOf(Offsets after) =>
        string.Concat(TextOf(after).OrderBy(each => each.Key).Select(each => $".{each.Value}"));

    /// <summary>Reads one offset for all partitions, or a position such as <c>0:17,1:4</c> for some.</summary>
    /// <returns>Null if the text is neither.</returns>
    public static Offsets? NamedOffsets(TopicRanges source, string to)
    {
        if (long.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
        {
            return source.Ranges.ToDictionary(each => each.Key, _ => offset);
        }

        if (Positions.Parse(to) is not { Count: > 0 } named)
        {
            return null;
        }

        var readable = source.Ranges.Keys.ToDictionary(each => each.Partition.Value);
        foreach (var partition in named.Keys)
        {
            ActionRequests.Require(
                readable.ContainsKey(partition), "to",
                $"names partition {partition}, which does not exist, is offline or differs from 'partition'");
        }

        return named.ToDictionary(each => readable[each.Key], each => each.Value);
    }

    /// <summary>Says where an offset that the request names is outside the log.</summary>
    public static IEnumerable<string> Outside(TopicRanges source, string to)
    {
        var named = NamedOffsets(source, to) ?? [];
        var beyond = named.Keys.Where(each => named[each] > source.Ranges[each].High).ToList();
        if (beyond.Count > 0)
        {
            yield return $"Offset {to} is beyond the end of {Partitions(beyond)}, so the group moves to the "
                + "end there. A number is always an offset. Write a time as 2026-05-01T12:30:00Z.";
        }

        var deleted = named.Keys.Where(each => named[each] < source.Ranges[each].Low).ToList();
        if (deleted.Count > 0)
        {
            yield return $"Offset {to} is before the start of {Partitions(deleted)}, "
                + "so the group moves to the start there.";
        }
    }

    public static long Clamp(TopicRanges source, TopicPartition partition, long offset) =>
        Math.Clamp(offset, source.Ranges[partition].Low, source.Ranges[partition].High);

    /// <summary>
    /// The consumers' settings decide where a partition without a commit starts, so it also has its own sentence.
    /// </summary>
    /// <param name="deleted">The partitions that lose their commit.</param>
    public static List<string> Describe(TopicRanges source, Offsets before, Offsets after, List<TopicPartition> deleted)
    {
        var moves = after.Keys.Where(before.ContainsKey)
            .Select(each => Clamp(source, each, after[each]) - Clamp(source, each, before[each]))
            .ToList();
        var added = after.Keys.Except(before.Keys).ToList();
        var skippedInAdded = added.Sum(each => Clamp(source, each, after[each]) - source.Ranges[each].Low);
        var allSkipped = moves.Where(move => move > 0).Sum() + skippedInAdded;
        var repeated = -moves.Where(move => move < 0).Sum();

        // In a partition that loses its commit, the group can skip or repeat further records.
        List<string> sentences = [];
        if (moves.Count > 0 && (deleted.Count == 0 || allSkipped + repeated > 0))
        {
            sentences = OffsetRequests.Describe(allSkipped, repeated, deleted.Count > 0 ? "at least " : "");
        }

        if (added.Count > 0)
        {
            var read = OffsetRequests.Records(added.Sum(each => source.Ranges[each].High - Clamp(source, each, after[each])));
            var skipped = OffsetRequests.Records(skippedInAdded);
            var ofTotal = moves.Count > 0 && skippedInAdded > 0 ? " of that total" : "";
            sentences.Add($"The group has no commit in {Partitions(added)}. "
                + $"There it will read {read}, and skip {skipped}{ofTotal}.");
        }

        if (deleted.Count > 0)
        {
            var held = OffsetRequests.Records(deleted.Sum(each => source.Ranges[each].High - source.Ranges[each].Low));
            sentences.Add($"The group will again have no commit in {Partitions(deleted)}, with {held}. There it {AsConfigured}.");
        }

        if (moves.Exists(move => move != 0) || added.Count + deleted.Count > 0)
        {
            sentences.Add(CountsOffsets);
        }

        return sentences;
    }

    /// <param name="wanted">The offsets to restore, before retention is considered.</param>
    public static IEnumerable<string> UndoNotes(OffsetChange undone, OffsetChange undo, Offsets wanted, TopicRanges source)
    {
        if (undo.Before.Any(each => each.Value != undone.After.GetValueOrDefault(each.Key)))
        {
            yield return OffsetRequests.Moved(undone);
        }

        var expired = wanted.Sum(each => Math.Max(source.Ranges[each.Key].Low - each.Value, 0));
        if (expired > 0)
        {
            yield return $"Retention has deleted {OffsetRequests.Records(expired)} after the previous offsets. The group cannot read them.";
        }

        if (wanted.Count > 0)
        {
            yield return "The undo does not restore the metadata that a consumer committed with the offsets.";
        }
    }

    public static string Partitions(List<TopicPartition> partitions) =>
        partitions is [var only] ? $"partition {only.Partition.Value}" : $"{partitions.Count} partitions";
}
