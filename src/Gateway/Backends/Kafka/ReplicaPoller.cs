using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Lists brokers and partition leaders, and finds the partitions that reject writes.</summary>
internal sealed class ReplicaPoller(KafkaClient kafka, BrokerPoller brokers)
{
    private const int TopicsPerReading = 500;
    private const int SettingsMaxAgeMs = 60_000;

    private readonly DurabilityPoller _durability = new(kafka);

    // Only for under-replicated topics. The rules are null if they could not be read.
    private Dictionary<string, (KafkaDestination? Rules, long ExpiresAt)> _settings = [];

    /// <summary>The KRaft voters that have been listed as brokers.</summary>
    private int[] _voters = [];

    /// <summary>The replicas of each partition in the last poll, except those that were being added.</summary>
    private Dictionary<(string Topic, int Partition), int[]> _established = [];

    /// <summary>The rows of the last poll, by topic.</summary>
    private volatile ILookup<string, SystemLeader>? _leaders;

    /// <summary>Makes the next poll use a <c>min.insync.replicas</c> that an action has set.</summary>
    public void NoteMinimum(string topic, int minimum) => _durability.NoteChange(topic, minimum);

    /// <param name="partition">Negative for any.</param>
    /// <returns>Null unless the last poll has found that the partition rejects writes.</returns>
    public string? WhyRejects(string topic, int partition) => _leaders?[topic]
        .Where(row => partition < 0 || row.Name == $"{topic}:{partition}")
        .Select(row => row.RejectsWrites).FirstOrDefault(why => why is not null);

    /// <param name="hidden">The topics that can no longer be described.</param>
    /// <returns>The leader rows by topic.</returns>
    public async Task<ILookup<string, SystemLeader>> ReadAsync(
        Reading reading, Metadata cluster, List<TopicMetadata> hidden)
    {
        var partitions = cluster.Topics.SelectMany(topic => topic.Partitions, (topic, partition) => (topic.Topic, It: partition)).ToList();
        var listed = cluster.Brokers.ToDictionary(broker => broker.BrokerId, broker => $"{broker.Host}:{broker.Port}");
        var durability = _durability.Read(cluster, brokers.Silent);
        if (durability.Gap is { } gap)
        {
            reading.AddLoss(gap);
        }

        // The metadata omits a dead broker without replicas. One that is a voter has not been decommissioned.
        _voters = [.. durability.Voters?.Where(id => listed.ContainsKey(id) || _voters.Contains(id)) ?? _voters];
        var holders = partitions.SelectMany(each => each.It.Replicas.Concat(each.It.InSyncReplicas));
        holders = holders.Concat(hidden.SelectMany(topic => topic.Partitions).SelectMany(each => each.Replicas));
        var names = listed.Keys.Union(holders).Union(_voters).ToDictionary(id => id, BrokerPoller.NameOf);
        var voters = _voters.Length > 0 ? durability.Voters ?? _voters : [.. names.Keys];
        var down = voters.Count(id => names.ContainsKey(id) && StateOf(id, listed) == SystemStates.Unreachable);
        var mayLackQuorum = down * 2 >= voters.Length;

        await ReadSettingsAsync(reading, [.. partitions.Where(each => IsUnderReplicated(each.It)).Select(each => each.Topic)]);
        _established = partitions.ToDictionary(
            each => (each.Topic, each.It.PartitionId), each => EstablishedOf(each.Topic, each.It, listed));
        var leaders = partitions.ToLookup(
            each => each.Topic,
            each => WithSilence(LeaderOf(each.Topic, each.It, names), each.Topic, each.It, mayLackQuorum));
        var stops = new BrokerStops(cluster, durability);
        foreach (var (id, name) in names)
        {
            var row = new SystemMember(name, "broker", StateOf(id, listed), listed.GetValueOrDefault(id, ""));
            if (brokers.Silent.Contains(id))
            {
                var cause = brokers.Unreachable.Contains(id) ? SystemCauses.NoResponse : null;
                reading.Rows.Add(row with { Cause = cause, Caveats = [SystemCaveats.NoResponse] });
                continue;
            }

            reading.Rows.Add(stops.AddTo(row, id, DoubtOf(hidden)));
        }

        reading.Rows.AddRange(leaders.SelectMany(topic => topic));
        _leaders = leaders;
        return leaders;
    }

    /// <summary>
    /// The client library cannot list reassignments. A running broker that has become a replica since an earlier poll,
    /// and has not been in sync yet, is still being added.
    /// </summary>
    private int[] EstablishedOf(string topic, PartitionMetadata partition, Dictionary<int, string> listed)
    {
        var before = _established.GetValueOrDefault((topic, partition.PartitionId), partition.Replicas);
        return Array.FindAll(
            partition.Replicas,
            id => before.Contains(id) || partition.InSyncReplicas.Contains(id) || !listed.ContainsKey(id));
    }

    private string? DoubtOf(List<TopicMetadata> hidden)
    {
        if (brokers.Silent.Count > 0)
        {
            return "A broker does not respond, so the in-sync replicas in the metadata may be outdated.";
        }

        return hidden is [] ? null : "Some topics can no longer be described.";
    }

    private string StateOf(int id, Dictionary<int, string> listed)
    {
        if (!listed.ContainsKey(id) || brokers.Unreachable.Contains(id))
        {
            return SystemStates.Unreachable;
        }

        return brokers.Silent.Contains(id) ? SystemStates.Unknown : SystemStates.Ok;
    }

    /// <summary>Corrects a row for the brokers that the metadata lists, but that do not respond.</summary>
    private SystemLeader WithSilence(SystemLeader row, string topic, PartitionMetadata partition, bool mayLackQuorum)
    {
        if (brokers.Unreachable.Contains(partition.Leader))
        {
            return Blocked(partition.Leader, "the leader") with { State = SystemStates.Leaderless, Leader = null };
        }

        // A write with acks=all waits for every in-sync replica, and only a controller can remove one.
        var followers = Array.FindAll(partition.InSyncReplicas, brokers.Unreachable.Contains);
        if (mayLackQuorum && followers is [var follower, ..] && row.RejectsWrites is null)
        {
            return Blocked(follower, "an in-sync replica");
        }

        return brokers.Silent.Contains(partition.Leader) ? Reading.AsUnknown(row) : row;

        SystemLeader Blocked(int broker, string role) => row with
        {
            Cause = SystemCauses.NoResponse,
            RejectsWrites = $"The gateway cannot reach {BrokerPoller.NameOf(broker)}, {role} of partition "
                + $"{partition.PartitionId} of '{topic}'. Either the broker is down and no controller can replace it, "
                + "or only the gateway is cut off from it.",
        };
    }

    private static bool IsUnderReplicated(PartitionMetadata partition) => partition.Leader >= 0 && partition.InSyncReplicas.Length < partition.Replicas.Length;

    private SystemLeader LeaderOf(string topic, PartitionMetadata partition, Dictionary<int, string> names)
    {
        var (rules, inSync) = (_settings.GetValueOrDefault(topic).Rules, Array.ConvertAll(partition.InSyncReplicas, id => names[id]));
        var leader = names.GetValueOrDefault(partition.Leader);
        var copies = _established[(topic, partition.PartitionId)].Length;
        return SystemLeader.Of($"{topic}:{partition.PartitionId}", "partition", leader, inSync, copies) with
        {
            RejectsWrites = partition.Leader < 0 ? $"Partition {partition.PartitionId} of '{topic}' has no leader." : rules?.WhyRejects(partition),
            Caveats = rules is null && IsUnderReplicated(partition) ? [SystemCaveats.MinInSyncUnknown] : null,
        };
    }

    private bool IsDue(string topic, long expiresAt, long now) =>
        expiresAt <= now || _durability.HasChangedSince(topic, expiresAt - SettingsMaxAgeMs);

    private async Task ReadSettingsAsync(Reading reading, HashSet<string> topics)
    {
        var now = kafka.Time.GetTickCount();
        _settings = topics.ToDictionary(topic => topic, topic => _settings.GetValueOrDefault(topic));
        var due = _settings.Where(each => IsDue(each.Key, each.Value.ExpiresAt, now))
            .OrderBy(each => each.Value.ExpiresAt).Take(TopicsPerReading).ToDictionary();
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
