using Confluent.Kafka;

namespace Quorate.Gateway.Backends.Kafka.Calls;

/// <param name="Value">Null for a tombstone.</param>
internal sealed record KafkaMessage(byte[]? Key, byte[]? Value, KeyValuePair<string, byte[]?>[] Headers)
{
    public static readonly KafkaMessage Empty = new(null, null, []);

    public static KafkaMessage Of(Message<byte[]?, byte[]?> message) =>
        new(message.Key, message.Value, [.. message.Headers?.Select(header => new KeyValuePair<string, byte[]?>(header.Key, header.GetValueBytes())) ?? []]);

    public Message<byte[]?, byte[]?> ToLibrary()
    {
        var headers = Headers is [] ? null : new Confluent.Kafka.Headers();
        Array.ForEach(Headers, header => headers!.Add(header.Key, header.Value));
        return new() { Key = Key, Value = Value, Headers = headers };
    }

    public long Size() => (Key?.LongLength ?? 0) + (Value?.Length ?? 0) + Headers.Sum(header => header.Key.Length + (header.Value?.Length ?? 0));
}

/// <summary>A message at its place in the log.</summary>
internal sealed record KafkaRecord(TopicPartition Partition, long Offset, long UnixMs, KafkaMessage Message)
{
    /// <inheritdoc cref="Adapters.RawRecord.Epoch"/>
    public int Epoch { get; init; } = -1;

    /// <summary>Whether the broker set the timestamp, as with <c>message.timestamp.type=LogAppendTime</c>.</summary>
    public bool HasAppendTime { get; init; }

    public string Position() => $"{Partition.Partition.Value}:{Offset}";

    public DateTimeOffset? Time() => TimeOf(UnixMs);

    /// <summary>Producers set the timestamp, and some use other units.</summary>
    public static DateTimeOffset? TimeOf(long unixMs) =>
        unixMs > 0 && unixMs < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() ? DateTimeOffset.FromUnixTimeMilliseconds(unixMs) : null;
}
