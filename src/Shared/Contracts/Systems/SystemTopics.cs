namespace Quorate.Contracts;

/// <summary>The partitions, settings and consumer groups of a Kafka topic.</summary>
/// <param name="Settings">Sorted by name; null if they could not be read.</param>
/// <param name="WritesPerSecond">Offsets appended per second in the last minute; null until the topic has been polled twice.</param>
/// <param name="Groups">The lag of each group that reads the topic, as of the last poll.</param>
/// <param name="Gaps">What could not be read, and why.</param>
/// <param name="ReadAt">When the partitions and settings were read.</param>
public sealed record SystemTopic(
    string Name,
    IReadOnlyList<SystemPartition> Partitions,
    IReadOnlyList<SystemTopicSetting>? Settings,
    double? WritesPerSecond,
    IReadOnlyList<SystemLag> Groups,
    IReadOnlyList<SystemGap> Gaps,
    DateTimeOffset ReadAt);

/// <summary>A partition of a Kafka topic.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Leader">The id of the leading broker; null if there is none.</param>
/// <param name="Replicas">The ids of the brokers that store the partition. The first is the preferred leader.</param>
/// <param name="InSync">The ids of the in-sync replicas.</param>
/// <param name="Start">The oldest retained offset; null if it could not be read.</param>
/// <param name="End">The offset of the next record to be written; null if it could not be read.</param>
public sealed record SystemPartition(int Partition, string State, int? Leader, IReadOnlyList<int> Replicas, IReadOnlyList<int> InSync, long? Start, long? End);

/// <summary>A setting of a Kafka topic.</summary>
/// <param name="Value">Null if the setting is sensitive or has no value.</param>
/// <param name="IsDefault">Whether the topic inherits the value from the broker.</param>
/// <param name="IsSensitive">Whether the value is a secret, which is never returned.</param>
public sealed record SystemTopicSetting(string Name, string? Value, bool IsDefault, bool IsSensitive);

/// <summary>The ACLs that apply to a Kafka topic.</summary>
/// <param name="Acls">Up to 1,000; null if they could not be read. A broker without an authorizer has none.</param>
/// <param name="Gaps">What could not be read, and why.</param>
public sealed record SystemTopicAcls(IReadOnlyList<SystemAcl>? Acls, IReadOnlyList<SystemGap> Gaps);

/// <summary>An entry of Kafka's access control list.</summary>
/// <param name="Principal">Such as <c>User:billing</c>.</param>
/// <param name="Host">The client's address, or <c>*</c>.</param>
/// <param name="KafkaOperation">Such as <c>Read</c> or <c>DescribeConfigs</c>.</param>
/// <param name="IsAllowed">False if the entry denies the operation. A denial takes precedence.</param>
/// <param name="Resource">The topic's name, a prefix of it, or <c>*</c>.</param>
/// <param name="IsPrefix">Whether the entry applies to all topics that begin with <c>resource</c>.</param>
public sealed record SystemAcl(
    string Principal, string Host, string KafkaOperation, bool IsAllowed, string Resource, bool IsPrefix);

/// <summary>The members and the lag of a Kafka consumer group.</summary>
/// <param name="State">One of <c>stable</c>, <c>rebalancing</c>, <c>empty</c>, <c>unknown</c>.</param>
/// <param name="Assignor">The strategy that assigns partitions to members; null if there is none or it is unknown.</param>
/// <param name="Coordinator">The id of the coordinating broker; null if it is unknown.</param>
/// <param name="Members">Null if the broker does not report them.</param>
/// <param name="Topics">The group's lag in each topic, as of the last poll.</param>
/// <param name="Gaps">What could not be read, and why.</param>
/// <param name="ReadAt">When the members were read.</param>
public sealed record SystemGroup(
    string Name,
    string State,
    string? Assignor,
    int? Coordinator,
    IReadOnlyList<SystemGroupMember>? Members,
    IReadOnlyList<SystemLag> Topics,
    IReadOnlyList<SystemGap> Gaps,
    DateTimeOffset ReadAt);

/// <summary>A member of a Kafka consumer group.</summary>
/// <param name="Id">The member id that the coordinator assigned.</param>
/// <param name="Client">The consumer's <c>client.id</c>.</param>
/// <param name="Host">The address from which the consumer connects.</param>
/// <param name="Assignment">The partitions that the member reads.</param>
public sealed record SystemGroupMember(string Id, string Client, string Host, IReadOnlyList<SystemAssignment> Assignment);

/// <summary>The partitions of one topic that are assigned to a member.</summary>
public sealed record SystemAssignment(string Topic, IReadOnlyList<int> Partitions);
