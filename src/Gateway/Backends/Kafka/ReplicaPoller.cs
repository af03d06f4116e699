using Confluent.Kafka;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Calls;
using Quorate.Gateway.Kafka.Worker;

namespace Quorate.Gateway.Kafka;

/// <summary>Lists brokers and partition leaders, and finds the partitions that reject writes.</summary>
internal sealed class ReplicaPoller(KafkaClient kafka)
{
    private const int TopicsPerReading = 500;
    private const int SettingsMaxAgeMs = 60_000;

    private readonly DurabilityPoller _durability = new(kafka);

    // Only for under-replicated topics. The rules are null if they could not be read.
    private Dictionary<string, (KafkaDestination? Rules, long ExpiresAt)> _settings = [];

    /// <returns>The leader rows by topic.</returns>
    public async Task<ILookup<string, SystemLeader>> ReadAsync(Reading reading, Metadata cluster)
    {
        var partitions = cluster.Topics.SelectMany(topic => topic.Partitions, (topic, partition) => (topic.Topic, It: partition)).ToList();
        var brokers = cluster.Brokers.ToDictionary(broker => broker.BrokerId, broker => $"{broker.Host}:{broker.Port}");
        var names = brokers.Keys.Union(partitions.SelectMany(each => each.It.Replicas.Concat(each.It.InSyncReplicas)))
            .ToDictionary(id => id, id => $"broker-{id}");
        await ReadSettingsAsync(reading, [.. partitions.Where(each => IsUnderReplicated(each.It)).Select(each => each.Topic)]);
        var leaders = partitions.ToLookup(each => each.Topic, each => LeaderOf(each.Topic, each.It, names));
        var stops = new BrokerStops(cluster, _durability.Read(cluster));
        foreach (var (id, name) in names)
        {
            var state = brokers.ContainsKey(id) ? SystemStates.Ok : SystemStates.Unreachable;
            reading.Rows.Add(stops.AddTo(new(name, "broker", state, brokers.GetValueOrDefault(id, "")), id));
        }

        reading.Rows.AddRange(leaders.SelectMany(topic => topic));
        return leaders;
    }

    private static bool IsUnderReplicated(PartitionMetadata partition) => partition.Leader >= 0 && partition.InSyncReplicas.Length < partition.Replicas.Length;

    private SystemLeader LeaderOf(string topic, PartitionMetadata partition, Dictionary<int, string> names)
    {
        var (rules, inSync) = (_settings.GetValueOrDefault(topic).Rules, Array.ConvertAll(partition.InSyncReplicas, id => names[id]));
        var leader = names.GetValueOrDefault(partition.Leader);
        return SystemLeader.Of($"{topic}:{partition.PartitionId}", "partition", leader, inSync, partition.Replicas.Length) with
        {
            RejectsWrites = partition.Leader < 0 ? $"Partition {partition.PartitionId} of '{topic}' has no leader." : rules?.WhyRejects(partition),
            Caveats = rules is null && IsUnderReplicated(partition) ? [SystemCaveats.MinInSyncUnknown] : null,
        };
    }

    private async Task ReadSettingsAsync(Reading reading, HashSet<string> topics)
    {
        var now = kafka.Time.GetTickCount();
        _settings = topics.ToDictionary(topic => topic, topic => _settings.GetValueOrDefault(topic));
        var due = _settings.Where(each => each.Value.ExpiresAt <= now).OrderBy(each => each.Value.ExpiresAt).Take(TopicsPerReading).ToDictionary();
        if (kafka.IsOld || due.Count == 0)
        {
            return;
        }

        var asked = kafka.AskAsync("DescribeConfigs", new DescribeTopicSettings([.. due.Keys]));
        var found = await reading.OrGapAsync(asked);
        var expiresAt = asked.Exception?.InnerException is SystemFailure { Gap.IsDenied: false } ? now : now + SettingsMaxAgeMs;
        foreach (var (topic, before) in due)
        {
            _settings[topic] = (found?.GetValueOrDefault(topic) is { } settings ? new KafkaDestination(topic, settings) : before.Rules, expiresAt);
        }
    }
}
