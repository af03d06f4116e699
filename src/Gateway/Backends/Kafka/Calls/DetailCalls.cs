using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <summary>Returns the state and the members of a group, or null if it does not exist.</summary>
/// <remarks>The group is listed first: librdkafka aborts if a coordinator lacks a request, and a broker that can list groups can also describe them.</remarks>
internal sealed record DescribeMembers(string Group) : KafkaCall<SystemGroup?>
{
    public const string Unknown = "unknown";
    public const string Empty = "empty";

    public override async Task<SystemGroup?> RunAsync(KafkaSession session, CancellationToken cancel)
    {
        var listed = await KafkaConnection.Blocking(() => session.Kafka.Admin.ListGroup(Group, KafkaClient.BrokerTimeout));
        if (listed is { Error.IsError: false } && (listed.State != "Dead" || session.Kafka.IsOld))
        {
            return ViewOf(listed.State, listed.Protocol, listed.Broker.BrokerId, listed.Members.Select(member => MemberOf(
                member.MemberId, member.ClientId, member.ClientHost, listed.ProtocolType == "consumer" ? ListGroups.Assigned(member.MemberAssignment) : [])));
        }

        // The list reports a KIP-848 group as dead, and can omit a group whose coordinator failed.
        return (session.Kafka.IsOld ? null : await DescribeAsync(session)) is { } group
            ? ViewOf(StateOf(group), group.PartitionAssignor, group.Coordinator?.Id, group.Members.Select(member =>
                MemberOf(member.ConsumerId, member.ClientId, member.Host, member.Assignment?.TopicPartitions ?? [])))
            : listed is null ? null
            : ViewOf(Unknown, null, listed.Broker.BrokerId, null);
    }

    /// <summary>The library has no value for the KIP-848 states Assigning and Reconciling, in which a group has members.</summary>
    private static string StateOf(ConsumerGroupDescription group) =>
        group is { State: ConsumerGroupState.Unknown, Members: [_, ..] } ? "Reconciling" : $"{group.State}";

    private static SystemGroupMember MemberOf(string id, string? client, string? host, List<TopicPartition> assigned) => new(
        id, client ?? "", host?.TrimStart('/') ?? "",
        [.. assigned.GroupBy(each => each.Topic, each => each.Partition.Value, (topic, ids) => new SystemAssignment(topic, [.. ids.Order()]))]);

    private async Task<ConsumerGroupDescription?> DescribeAsync(KafkaSession session)
    {
        try
        {
            var found = await session.AtCoordinatorAsync((admin, timeout) => admin.DescribeConsumerGroupsAsync([Group], new() { RequestTimeout = timeout }));
            return found.ConsumerGroupDescriptions.Find(group => group.State != ConsumerGroupState.Dead);
        }
        catch (KafkaException error) when (KafkaConnection.CauseOf(error).Code == ErrorCode.GroupIdNotFound)
        {
            return null;
        }
    }

    private SystemGroup ViewOf(string state, string? assignor, int? coordinator, IEnumerable<SystemGroupMember>? members) => new(
        Group,
        state switch
        {
            "Stable" => "stable",
            "Empty" or "Dead" => Empty,
            "PreparingRebalance" or "CompletingRebalance" or "AwaitingSync" or "Reconciling" => "rebalancing",
            _ => Unknown,
        },
        string.IsNullOrEmpty(assignor) ? null : assignor, coordinator, members?.OrderBy(member => member.Id, StringComparer.Ordinal).ToList(), [], [],
        RealTime.Clock.GetUtcNow());
}
