using Confluent.Kafka;

namespace Quorate.Gateway.Kafka.Calls;

internal sealed record KafkaHeader(string Name, byte[]? Value);

/// <param name="Value">Null for a tombstone.</param>
internal sealed record KafkaMessage(byte[]? Key, byte[]? Value, KafkaHeader[] Headers)
{
    public static readonly KafkaMessage Empty = new(null, null, []);

    public static KafkaMessage Of(Message<byte[]?, byte[]?> message) =>
        new(message.Key, message.Value, [.. message.Headers?.Select(header => new KafkaHeader(header.Key, header.GetValueBytes())) ?? []]);

    public Message<byte[]?, byte[]?> ToLibrary()
    {
        var headers = Headers is [] ? null : new Confluent.Kafka.Headers();
        Array.ForEach(Headers, header => headers!.Add(header.Name, header.Value));
        return new() { Key = Key, Value = Value, Headers = headers };
    }

    public long Size() => (Key?.LongLength ?? 0) + (Value?.Length ?? 0) + Headers.Sum(header => header.Name.Length + (header.Value?.Length ?? 0));
}

/// <summary>A message at its place in the log.</summary>
internal sealed record KafkaRecord(TopicPartition Partition, long Offset, long UnixMs, KafkaMessage Message)
{
    public string Position() => $"{Partition.Partition.Value}:{Offset}";

    /// <summary>Producers set the timestamp, and some use other units.</summary>
    public DateTimeOffset? Time() =>
        UnixMs > 0 && UnixMs < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? DateTimeOffset.FromUnixTimeMilliseconds(UnixMs) : null;
}
