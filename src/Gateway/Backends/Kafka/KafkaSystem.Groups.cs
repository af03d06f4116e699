using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Kafka;

/// <summary>The members and committed offsets of consumer groups.</summary>
internal sealed partial class KafkaSystem
{
    private const int GroupsPerReading = 50;

    private readonly Dictionary<string, SystemLag[]> _groups = [];
    private readonly HashSet<string> _polledGroups = [];
    private string _lastGroup = "";

    /// <summary>A group that is no longer listed is polled for as long as it has commits.</summary>
    private async Task<Dictionary<string, List<TopicPartitionOffset>>> ReadCommitsAsync(
        Reading reading, Dictionary<string, int?>? listed, Dictionary<string, TopicMetadata> topics)
    {
        var read = new Dictionary<string, List<TopicPartitionOffset>>();
        var all = topics.Values.SelectMany(Led).ToList();
        var groups = _groups.Keys.Union(address.List("groups")).Union(listed?.Keys.AsEnumerable() ?? []).Except([ReplayGroup])
            .Where(_ => all.Count > 0).Order(StringComparer.Ordinal).ToList();

        // Brokers that cannot list groups also need the partitions to be named.
        var named = IsOld || (listed is null && all.Count <= PartitionsPerRequest) ? all : null;
        var turn = Budget.InTurn(groups, GroupsPerReading, ref _lastGroup);
        foreach (var group in turn)
        {
            _polledGroups.Add(group);
            var asked = CommitsAsync(group, named);
            if (await reading.OrGapAsync(asked) is { } commits)
            {
                read[group] = commits;
            }
            else if (asked.Exception?.InnerException is SystemFailure { Gap.IsDenied: false })
            {
                // Each further group might take as long to fail.
                _lastGroup = group;
                break;
            }
        }

        foreach (var group in (all is [] ? [.. _groups.Keys] : turn).Except(read.Keys).Where(_groups.ContainsKey))
        {
            _groups[group] = Array.ConvertAll(_groups[group], Reading.AsUnknown);
        }

        _polledGroups.IntersectWith(groups);
        reading.GapIf(
            _polledGroups.Count < groups.Count, SystemFacets.Lag, $"Only {_polledGroups.Count} of {groups.Count} consumer groups have been read so far.");
        return read;
    }

    /// <returns>The number of members of each group; null where this request does not reveal it.</returns>
    private Task<Dictionary<string, int?>> GroupsAsync() => budget.AskAsync("ListGroups, DescribeGroups", _ => KafkaConnection.Blocking(() =>
        _kafka.Admin.ListGroups(Budget.Patience).DistinctBy(group => group.Group).ToDictionary(
            group => group.Group, group => group.Error.IsError || (group.State == "Dead" && !IsOld) ? (int?)null : group.Members.Count)));

    /// <summary>
    /// Fills in the missing member counts of some groups. DescribeGroups reports a group of the new consumer protocol (KIP-848) as dead and without
    /// members. A group of yet another type, such as a share group, remains unknown.
    /// </summary>
    private async Task CountMembersAsync(Dictionary<string, int?> members, IEnumerable<string> groups)
    {
        if (!IsOld && groups.Where(group => members.GetValueOrDefault(group, 0) is null).ToList() is [_, ..] unknown)
        {
            foreach (var group in await budget.AskAsync("ConsumerGroupDescribe", _ => DescribeGroupsAsync(unknown)))
            {
                members[group.GroupId] = group.Error.IsError || group.State == ConsumerGroupState.Dead ? null : group.Members.Count;
            }
        }
    }

    private async Task<List<ConsumerGroupDescription>> DescribeGroupsAsync(List<string> groups)
    {
        try
        {
            return (await _kafka.Admin.DescribeConsumerGroupsAsync(groups, new() { RequestTimeout = Budget.Patience, IncludeAuthorizedOperations = true }))
                .ConsumerGroupDescriptions;
        }
        catch (DescribeConsumerGroupsException partly)
            when (partly.Results.ConsumerGroupDescriptions.TrueForAll(group => group.Error.Code is ErrorCode.NoError or ErrorCode.GroupIdNotFound))
        {
            return partly.Results.ConsumerGroupDescriptions;
        }
    }

    /// <param name="partitions">Null: all.</param>
    private async Task<List<TopicPartitionOffset>> CommitsAsync(string group, List<TopicPartition>? partitions)
    {
        var found = await budget.AskAsync($"OffsetFetch {group}", _ =>
            _kafka.Admin.ListConsumerGroupOffsetsAsync([new(group, partitions)], new() { RequestTimeout = Budget.Patience }));
        return [.. found[0].Partitions.Where(each => each.Offset >= 0).Select(each => new TopicPartitionOffset(each.TopicPartition, each.Offset))];
    }
}
