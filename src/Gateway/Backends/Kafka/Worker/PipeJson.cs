using System.Text.Json.Serialization;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>The encoding of calls and results. Both ends run the same build, so it needs no version.</summary>
internal static class PipeJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        Converters =
        {
            new PackedRecords<RawRecord[]>(records => records),
            new PackedRecords<List<RawRecord>>(records => [.. records]),
            new Pair<TopicPartition>(each => $"{each.Partition.Value}:{each.Topic}", (partition, topic) => new(topic, partition)),

            // An error without a reason would load the native library to look one up.
            new Pair<Error>(each => $"{(int)each.Code}:{(each.IsError ? each.Reason : "Success")}", (code, reason) => new((ErrorCode)code, reason)),
        },
    };

    public static byte[] Write<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, Options);

    public static T Read<T>(byte[] json) => JsonSerializer.Deserialize<T>(json, Options)!;

    public static IKafkaCall ReadCall(string type, byte[] json) =>
        (IKafkaCall)JsonSerializer.Deserialize(json, typeof(IKafkaCall).Assembly.GetType(type, throwOnError: true)!, Options)!;

    /// <summary>Writes a value or a dictionary key as <c>number:text</c>.</summary>
    private sealed class Pair<T>(Func<T, FormattableString> format, Func<int, string, T> create) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            var parts = reader.GetString()!.Split(':', 2);
            return create(int.Parse(parts[0], CultureInfo.InvariantCulture), parts[1]);
        }

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Read(ref reader, typeToConvert, options);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue(FormattableString.Invariant(format(value)));

        public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WritePropertyName(FormattableString.Invariant(format(value)));
    }
}
