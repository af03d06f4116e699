using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>
/// Finds the brokers that the metadata lists, but that do not respond. Without a quorum of controllers, the metadata
/// lists a dead broker for ever.
/// </summary>
internal sealed class BrokerPoller(KafkaClient kafka)
{
    /// <summary>Each broker of a call needs a thread.</summary>
    private const int BrokersPerCall = 128;

    /// <summary>Longer than a controller needs to fence a dead broker and to replace it as a leader.</summary>
    private const int UnreachableAfterMs = 30_000;

    /// <summary>An unreachable broker gets the whole timeout only this often, so that it delays few polls.</summary>
    private const int PatientRetryMs = 120_000;

    private Dictionary<int, long> _silentSince = [];
    private long _patientAt;

    /// <summary>The listed brokers that did not respond in this poll. The poll sends them no further request.</summary>
    public HashSet<int> Silent { get; private set; } = [];

    /// <summary>The silent brokers that have not responded in several polls.</summary>
    public HashSet<int> Unreachable { get; private set; } = [];

    public static string NameOf(int id) => $"broker-{id}";

    public async Task ReadAsync(Reading reading, Metadata cluster)
    {
        // The client library cannot send this request to a broker from before 0.10.
        if (kafka.IsOld)
        {
            return;
        }

        var now = kafka.Time.GetTickCount();
        int[] suspects = [.. _silentSince.Keys];
        if (suspects is [] || now - _patientAt >= PatientRetryMs)
        {
            _patientAt = now;
            suspects = [];
        }

        // A broker that is only slow gets the whole timeout in the poll that decides about it.
        suspects = Array.FindAll(suspects, id => Unreachable.Contains(id) || !IsOverdue(id, now));
        HashSet<int> silent = [];
        var others = cluster.Brokers.Select(broker => broker.BrokerId).Where(id => id != cluster.OriginatingBrokerId);
        foreach (var batch in others.Chunk(BrokersPerCall))
        {
            silent.UnionWith(await kafka.AskAsync("Metadata of each broker", new PingBrokers(batch, suspects)));
        }

        _silentSince = silent.ToDictionary(id => id, id => _silentSince.GetValueOrDefault(id, now));
        Silent = silent;
        Unreachable = [.. silent.Where(id => IsOverdue(id, now))];
        var names = string.Join(", ", silent.Order().Select(NameOf));
        var why = $"The gateway gets no response from {names}. New groups are not discovered meanwhile.";
        reading.GapIf(silent.Count > 0, "Metadata", why);
    }

    /// <summary>One partition without a responding leader would delay a request for all.</summary>
    public IEnumerable<TopicPartition> Readable(TopicMetadata topic) => topic.Partitions
        .Where(each => each.Leader >= 0 && !Silent.Contains(each.Leader))
        .Select(each => new TopicPartition(topic.Topic, each.PartitionId));

    private bool IsOverdue(int id, long now) => now - _silentSince[id] >= UnreachableAfterMs;
}
