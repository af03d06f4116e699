using Confluent.Kafka;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Kafka;

/// <summary>Estimates what a new retention deletes. Counts are upper bounds: Kafka deletes whole segments, and not every offset has a record.</summary>
internal sealed class KafkaRetention(KafkaTopics topics, KafkaMonitor monitor, TimeProvider time)
{
    public const string Policy = "cleanup.policy";

    private const int NamedGroups = 10;

    /// <param name="settings">The topic's current settings.</param>
    public async Task<(List<string> Consequences, List<SystemGap> Skipped)> ForecastAsync(
        string topic, Dictionary<string, string?> settings, SystemActionRequest request)
    {
        if (settings.GetValueOrDefault(Policy)?.Contains("delete") == false)
        {
            return (["The topic's cleanup.policy does not include delete, so the retention has no effect."], []);
        }

        var (consequences, skipped) = (new List<string>(), new List<SystemGap>());
        if (IsLower(request.RetentionMs, TopicRequests.RetentionMs))
        {
            var source = await topics.RangesOfAsync(topic) ?? throw Plan.Refuse($"The topic '{topic}' does not exist.");
            var now = time.GetUtcNow().ToUnixTimeMilliseconds();
            var cutoff = DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(now - request.RetentionMs!.Value, 0));
            consequences.AddRange(Expiring(topic, source, await topics.OffsetsAtAsync(source, cutoff, "retentionMs")));
            skipped.AddRange(source.OfflineGaps);
        }

        if (IsLower(request.RetentionBytes, TopicRequests.RetentionBytes))
        {
            consequences.Add("Kafka permanently deletes the oldest records of each partition above the size limit, even if they are unread. "
                + "The gateway cannot read the size of a partition.");
        }

        if (consequences is [])
        {
            consequences.Add("The change deletes no records. The topic can use more disk space.");
        }

        return (consequences, skipped);

        bool IsLower(long? limit, string setting) => limit >= 0
            && !(long.TryParse(settings.GetValueOrDefault(setting), CultureInfo.InvariantCulture, out var current) && current >= 0 && current <= limit);
    }

    /// <param name="kept">The first offset of each partition that is within the new retention.</param>
    private IEnumerable<string> Expiring(string topic, TopicRanges source, Dictionary<TopicPartition, long> kept)
    {
        var expired = kept.Sum(each => Math.Max(each.Value - source.Ranges[each.Key].Low, 0));
        yield return expired > 0 ? $"Kafka permanently deletes up to {expired} records that are older than the new retention."
            : source.Offline is [] ? "No record is older than the new retention yet. Kafka permanently deletes records when they reach that age."
            : "Kafka permanently deletes the records that are older than the new retention. Some partitions could not be counted.";

        var losers = monitor.Readers[topic]
            .Select(group => (group.Name, Unread: group.Parts.Sum(part => Math.Max(Math.Min(Kept(part), part.End) - part.Position, 0))))
            .Where(group => group.Unread > 0).OrderByDescending(group => group.Unread).ToList();
        foreach (var (name, unread) in losers.Take(NamedGroups))
        {
            yield return $"The group '{name}' has not read up to {unread} of these records.";
        }

        if (losers.Count > NamedGroups)
        {
            yield return $"{losers.Count - NamedGroups} more groups have not read some of these records.";
        }

        long Kept(SystemPosition part) => kept.GetValueOrDefault(new(topic, part.Partition));
    }
}
