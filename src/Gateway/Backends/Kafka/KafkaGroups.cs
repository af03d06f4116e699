using Confluent.Kafka;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Calls;
using Quorate.Gateway.Kafka.Worker;

namespace Quorate.Gateway.Kafka;

/// <summary>Reads the members and the commits of consumer groups.</summary>
internal sealed class KafkaGroups(KafkaClient kafka)
{
    public Task<Dictionary<string, KafkaGroup>> ListAsync() => kafka.AskAsync("ListGroups, DescribeGroups", new ListGroups());

    /// <summary>
    /// Describes the groups whose members the list does not have. It reports a KIP-848 group as dead, and it can omit a group whose coordinator failed.
    /// </summary>
    /// <param name="listed">Null if listing failed.</param>
    /// <returns>A listed group that still has unknown members is of another type, such as a share group. Groups that fail are omitted.</returns>
    public async Task<Dictionary<string, KafkaGroup>> DescribeMissingAsync(Dictionary<string, KafkaGroup>? listed, IEnumerable<string> groups)
    {
        var missing = groups.Where(group => listed?.GetValueOrDefault(group)?.Members is null).ToList();
        var described = kafka.IsOld || missing is []
            ? missing.ToDictionary(group => group, _ => new KafkaGroup(null, []))
            : await kafka.AskAsync("ConsumerGroupDescribe", new DescribeGroups(missing));
        return described.ToDictionary(
            each => each.Key, each => each.Value.Members is null && listed?.ContainsKey(each.Key) == false ? each.Value with { Members = 0 } : each.Value);
    }

    /// <returns>0 if the group does not exist; null if the broker does not report its members.</returns>
    public async Task<int?> MembersAsync(string group)
    {
        var listed = await ListAsync();
        return listed.GetValueOrDefault(group)?.Members ?? (await DescribeMissingAsync(listed, [group])).GetValueOrDefault(group)?.Members;
    }

    /// <exception cref="RefusedRequestException">The group has members, or may have some.</exception>
    public async Task RequireEmptyAsync(string group)
    {
        if (await MembersAsync(group) is not 0 and var members)
        {
            throw Plan.Refuse(members is null
                ? $"The broker does not report the members of the group '{group}', so the gateway cannot verify that it is empty."
                : $"The group '{group}' has active members ({members}). Stop its consumers first.");
        }
    }

    /// <param name="partitions">Null for all.</param>
    public Task<Dictionary<TopicPartition, long>> CommitsAsync(string group, List<TopicPartition>? partitions) =>
        kafka.AskAsync($"OffsetFetch {group}", new FetchCommits(group, partitions));

    public Task CommitAsync(string group, Dictionary<TopicPartition, long> offsets) =>
        kafka.AskAsync($"OffsetCommit {group}", new CommitOffsets(group, offsets));
}
