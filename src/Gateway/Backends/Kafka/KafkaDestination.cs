using System.Numerics;
using System.Text;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>The rules that a topic applies to the messages it receives.</summary>
/// <param name="settings">The topic's configuration; empty if it could not be read.</param>
internal sealed class KafkaDestination(string topic, Dictionary<string, string> settings)
{
    private const int BatchHeaderBytes = 61;

    /// <summary>Current brokers limit <c>min.insync.replicas</c> to the number of replicas.</summary>
    /// <returns>Null if the partition has enough in-sync replicas.</returns>
    public string? WhyRejects(PartitionMetadata partition) =>
        Math.Min(Number("min.insync.replicas") ?? 0, partition.Replicas.Length) is var needed && partition.InSyncReplicas.Length < needed
            ? $"Partition {partition.PartitionId} of '{topic}' has fewer than the {needed} in-sync replicas that writes with acks=all need."
            : null;

    /// <param name="name">Names the message at the start of a sentence.</param>
    /// <exception cref="RefusedRequestException">The topic would reject the message.</exception>
    public void Require(KafkaMessage message, string name)
    {
        if (Number("max.message.bytes") is { } limit && SizeOf(message) > limit)
        {
            throw Plan.Refuse($"{name} needs {SizeOf(message)} bytes, but the topic '{topic}' has max.message.bytes={limit}.");
        }

        if (message.Key is null && settings.GetValueOrDefault("cleanup.policy")?.Contains("compact") == true)
        {
            throw Plan.Refuse($"{name} has no key, but the topic '{topic}' is compacted and requires one.");
        }
    }

    /// <summary>The size of an uncompressed record batch that contains only this message.</summary>
    private static long SizeOf(KafkaMessage message)
    {
        // The attributes, the timestamp delta and the offset delta take one byte each.
        var record = 3 + Field(message.Key?.Length) + Field(message.Value?.Length) + VarInt(message.Headers.Length)
            + message.Headers.Sum(header => Field(Encoding.UTF8.GetByteCount(header.Key)) + Field(header.Value?.Length));
        return BatchHeaderBytes + Field(record);

        static long Field(long? length) => VarInt(length ?? 0) + (length ?? 0);

        static long VarInt(long value) => (BitOperations.Log2((ulong)value << 1) / 7) + 1;
    }

    private long? Number(string setting) => long.TryParse(settings.GetValueOrDefault(setting), out var number) ? number : null;
}
