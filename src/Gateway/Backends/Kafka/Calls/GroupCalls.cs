using System.Buffers.Binary;
using System.Text;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <param name="Members">Null if the request does not reveal them.</param>
/// <param name="Topics">The topics that are assigned to its members.</param>
/// <param name="IsConsumer">False for groups that only coordinate, such as Kafka Connect's workers.</param>
/// <param name="Permissions">Null or empty if they are unknown.</param>
internal sealed record KafkaGroup(
    int? Members, string[] Topics, bool IsConsumer = true, List<AclOperation>? Permissions = null)
{
    /// <summary>Whether members have ever joined it with the classic protocol. False if that is unknown.</summary>
    public bool WasJoinedClassically { get; init; }

    /// <summary>The id of the broker; null if it is unknown.</summary>
    public int? Coordinator { get; init; }

    /// <summary>The id of the member that reads each partition. Empty if that is unknown.</summary>
    public Dictionary<TopicPartition, string> Assignment { get; init; } = [];

    /// <summary>A partition that two members claim counts for the first.</summary>
    public static Dictionary<TopicPartition, string> AssignmentOf(
        IEnumerable<(string Id, List<TopicPartition> Partitions)> members) => members
        .SelectMany(member => member.Partitions, (member, partition) => (Partition: partition, member.Id))
        .DistinctBy(each => each.Partition).ToDictionary();
}

/// <summary>Lists groups of all types, but has the members of classic groups only. It can omit the groups of a failing broker without an error.</summary>
internal sealed record ListGroups : KafkaCall<Dictionary<string, KafkaGroup>>
{
    public override Task<Dictionary<string, KafkaGroup>> RunAsync(KafkaSession session, CancellationToken cancel) => KafkaConnection.Blocking(() =>
        session.Kafka.Admin.ListGroups(KafkaClient.BrokerTimeout).DistinctBy(group => group.Group).ToDictionary(
            group => group.Group,
            group => GroupOf(session, group) with { Coordinator = group.Broker?.BrokerId, Assignment = AssignmentOf(group) }));

    private static Dictionary<TopicPartition, string> AssignmentOf(GroupInfo group) => group.ProtocolType == "consumer"
        ? KafkaGroup.AssignmentOf(group.Members.Select(member => (member.MemberId, Assigned(member.MemberAssignment))))
        : [];

    private static KafkaGroup GroupOf(KafkaSession session, GroupInfo group) =>
        group.Error.IsError || (group.State == "Dead" && !session.Kafka.IsOld) ? new KafkaGroup(null, [])
            : group.ProtocolType != "consumer" ? new(group.Members.Count, [], IsConsumer: false)
            : new(group.Members.Count, [.. group.Members.SelectMany(member => AssignedTopics(member.MemberAssignment)).Distinct()]);

    public static List<string> AssignedTopics(ReadOnlySpan<byte> assignment) => [.. Assigned(assignment).Select(each => each.Topic).Distinct()];

    /// <summary>Parses a ConsumerProtocolAssignment: a version, then an array of topics, each with an array of partitions.</summary>
    public static List<TopicPartition> Assigned(ReadOnlySpan<byte> assignment)
    {
        var partitions = new List<TopicPartition>();
        try
        {
            for (var (left, at) = (assignment.IsEmpty ? 0 : BinaryPrimitives.ReadInt32BigEndian(assignment[2..]), 6); left > 0; left--)
            {
                var name = assignment.Slice(at + 2, BinaryPrimitives.ReadInt16BigEndian(assignment[at..]));
                var (topic, count) = (Encoding.UTF8.GetString(name), BinaryPrimitives.ReadInt32BigEndian(assignment[(at + 2 + name.Length)..]));
                for (at += 6 + name.Length; count > 0; count--, at += 4)
                {
                    partitions.Add(new(topic, BinaryPrimitives.ReadInt32BigEndian(assignment[at..])));
                }
            }
        }
        catch (ArgumentOutOfRangeException)
        {
            // Clients write these bytes, and the broker does not validate them.
        }

        return partitions;
    }
}

/// <summary>Describes classic and KIP-848 groups. A missing group, or one of another type, has unknown members. Groups that fail are omitted.</summary>
internal sealed record DescribeGroups(IReadOnlyList<string> Groups) : KafkaCall<Dictionary<string, KafkaGroup>>
{
    public override async Task<Dictionary<string, KafkaGroup>> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        List<ConsumerGroupDescription> found;
        try
        {
            found = (await session.AtCoordinatorAsync((admin, timeout) =>
                admin.DescribeConsumerGroupsAsync(Groups, new() { RequestTimeout = timeout, IncludeAuthorizedOperations = true }))).ConsumerGroupDescriptions;
        }
        catch (DescribeConsumerGroupsException partly) when (partly.Results.ConsumerGroupDescriptions.Exists(IsDescribed))
        {
            found = partly.Results.ConsumerGroupDescriptions.FindAll(IsDescribed);
        }

        return found.ToDictionary(group => group.GroupId, group => new KafkaGroup(
            group.Error.IsError || group.State == ConsumerGroupState.Dead ? null : group.Members.Count,
            [.. group.Members.SelectMany(member => member.Assignment?.TopicPartitions ?? []).Select(partition => partition.Topic).Distinct()],
            Permissions: group.AuthorizedOperations)
        {
            WasJoinedClassically = group is { IsSimpleConsumerGroup: false, GroupType: ConsumerGroupType.Classic },
            Coordinator = group.Coordinator?.Id,
            Assignment = KafkaGroup.AssignmentOf(
                group.Members.Select(member => (member.ConsumerId, member.Assignment?.TopicPartitions ?? []))),
        });

        static bool IsDescribed(ConsumerGroupDescription group) => group.Error.Code is ErrorCode.NoError or ErrorCode.GroupIdNotFound;
    }
}

/// <summary>Omits partitions without a commit.</summary>
/// <param name="Partitions">Null for all.</param>
internal sealed record FetchCommits(string Group, List<TopicPartition>? Partitions) : KafkaCall<Dictionary<TopicPartition, long>>
{
    public override async Task<Dictionary<TopicPartition, long>> RunAsync(KafkaSession session, CancellationToken cancel) =>
        (await new FetchManyCommits([Group], Partitions).RunAsync(session, cancel))[Group];
}

/// <summary>The library fetches one group in a request, so the requests are sent together.</summary>
internal sealed record FetchManyCommits(string[] Groups, List<TopicPartition>? Partitions)
    : KafkaCall<Dictionary<string, Dictionary<TopicPartition, long>>>
{
    public override async Task<Dictionary<string, Dictionary<TopicPartition, long>>> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var results = await session.AtCoordinatorAsync((admin, timeout) => Task.WhenAll(
            Groups.Select(group => admin.ListConsumerGroupOffsetsAsync([new(group, Partitions)], new() { RequestTimeout = timeout }))));
        return Groups.Zip(results).ToDictionary(
            pair => pair.First,
            pair => pair.Second[0].Partitions.Where(each => each.Offset >= 0).ToDictionary(each => each.TopicPartition, each => each.Offset.Value));
    }
}

/// <summary>Reads the commits in one topic with their leader epochs.</summary>
internal sealed record FetchPosition(string Group, string Topic, int[] Partitions) : KafkaCall<LogPosition>
{
    public override async Task<LogPosition> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var named = Partitions.Select(partition => new TopicPartition(Topic, partition)).ToList();
        var results = await session.AtCoordinatorAsync(
            (admin, timeout) => admin.ListConsumerGroupOffsetsAsync([new(Group, named)], new() { RequestTimeout = timeout }));
        var commits = results[0].Partitions.FindAll(each => each.Offset >= 0);
        var offsets = commits.ToDictionary(each => each.Partition.Value, each => each.Offset.Value);
        var epochs = commits.Where(each => each.LeaderEpoch >= 0)
            .ToDictionary(each => each.Partition.Value, each => (long)each.LeaderEpoch!);
        return new(offsets.Only(Partitions), epochs);
    }
}

/// <summary>The broker rejects the commit while the group has members.</summary>
internal sealed record CommitOffsets(string Group, Dictionary<TopicPartition, long> Offsets) : KafkaCall<bool>
{
    /// <summary>The leader epochs by partition, for offsets in one topic.</summary>
    public Dictionary<int, long> Epochs { get; init; } = [];

    public override async Task<bool> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var offsets = Offsets
            .Select(each => new TopicPartitionOffset(each.Key, each.Value, (int)Epochs.GetValueOrDefault(each.Key.Partition, -1)))
            .ToList();
        try
        {
            await session.AtCoordinatorAsync(
                (admin, timeout) => admin.AlterConsumerGroupOffsetsAsync([new(Group, offsets)], new() { RequestTimeout = timeout }));
            return true;
        }
        catch (KafkaException error) when (Epochs.Count > 0
            && KafkaConnection.CauseOf(error).Code is ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownLeaderEpoch)
        {
            // Kafka stores any epoch. Other implementations, such as librdkafka's mock, accept only the current one.
            return await (this with { Epochs = [] }).RunAsync(session, cancel);
        }
    }
}
