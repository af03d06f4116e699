using Confluent.Kafka;
using Quorate.Gateway.Backends.Kafka;

namespace Quorate.Gateway.Tests.Systems;

public sealed class KafkaStopTests
{
    private static readonly TopicMetadata Replicated = Topic("log", 1, 2, 3);

    [Fact]
    public void Broker_WithSeveralEffects_CountsAllRejectingPartitions()
    {
        List<TopicMetadata> topics = [Topic("scratch", 1), Topic("pay", 2, 1), Topic("tax", 1, 3), Replicated];

        var row = FirstBroker(topics, new(topics.ToDictionary(topic => topic.Topic, _ => 2), [1, 2, 3]));

        Assert.Equal(
            new(StopEffects.Offline, 1) { Rejecting = 3, Offline = 1, BelowMinInSync = 2, Elections = 1 },
            row.IfStopped);
    }

    [Fact]
    public void Tolerance_ThatIsUnknown_HasTheReason()
    {
        var row = FirstBroker([Replicated], Durability.Unknown with { Reason = "Denied." });

        Assert.True(row is { FaultTolerance: null, ToleranceUnknownReason: "Denied." });
    }

    private static SystemMember FirstBroker(List<TopicMetadata> topics, Durability durability)
    {
        var brokers = Enumerable.Range(1, 3).Select(id => new BrokerMetadata(id, "host", id)).ToList();
        return new BrokerStops(new(brokers, topics, 1, ""), durability).AddTo(new("1", "", SystemStates.Ok, ""), 1);
    }

    private static TopicMetadata Topic(string name, params int[] replicas) =>
        new(name, [new(0, replicas[0], replicas, replicas, ErrorCode.NoError)], ErrorCode.NoError);
}
