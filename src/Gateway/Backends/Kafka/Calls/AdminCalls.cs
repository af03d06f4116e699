using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <summary>Changes a topic or a group. The result is the broker's reason if it rejects the change as invalid, and otherwise null.</summary>
internal abstract record AdminCall : KafkaCall<string?>
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(13);

    protected static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long the controller waits for the change to complete.</summary>
    protected static readonly TimeSpan OperationTimeout = TimeSpan.FromSeconds(8);

    public sealed override async Task<string?> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        try
        {
            await SendAsync(session);
            return null;
        }
        catch (KafkaException error) when (KafkaConnection.CauseOf(error) is var cause && IsRejection(cause.Code))
        {
            return cause.Code == ErrorCode.UnknownMemberId ? "The group has active members. Stop its consumers first." : cause.Reason;
        }
    }

    /// <summary>Sends the call from the gateway to the worker.</summary>
    /// <exception cref="RefusedRequestException">The broker rejects the change.</exception>
    public async Task RequireAsync(KafkaClient kafka, string what)
    {
        if (await kafka.AskAsync(what, this, Timeout) is { } rejection)
        {
            throw Plan.Refuse($"The broker rejected the change: {rejection}");
        }
    }

    protected abstract Task SendAsync(KafkaSession session);

    private static bool IsRejection(ErrorCode code) => code is ErrorCode.TopicAlreadyExists or ErrorCode.TopicException or ErrorCode.UnknownTopicOrPart
        or ErrorCode.InvalidPartitions or ErrorCode.InvalidReplicationFactor or ErrorCode.InvalidReplicaAssignment or ErrorCode.InvalidConfig
        or ErrorCode.InvalidRequest or ErrorCode.PolicyViolation or ErrorCode.ReassignmentInProgress or ErrorCode.NonEmptyGroup or ErrorCode.GroupIdNotFound
        or ErrorCode.UnknownMemberId or ErrorCode.GroupSubscribedToTopic or ErrorCode.TopicDeletionDisabled;
}

/// <summary>A change that the broker can validate without applying it, including its permissions and policies.</summary>
internal abstract record TopicCall : AdminCall
{
    public bool ValidateOnly { get; init; }
}

/// <param name="Partitions">-1 for the broker's default.</param>
/// <param name="Replicas">-1 for the broker's default.</param>
internal sealed record CreateTopic(string Topic, int Partitions, short Replicas, Dictionary<string, string> Settings) : TopicCall
{
    protected override Task SendAsync(KafkaSession session) => session.Kafka.Admin.CreateTopicsAsync(
        [new() { Name = Topic, NumPartitions = Partitions, ReplicationFactor = Replicas, Configs = Settings }],
        new() { ValidateOnly = ValidateOnly, RequestTimeout = RequestTimeout, OperationTimeout = OperationTimeout });
}

internal sealed record AddPartitions(string Topic, int Total) : TopicCall
{
    protected override async Task SendAsync(KafkaSession session)
    {
        await session.Kafka.Admin.CreatePartitionsAsync(
            [new() { Topic = Topic, IncreaseTo = Total }],
            new() { ValidateOnly = ValidateOnly, RequestTimeout = RequestTimeout, OperationTimeout = OperationTimeout });
        TopicLayouts.Of(session).Forget(Topic);
    }
}

/// <summary>Uses IncrementalAlterConfigs, because AlterConfigs resets every setting that the request omits.</summary>
/// <param name="Settings">A null value returns a setting to its default.</param>
internal sealed record SetTopicSettings(string Topic, Dictionary<string, string?> Settings) : TopicCall
{
    protected override Task SendAsync(KafkaSession session) => session.Kafka.Admin.IncrementalAlterConfigsAsync(
        new()
        {
            [new ConfigResource { Type = ResourceType.Topic, Name = Topic }] =
                [.. Settings.Select(EntryOf)],
        },
        new() { ValidateOnly = ValidateOnly, RequestTimeout = RequestTimeout });

    private static ConfigEntry EntryOf(KeyValuePair<string, string?> setting) => new()
    {
        Name = setting.Key,
        Value = setting.Value,
        IncrementalOperation = setting.Value is null ? AlterConfigOpType.Delete : AlterConfigOpType.Set,
    };
}

/// <param name="Kept">The first offset that each partition keeps.</param>
internal sealed record DeleteRecords(Dictionary<TopicPartition, long> Kept) : AdminCall
{
    protected override async Task SendAsync(KafkaSession session)
    {
        try
        {
            await session.Kafka.Admin.DeleteRecordsAsync(
                Kept.Select(each => new TopicPartitionOffset(each.Key, each.Value)),
                new() { RequestTimeout = RequestTimeout, OperationTimeout = OperationTimeout });
        }
        catch (DeleteRecordsException partly) when (partly.Results.Exists(each => !each.Error.IsError))
        {
            var cause = KafkaConnection.CauseOf(partly);
            var done = partly.Results.Count(each => !each.Error.IsError);
            var reason = $"{cause.Reason.TrimEnd('.')}. Records were deleted in {done} of {Kept.Count} partitions.";
            throw new KafkaException(new Error(cause.Code, reason));
        }
    }
}

internal sealed record DeleteTopic(string Topic) : AdminCall
{
    protected override async Task SendAsync(KafkaSession session)
    {
        await session.Kafka.Admin.DeleteTopicsAsync(
            [Topic], new() { RequestTimeout = RequestTimeout, OperationTimeout = OperationTimeout });
        TopicLayouts.Of(session).Forget(Topic);
    }
}

/// <summary>The broker rejects the request while the group has members.</summary>
internal sealed record DeleteGroup(string Group) : AdminCall
{
    protected override Task SendAsync(KafkaSession session) => session.AtCoordinatorAsync(async (admin, timeout) =>
    {
        await admin.DeleteGroupsAsync([Group], new() { RequestTimeout = timeout });
        return true;
    });
}

/// <summary>The broker rejects the request while the group has members.</summary>
internal sealed record ResetOffsets(string Group, Dictionary<TopicPartition, long> Offsets, Dictionary<int, long> Epochs) : AdminCall
{
    protected override Task SendAsync(KafkaSession session) =>
        new CommitOffsets(Group, Offsets) { Epochs = Epochs }.RunAsync(session, CancellationToken.None);
}

/// <summary>The broker rejects the request while a member subscribes to the topic.</summary>
internal sealed record DeleteOffsets(string Group, List<TopicPartition> Partitions) : AdminCall
{
    protected override Task SendAsync(KafkaSession session) => session.AtCoordinatorAsync(async (admin, timeout) =>
    {
        try
        {
            return await admin.DeleteConsumerGroupOffsetsAsync(Group, Partitions, new() { RequestTimeout = timeout });
        }
        catch (DeleteConsumerGroupOffsetsException failure)
        {
            var errors = (failure.Result.Partitions ?? []).Select(each => each.Error).Prepend(failure.Result.Error);
            throw new KafkaException(errors.FirstOrDefault(error => error is { IsError: true }) ?? failure.Error);
        }
    });
}
