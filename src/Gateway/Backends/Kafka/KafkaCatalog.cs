using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Describes one topic or group on request. A part that cannot be read is a gap. Calls do not overlap.</summary>
internal sealed class KafkaCatalog(KafkaClient kafka, KafkaTopics topics, KafkaGroups groups) : ITopicCatalog
{
    private const int TimeoutPauseMs = 15_000;
    private const int MaxAcls = 1000;

    private readonly Dictionary<string, (SystemGap Gap, long RetryAt)> _timeouts = [];

    public async Task<SystemTopic?> DescribeTopicAsync(string topic)
    {
        if (await topics.FindAsync(topic) is not { Partitions: [_, ..] } found)
        {
            return null;
        }

        var reading = new Reading(kafka.Time.GetUtcNow());
        var ranges = await reading.OrGapAsync(topics.RangesAsync([.. KafkaTopics.Led(found)])) ?? [];
        reading.Gaps.UnionWith(new TopicRanges(ranges, [.. KafkaTopics.PartitionsOf(found).Except(ranges.Keys)]).OfflineGaps);
        reading.GapIf(kafka.IsOld, "DescribeConfigs", "This broker is too old to report the settings of a topic.");
        var settings = kafka.IsOld ? null : await reading.OrGapAsync(AskAsync("DescribeConfigs", new ListTopicSettings(topic)));
        var partitions = found.Partitions.OrderBy(each => each.PartitionId)
            .Select(each => ViewOf(each, ranges.TryGetValue(new(topic, each.PartitionId), out var range) ? range : null));
        return new(
            topic, [.. partitions], settings?.ConvertAll(each => each.View()), null, [], [.. reading.Gaps], reading.At);
    }

    public async Task<SystemTopicAcls?> ListAclsAsync(string topic)
    {
        const string Request = "DescribeAcls";
        if (await topics.FindAsync(topic) is not { Partitions: [_, ..] })
        {
            return null;
        }

        var reading = new Reading(kafka.Time.GetUtcNow());
        reading.GapIf(kafka.IsOld, Request, "This broker is too old to report ACLs.");
        var acls = kafka.IsOld ? null : await reading.OrGapAsync(AskAsync(Request, new ListAcls(topic)));
        reading.GapIf(acls?.Count > MaxAcls, Request, $"Only {MaxAcls} of {acls?.Count} ACLs are listed.");
        var sorted = acls?.OrderBy(acl => acl.IsAllowed).ThenBy(acl => acl.Principal, StringComparer.Ordinal)
            .ThenBy(acl => acl.KafkaOperation, StringComparer.Ordinal);
        return new(sorted?.Take(MaxAcls).ToList(), [.. reading.Gaps]);
    }

    public async Task<List<string>> ListCommittedTopicsAsync(string group)
    {
        if (kafka.IsOld || group.Contains('\0'))
        {
            return [];
        }

        var commits = await new Reading(default).OrGapAsync(groups.CommitsAsync(group, null));
        return commits?.Keys.Select(partition => partition.Topic).Distinct().ToList() ?? [];
    }

    public async Task<SystemGroup?> DescribeGroupAsync(string group, IReadOnlyList<SystemLag> polled)
    {
        if (await DescribeMembersAsync(group, polled.Count > 0) is not { } described)
        {
            return null;
        }

        var reading = new Reading(described.ReadAt);
        if (polled is [])
        {
            var unpolled = await reading.OrGapAsync(groups.CommitsAsync(group, null));
            var hasTopics = unpolled?.Count > 0 || described.Members?.Any(member => member.Assignment.Count > 0) == true;
            reading.GapIf(hasTopics, SystemFacets.Lag, "The lag of this group has not been read yet.");
        }

        return described with
        {
            Topics = polled,
            Gaps = [.. described.Gaps, .. reading.Gaps],
        };
    }

    private async Task<SystemGroup?> DescribeMembersAsync(string group, bool hasLag)
    {
        const string Request = "DescribeGroups";
        var unlisted = new SystemGroup(group, DescribeMembers.Empty, null, null, [], [], [], kafka.Time.GetUtcNow());
        try
        {
            // The native library would cut a name at a zero byte, and so address another group.
            return (group.Contains('\0') ? null : await AskAsync(Request, new DescribeMembers(group))) switch
            {
                null => hasLag ? unlisted : null,
                { Members: null } other => other with { Gaps = [new(Request, "The members of this type of group, such as a share or streams group, cannot be read.")] },
                var described => described,
            };
        }
        catch (SystemFailure failure) when (hasLag)
        {
            return unlisted with { State = DescribeMembers.Unknown, Members = null, Gaps = [failure.Gap] };
        }
    }

    private static SystemPartition ViewOf(PartitionMetadata partition, OffsetRange? range) => new(
        partition.PartitionId,
        partition.Leader < 0 ? SystemStates.Leaderless
            : partition.InSyncReplicas.Length < partition.Replicas.Length ? SystemStates.UnderReplicated
            : range is null ? SystemStates.Unknown
            : SystemStates.Ok,
        partition.Leader < 0 ? null : partition.Leader, partition.Replicas, partition.InSyncReplicas, range?.Low, range?.High);

    /// <summary>A broker that lacks a request lets it time out. Repeating it for each refresh of a page would delay all other readers.</summary>
    private async Task<T> AskAsync<T>(string what, KafkaCall<T> call)
    {
        if (kafka.SimulatedGroups is not null)
        {
            throw new SystemFailure(new(what, "The simulated brokers do not support this request."));
        }

        if (_timeouts.TryGetValue(what, out var last) && kafka.Time.GetTickCount() < last.RetryAt)
        {
            throw new SystemFailure(last.Gap);
        }

        try
        {
            return await kafka.AskAsync(what, call);
        }
        catch (SystemFailure failure) when (failure.Gap.Kind == FailureKinds.TimedOut)
        {
            _timeouts[what] = (failure.Gap, kafka.Time.GetTickCount() + TimeoutPauseMs);
            throw;
        }
    }
}
