using System.Text;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Kafka;

internal sealed partial class KafkaSystem
{
    private const int OptionalPauseMs = 10_000;

    public static readonly string[] Actions = [SystemActions.ResetOffsets, SystemActions.Replay, SystemActions.Publish];

    private long _optionalPausedUntil;

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints) => action switch
    {
        SystemActions.ResetOffsets => PlanResetAsync(target, Names.Require("topic", request.Topic), Names.Require("to", request.To), request.Partition),
        SystemActions.Replay => PlanReplayAsync(target, request.To!, request.Count ?? Plan.DefaultCount, checkpoints),
        _ => PlanPublishAsync(target, request),
    };

    private static RefusedRequestException Missing(string topic, int? partition) =>
        Plan.Refuse($"{(partition is null ? "The topic" : $"Partition {partition} of the topic")} '{topic}' does not exist or has no leader.");

    /// <param name="granted">Null or empty if the broker does not report permissions, as before Kafka 2.3.</param>
    /// <returns>Whether the broker reports permissions.</returns>
    private static bool RequireOperation(List<AclOperation>? granted, AclOperation needed, string resource) =>
        granted is [_, ..] && (granted.Contains(needed) || granted.Contains(AclOperation.All)
            ? true
            : throw new SystemFailure(new($"{needed} on {resource}", "The Kafka principal lacks this permission.", IsDenied: true)));

    /// <summary>Makes a request that only improves a preview. Its failure does not prevent the action.</summary>
    private async Task<T?> AskOptionalAsync<T>(string what, Func<CancellationToken, Task<T>> ask)
        where T : class
    {
        try
        {
            return IsOld || Environment.TickCount64 < _optionalPausedUntil ? null : await budget.AskAsync(what, ask);
        }
        catch (SystemFailure failure)
        {
            // A broker that does not implement these requests would let each of them time out.
            _optionalPausedUntil = failure.Gap.IsDenied ? 0 : Environment.TickCount64 + OptionalPauseMs;
            return null;
        }
    }

    private async Task<Plan> PlanResetAsync(string group, string topic, string to, int? partition)
    {
        var ranges = await RequireAsync(topic, partition);
        var wanted = to is "earliest" or "latest" ? ranges.ToDictionary(range => range.Key, _ => to == "latest" ? long.MaxValue : 0)
            : long.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) ? ranges.ToDictionary(range => range.Key, _ => offset)
            : to.Contains('T') && DateTimeOffset.TryParse(to, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? await OffsetsAtAsync(ranges, time, "to")
            : throw new InvalidArgumentException("to", $"'to' must be earliest, latest, an offset or a time such as 2026-05-01T12:30:00Z, but is '{to}'.");
        var groups = await GroupsAsync();
        await CountMembersAsync(groups, [group]);
        if (groups.GetValueOrDefault(group, 0) is not 0 and var members)
        {
            throw Plan.Refuse(members is null
                ? $"The broker does not report the members of the group '{group}', so the gateway cannot verify that it is empty."
                : $"The group '{group}' has active members ({members}). Stop its consumers first.");
        }

        // A commit would create a mistyped group.
        var before = await CommitsAsync(group, [.. ranges.Keys]) is [_, ..] commits ? commits : throw Plan.Refuse($"The group '{group}' has no offsets in '{topic}'.");
        await RequireCommitAsync(group, topic);
        var after = wanted.Select(each => new TopicPartitionOffset(each.Key, Math.Clamp(each.Value, ranges[each.Key].Low, ranges[each.Key].High))).OrderBy(each => each.Partition.Value).ToList();
        var changes = after.ConvertAll(at => new SystemChange($"{topic}:{at.Partition.Value}", before.Find(each => each.Partition == at.Partition)?.Offset.ToString(), at.Offset.ToString()));

        // The end offsets can change between the preview and the action. The group's offsets must not.
        return new Plan(changes, () => CommitAsync(group, after)) { Seen = changes.ConvertAll(change => change.Before) };
    }

    private async Task<Plan> PlanPublishAsync(string topic, SystemActionRequest request)
    {
        var key = request.Key is null ? null : Encoding.UTF8.GetBytes(request.Key);
        var message = new Message<byte[]?, byte[]?> { Key = key, Value = Encoding.UTF8.GetBytes(request.Value!) };
        (await RequireDestinationAsync(topic, request.Partition)).Require(message, "The message");
        var to = new TopicPartition(topic, request.Partition ?? Partition.Any);
        return new Plan(
            [new(topic, null, request.Value)], () => budget.AskAsync("Produce", _ => _kafka.Producer.ProduceAsync(to, message, CancellationToken.None)));
    }

    private async Task<Dictionary<TopicPartition, OffsetRange>> RequireAsync(string topic, int? partition) =>
        (await RangesOfAsync(topic)).Where(range => range.Key.Partition.Value == (partition ?? range.Key.Partition.Value)).ToDictionary()
            is { Count: > 0 } ranges
            ? ranges
            : throw Missing(topic, partition);

    /// <summary>Verifies that a topic accepts writes now, and reads its rules for messages.</summary>
    /// <param name="partition">Null: all partitions, because the producer can choose any of them.</param>
    private async Task<KafkaDestination> RequireDestinationAsync(string topic, int? partition)
    {
        var partitions = (await TopicAsync(topic))?.Partitions.FindAll(each => each.PartitionId == (partition ?? each.PartitionId));
        if (partitions is null or [] || partitions.Exists(each => each.Leader < 0))
        {
            throw Missing(topic, partition ?? partitions?.Find(each => each.Leader < 0)?.PartitionId);
        }

        await RequireOnTopicAsync(topic, AclOperation.Write);
        var settings = await AskOptionalAsync("DescribeConfigs", _ => _kafka.TopicSettingsAsync(topic, Budget.Patience));
        var destination = new KafkaDestination(topic, settings ?? []);
        return partitions.Find(each => each.InSyncReplicas.Length < destination.MinInSync) is { } behind
            ? throw Plan.Refuse($"Partition {behind.PartitionId} of '{topic}' rejects writes: it has fewer than {destination.MinInSync} in-sync replicas.")
            : destination;
    }

    /// <inheritdoc cref="RequireOperation" path="/returns"/>
    private async Task<bool> RequireOnTopicAsync(string topic, AclOperation needed)
    {
        var described = await AskOptionalAsync("DescribeTopics", _ => _kafka.Admin.DescribeTopicsAsync(
            TopicCollection.OfTopicNames([topic]), new() { RequestTimeout = Budget.Patience, IncludeAuthorizedOperations = true }));
        return RequireOperation(described?.TopicDescriptions[0].AuthorizedOperations, needed, $"the topic '{topic}'");
    }

    /// <summary>A commit needs Read on both the topic and the group.</summary>
    private async Task RequireCommitAsync(string group, string topic)
    {
        if (await RequireOnTopicAsync(topic, AclOperation.Read))
        {
            var described = await AskOptionalAsync("DescribeGroups", _ => DescribeGroupsAsync([group]));
            RequireOperation(described?[0].AuthorizedOperations, AclOperation.Read, $"the group '{group}'");
        }
    }

    /// <summary>The broker rejects the commit while the group has members.</summary>
    private async Task CommitAsync(string group, List<TopicPartitionOffset> offsets) =>
        await budget.AskAsync($"OffsetCommit {group}", _ => _kafka.Admin.AlterConsumerGroupOffsetsAsync([new(group, offsets)], new() { RequestTimeout = Budget.Patience }));
}
