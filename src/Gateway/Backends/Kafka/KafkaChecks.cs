using Confluent.Kafka.Admin;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>The checks that make a preview fail if its action is certain to fail.</summary>
internal sealed class KafkaChecks(KafkaClient kafka, KafkaTopics topics)
{
    private const int OptionalPauseMs = 10_000;

    private long _optionalPausedUntil;

    /// <summary>Verifies that at least one of the partitions can be read.</summary>
    public async Task<TopicRanges> RequireSourceAsync(string topic, int? partition) =>
        await topics.RangesOfAsync(topic, partition) is { Ranges.Count: > 0 } found ? found : throw Missing(topic, partition);

    /// <summary>Verifies that a topic accepts writes now, and reads its rules for messages.</summary>
    /// <param name="partition">Null: all partitions, because the producer can choose any of them.</param>
    public async Task<KafkaDestination> RequireDestinationAsync(string topic, int? partition)
    {
        var partitions = (await topics.FindAsync(topic))?.Partitions.FindAll(each => each.PartitionId == (partition ?? each.PartitionId));
        if (partitions is null or [] || partitions.Exists(each => each.Leader < 0))
        {
            throw Missing(topic, partition ?? partitions?.Find(each => each.Leader < 0)?.PartitionId);
        }

        await RequireOnTopicAsync(topic, AclOperation.Write);
        var destination = new KafkaDestination(topic, await SettingsOfAsync(topic));
        return partitions.Select(destination.WhyRejects).OfType<string>().FirstOrDefault() is { } why ? throw Plan.Refuse(why) : destination;
    }

    /// <returns>Empty if they cannot be read.</returns>
    public async Task<Dictionary<string, string>> SettingsOfAsync(string topic) =>
        (await AskOptionalAsync("DescribeConfigs", new DescribeTopicSettings([topic])))?.GetValueOrDefault(topic) ?? [];

    /// <summary>A commit needs Read on both the topic and the group.</summary>
    public async Task RequireCommitAsync(string group, string topic)
    {
        if (await RequireOnTopicAsync(topic, AclOperation.Read))
        {
            await RequireOnGroupAsync(group, AclOperation.Read);
        }
    }

    /// <summary>Call it only for a broker that can describe groups.</summary>
    public async Task RequireOnGroupAsync(string group, AclOperation needed)
    {
        var described = await AskOptionalAsync("DescribeGroups", new DescribeGroups([group]));
        RequireOperation(described?.GetValueOrDefault(group)?.Permissions, needed, $"the group '{group}'");
    }

    /// <summary>False if the broker does not report permissions.</summary>
    public async Task<bool> IsDeniedOnGroupAsync(string group, AclOperation needed)
    {
        // librdkafka aborts if a coordinator lacks the request. A broker that can list groups can also describe them.
        if (await AskOptionalAsync("ListGroups", new ListGroups()) is null)
        {
            return false;
        }

        var granted =
            (await AskOptionalAsync("DescribeGroups", new DescribeGroups([group])))?.GetValueOrDefault(group)?.Permissions;
        return granted is [_, ..] && !granted.Contains(needed) && !granted.Contains(AclOperation.All);
    }

    /// <inheritdoc cref="RequireOperation" path="/returns"/>
    public async Task<bool> RequireOnTopicAsync(string topic, AclOperation needed) =>
        RequireOperation(await AskOptionalAsync("DescribeTopics", new DescribeTopicPermissions(topic)), needed, $"the topic '{topic}'");

    private static RefusedRequestException Missing(string topic, int? partition) =>
        Plan.Refuse($"{(partition is null ? "The topic" : $"Partition {partition} of the topic")} '{topic}' does not exist or has no leader.");

    /// <param name="granted">Null or empty if the broker does not report permissions, as before Kafka 2.3.</param>
    /// <returns>Whether the broker reports permissions.</returns>
    private static bool RequireOperation(List<AclOperation>? granted, AclOperation needed, string resource) =>
        granted is [_, ..] && (granted.Contains(needed) || granted.Contains(AclOperation.All)
            ? true
            : throw new SystemFailure(new($"{needed} on {resource}", "The Kafka principal lacks this permission.", IsDenied: true)));

    /// <summary>Makes a request that only improves a preview. Its failure does not prevent the action.</summary>
    private async Task<T?> AskOptionalAsync<T>(string what, KafkaCall<T> call)
    {
        try
        {
            return kafka.IsOld || kafka.Time.GetTickCount() < _optionalPausedUntil ? default : await kafka.AskAsync(what, call);
        }
        catch (SystemFailure failure)
        {
            // A broker that does not implement these requests would let each of them time out.
            _optionalPausedUntil = failure.Gap.IsDenied ? 0 : kafka.Time.GetTickCount() + OptionalPauseMs;
            return default;
        }
    }
}
