using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Reads the members and the commits of consumer groups.</summary>
internal sealed class KafkaGroups(KafkaClient kafka)
{
    public Task<Dictionary<string, KafkaGroup>> ListAsync() => kafka.SimulatedGroups is { } simulated
        ? Task.FromResult(simulated.ToDictionary(group => group, _ => new KafkaGroup(null, [])))
        : kafka.AskAsync("ListGroups, DescribeGroups", new ListGroups());

    /// <summary>
    /// Describes the groups whose members the list does not have. It reports a KIP-848 group as dead, and it can omit a group whose coordinator failed.
    /// </summary>
    /// <param name="listed">Null if listing failed.</param>
    /// <returns>A listed group that still has unknown members is of another type, such as a share group. Groups that fail are omitted.</returns>
    public async Task<Dictionary<string, KafkaGroup>> DescribeMissingAsync(Dictionary<string, KafkaGroup>? listed, IEnumerable<string> groups)
    {
        var missing = groups.Where(group => listed?.GetValueOrDefault(group)?.Members is null).ToList();
        var described = kafka.IsOld || kafka.SimulatedGroups is not null || missing is []
            ? missing.ToDictionary(group => group, _ => new KafkaGroup(null, []))
            : await kafka.AskAsync("ConsumerGroupDescribe", new DescribeGroups(missing));
        return described.ToDictionary(
            each => each.Key, each => each.Value.Members is null && listed?.ContainsKey(each.Key) == false ? each.Value with { Members = 0 } : each.Value);
    }

    /// <returns>Null if the broker does not describe the group. A group that does not exist has 0 members.</returns>
    public async Task<KafkaGroup?> DescribeAsync(string group)
    {
        var listed = await ListAsync();
        return listed.GetValueOrDefault(group) is { Members: not null } classic
            ? classic
            : (await DescribeMissingAsync(listed, [group])).GetValueOrDefault(group);
    }

    /// <summary>The broker does not report the members of a Kafka Streams group, but it rejects a change while there are any.</summary>
    /// <returns>What a preview must say if the members are unknown.</returns>
    /// <exception cref="RefusedRequestException">The group has members.</exception>
    public async Task<string[]> RequireNoKnownMembersAsync(string group) => (await DescribeAsync(group))?.Members switch
    {
        0 => [],
        null => ["The broker does not report the members of this group. It rejects the change if the group has any."],
        var members => throw Plan.Refuse($"The group '{group}' has active members ({members}). Stop its consumers first."),
    };

    /// <summary>Reads all commits of several groups in one call. It fails if one group fails.</summary>
    public Task<Dictionary<string, Dictionary<TopicPartition, long>>> CommitsAsync(string[] groups, List<TopicPartition>? partitions) =>
        kafka.AskAsync("OffsetFetch", new FetchManyCommits(groups, partitions));

    /// <exception cref="RefusedRequestException">The group has members.</exception>
    public Task ResetAsync(string group, Dictionary<TopicPartition, long> offsets, Dictionary<int, long> epochs) =>
        new ResetOffsets(group, offsets, epochs).RequireAsync(kafka, $"OffsetCommit {group}");

    /// <param name="partitions">Null for all.</param>
    public Task<Dictionary<TopicPartition, long>> CommitsAsync(string group, List<TopicPartition>? partitions) =>
        kafka.AskAsync($"OffsetFetch {group}", new FetchCommits(group, partitions));

    public Task CommitAsync(string group, Dictionary<TopicPartition, long> offsets, Dictionary<int, long>? epochs = null) =>
        kafka.AskAsync($"OffsetCommit {group}", new CommitOffsets(group, offsets) { Epochs = epochs ?? [] });
}
