using System.Globalization;
using Quorate.Gateway.Backends.Adapters;
using static Quorate.Server.Platform.Safeguards.TopicRequests;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>All effective settings of a topic before and after a change. A null value is unknown.</summary>
/// <param name="Names">The settings that the request names.</param>
internal sealed record SettingChange(
    Dictionary<string, string?> Before, Dictionary<string, string?> After, string[] Names)
{
    public const string Policy = "cleanup.policy";

    /// <summary>Kafka's default policy is <c>delete</c>.</summary>
    public static bool HasPolicy(Dictionary<string, string?> settings, string policy) =>
        (settings.GetValueOrDefault(Policy) ?? "delete").Contains(policy, StringComparison.Ordinal);

    /// <returns>Infinity for a negative number, which means no limit. Null if the value is unknown.</returns>
    public static double? NumberOf(Dictionary<string, string?> settings, string name)
    {
        if (!double.TryParse(settings.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var number))
        {
            return null;
        }

        return number < 0 ? double.PositiveInfinity : number;
    }

    public bool Starts(string policy) => HasPolicy(After, policy) && !HasPolicy(Before, policy);

    public bool Lowers(string name) =>
        Names.Contains(name) && NumberOf(After, name) < (NumberOf(Before, name) ?? double.PositiveInfinity);

    public bool Raises(string name) => NumberOf(After, name) > NumberOf(Before, name);

    public bool Sets(string name, string value)
    {
        return Is(After) && !Is(Before);

        bool Is(Dictionary<string, string?> settings) =>
            value.Equals(settings.GetValueOrDefault(name)?.Trim(), StringComparison.OrdinalIgnoreCase);
    }
}

/// <summary>
/// Names what a topic can lose by new settings. Counts are upper bounds: Kafka deletes whole segments, and not
/// every offset has a record.
/// </summary>
internal sealed class SettingLosses(KafkaTopics topics, TopicGroups groups, TimeProvider time)
{
    private const string TimestampType = "message.timestamp.type";

    private static readonly (string Name, string Where)[] TimestampLimits =
    [
        ("message.timestamp.before.max.ms", "before"),
        ("message.timestamp.after.max.ms", "after"),
        ("message.timestamp.difference.max.ms", "before or after"),
    ];

    private static readonly string[] CompactionDelays =
        ["min.compaction.lag.ms", "max.compaction.lag.ms", "min.cleanable.dirty.ratio"];

    public async Task<(List<string> Consequences, List<SystemGap> Skipped)> ForecastAsync(
        string topic, SettingChange change, LossGuard guard)
    {
        List<string> consequences = [];
        List<SystemGap> skipped = [];
        if (Tightens(change, RetentionMs))
        {
            var source = await topics.RangesOfAsync(topic) ?? throw Plan.Refuse($"The topic '{topic}' does not exist.");
            var retention = SettingChange.NumberOf(change.After, RetentionMs)!.Value;
            var oldest = time.GetUtcNow().ToUnixTimeMilliseconds() - retention;
            var cutoff = DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Max(oldest, 0));
            var kept = await topics.OffsetsAtAsync(source, cutoff, "retentionMs");
            var expired = kept.Sum(each => Math.Max(each.Value - source.Ranges[each.Key].Low, 0));
            if (CleanupLosses(change).Any() || (expired > 0 && source.Offline is [_, ..]))
            {
                consequences.Add("Kafka can permanently delete more records than this preview can count.");
            }

            consequences.Add(Expiring(expired, source));
            if (expired > 0 || source.Offline is [_, ..])
            {
                var readers = await groups.ReadAsync(topic, source);
                guard.Require(readers, kept);
                consequences.AddRange(readers.Unread(kept));
            }

            skipped.AddRange(source.OfflineGaps);
        }

        consequences.AddRange([.. CleanupLosses(change), .. OtherLosses(change)]);
        if (HasUncountedLosses(change) && await topics.RangesOfAsync(topic) is { } all)
        {
            var ends = all.Ranges.ToDictionary(each => each.Key, each => each.Value.High);
            var readers = await groups.ReadAsync(topic, all);
            guard.Require(readers, ends, isCertain: false);
            consequences = [.. consequences.Union(readers.AtRisk(ends))];
        }

        var isRetention = change.Names.Any(name => name is RetentionMs or RetentionBytes);
        if (isRetention && !SettingChange.HasPolicy(change.After, "delete"))
        {
            consequences.Add("The topic's cleanup.policy does not include delete, so the retention has no effect.");
        }

        if (consequences is [])
        {
            consequences.Add(change.Names.All(name => name is RetentionMs or RetentionBytes)
                ? "The change deletes no records. A higher limit can use more disk space."
                : "The gateway knows of no loss from this change.");
        }

        return (consequences, skipped);
    }

    /// <summary>A retention that the policy has ignored so far takes effect with the policy <c>delete</c>.</summary>
    private static bool Tightens(SettingChange change, string limit)
    {
        var isLimited = SettingChange.NumberOf(change.After, limit) < double.PositiveInfinity;
        return isLimited && SettingChange.HasPolicy(change.After, "delete")
            && (change.Lowers(limit) || change.Starts("delete"));
    }

    private static bool HasUncountedLosses(SettingChange change) =>
        CleanupLosses(change).Any() || change.Names.Any(name => name == RetentionMs && change.After[name] is null);

    private static string Expiring(long expired, TopicRanges source) => (expired, source.Offline) switch
    {
        ( > 0, _) => $"Kafka permanently deletes up to {expired} records that are older than the new retention. "
            + "Further records follow as they reach that age, even if they are unread.",
        (_, []) => "No record is older than the new retention yet. "
            + "Kafka permanently deletes records when they reach that age.",
        _ => "Kafka permanently deletes the records that are older than the new retention. "
            + "Some partitions could not be counted.",
    };

    private static IEnumerable<string> CleanupLosses(SettingChange change)
    {
        if (Tightens(change, RetentionBytes))
        {
            yield return "Kafka permanently deletes the oldest records of each partition above the size limit, "
                + "even if they are unread. The gateway cannot read the size of a partition.";
        }

        if (change.Starts("compact"))
        {
            yield return "Compaction permanently deletes all but the newest record of each key, and all records "
                + "without a key, even if they are unread. The topic then rejects records without a key.";
        }

        var compacts = SettingChange.HasPolicy(change.After, "compact");
        if (compacts && CompactionDelays.Any(change.Lowers))
        {
            yield return "Compaction deletes the older records of a key sooner, even if they are unread.";
        }

        if (compacts && change.Lowers("delete.retention.ms"))
        {
            yield return "Kafka deletes tombstones sooner. A consumer that is further behind misses those deletions.";
        }

        if (change.Sets("remote.storage.enable", "false")
            && change.Before.GetValueOrDefault("remote.storage.enable") == "true")
        {
            yield return "Kafka permanently deletes the records that are only in remote storage.";
        }

        if (change.Lowers("segment.ms") || change.Lowers("segment.bytes"))
        {
            yield return "Segments close sooner, so retention and compaction can delete their records sooner.";
        }
    }

    private static IEnumerable<string> OtherLosses(SettingChange change)
    {
        if (change.Sets("unclean.leader.election.enable", "true"))
        {
            yield return "A replica that is not in sync can become the leader. Acknowledged records are then lost.";
        }

        if (change.Lowers("min.insync.replicas"))
        {
            yield return "Fewer replicas must store a write, so the failure of fewer brokers "
                + "can lose acknowledged records.";
        }

        if (change.Raises("min.insync.replicas"))
        {
            yield return "A partition with fewer in-sync replicas than min.insync.replicas "
                + "can reject writes with acks=all.";
        }

        if (change.Lowers("max.message.bytes"))
        {
            yield return "The topic rejects record batches above the new max.message.bytes.";
        }

        if (change.Sets(TimestampType, "LogAppendTime"))
        {
            yield return "The broker overwrites the producer's timestamp in each new record.";
        }

        // The broker applies these limits only to the producer's timestamps.
        var startsLimits = change.Sets(TimestampType, "CreateTime");
        foreach (var (name, where) in TimestampLimits)
        {
            var isLimited = SettingChange.NumberOf(change.After, name) < long.MaxValue;
            var isApplied = change.After.GetValueOrDefault(TimestampType) != "LogAppendTime";
            if (isLimited && isApplied && (startsLimits || change.Lowers(name)))
            {
                yield return
                    $"The topic rejects records whose timestamp is more than {name} {where} the broker's time.";
            }
        }

        foreach (var name in change.Names.Where(name => change.After[name] is null))
        {
            yield return name == RetentionMs
                ? "If the default of retention.ms is shorter, Kafka permanently deletes records, even if they are "
                    + "unread. To read that default, the Kafka principal needs DescribeConfigs on the cluster."
                : $"The broker does not report the default of {name}, so the preview cannot show its effect.";
        }
    }
}
