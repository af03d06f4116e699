using System.Text.Json.Serialization;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>Writes a list of records as one binary string, which is faster than a JSON object for each record.</summary>
internal sealed class PackedRecords<T>(Func<RawRecord[], T> create) : JsonConverter<T>
    where T : IReadOnlyList<RawRecord>
{
    private const int Null = -1;

    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        using var input = new BinaryReader(new MemoryStream(reader.GetBytesFromBase64()));
        return create(Items<RawRecord>(() => new(
            input.ReadInt32(), Bytes(), Bytes(), Items(() => KeyValuePair.Create(input.ReadString(), Bytes())), input.ReadInt64(),
            input.ReadInt64() is not Null and var ticks
                ? new DateTimeOffset(ticks, TimeSpan.Zero)
                : null) { Epoch = input.ReadInt32() }));

        byte[]? Bytes() => input.ReadInt32() is not Null and var length ? input.ReadBytes(length) : null;

        TItem[] Items<TItem>(Func<TItem> read) => input.ReadInt32() is > 0 and var count ? [.. Enumerable.Range(0, count).Select(_ => read())] : [];
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
    {
        var packed = new MemoryStream(value.Sum(record => record.Size() + 64));
        using var output = new BinaryWriter(packed);
        output.Write(value.Count);
        foreach (var record in value)
        {
            output.Write(record.Partition);
            Bytes(record.Key);
            Bytes(record.Value);
            output.Write(record.Headers.Length);
            foreach (var (name, bytes) in record.Headers)
            {
                output.Write(name);
                Bytes(bytes);
            }

            output.Write(record.Offset);
            output.Write(record.At?.UtcTicks ?? Null);
            output.Write(record.Epoch);
        }

        writer.WriteBase64StringValue(packed.GetBuffer().AsSpan(0, (int)packed.Length));

        void Bytes(byte[]? bytes)
        {
            output.Write(bytes?.Length ?? Null);
            output.Write(bytes.AsSpan());
        }
    }
}
