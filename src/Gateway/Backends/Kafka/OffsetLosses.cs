using Quorate.Gateway.Backends.Adapters;
using Offsets = System.Collections.Generic.Dictionary<Confluent.Kafka.TopicPartition, long>;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Counts the unread records of each group for a <see cref="LossGuard"/>.</summary>
internal static class OffsetLosses
{
    /// <summary>Bounds the length of a preview's id. Further partitions share these counts.</summary>
    private const int MaxParts = 64;

    /// <param name="kept">The first offset of each partition that the action would keep now.</param>
    /// <param name="isCertain">False if any of the records before those offsets can be lost, or none.</param>
    public static void Require(this LossGuard guard, FoundGroups found, Offsets kept, bool isCertain = true)
    {
        // Records arrive and age all the time. Counts are comparable only up to the offsets of the preview.
        var kind = isCertain ? "d" : "r";
        var bounds = OffsetPreviews.AsPreviewed(kept, guard.Reported(kind));
        var losing = found.Groups.FindAll(group => found.UnreadBy(group, isCertain ? kept : bounds) > 0);
        if (guard.IsPreview && (isCertain ? losing : found.Groups).Count > 0)
        {
            guard.Report(kind, OffsetPreviews.SuffixOf(kept));
        }

        // Progress in one partition must not hide a reset in another.
        var parts = bounds.GroupBy(each => each.Key.Partition.Value % MaxParts).OrderBy(part => part.Key)
            .Select(part => part.ToDictionary()).ToList();
        foreach (var group in losing)
        {
            var why = $"The group '{group.Name}' {(isCertain ? "would" : "could")} now lose unread records";
            guard.Require(kind + LossGuard.NameOf(group.Name), [.. parts.Select(part => found.UnreadBy(group, part))], why);
        }

        var unknown = found.Doubts.Count + found.Source.Offline.Count;
        if (unknown > 0)
        {
            guard.Require($"{kind}u", [unknown], "Some offsets cannot be read now, so a group could lose records");
        }
    }
}
