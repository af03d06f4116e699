using System.Collections.ObjectModel;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Quorate.Server.Platform.Http;

/// <summary>The JSON of pushed messages. The part that many subscribers share is serialized once, and then copied into each message.</summary>
/// <remarks>SignalR's groups cannot do this: they send invocations, whereas each item of a stream carries the id of its own subscription.</remarks>
internal static class StreamJson
{
    /// <summary>For the events of a stream.</summary>
    public static readonly JsonSerializerOptions Events = Configure(new());

    public static JsonSerializerOptions Configure(JsonSerializerOptions options)
    {
        ContractJson.ConfigureUnescaped(options);
        options.TypeInfoResolver = (options.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver()).WithAddedModifier(CopySharedParts);
        return options;
    }

    private static void CopySharedParts(JsonTypeInfo type)
    {
        if (type.Type == typeof(LiveMessage))
        {
            type.Properties.Single(member => member.PropertyType == typeof(JsonElement)).CustomConverter = new PayloadConverter();
        }
        else if (type.Type == typeof(TailMessage))
        {
            type.Properties.Single(member => member.PropertyType == typeof(IReadOnlyList<SystemRecord>)).CustomConverter = new RecordsConverter();
        }
    }

    /// <summary>The default converter would decode and escape each token again.</summary>
    private sealed class PayloadConverter : JsonConverter<JsonElement>
    {
        public override JsonElement Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => JsonElement.ParseValue(ref reader);

        public override void Write(Utf8JsonWriter writer, JsonElement value, JsonSerializerOptions options) =>
            writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
    }

    private sealed class RecordsConverter : JsonConverter<IReadOnlyList<SystemRecord>>
    {
        public override IReadOnlyList<SystemRecord>? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<IReadOnlyList<SystemRecord>>(ref reader, options);

        public override void Write(Utf8JsonWriter writer, IReadOnlyList<SystemRecord> value, JsonSerializerOptions options)
        {
            if (value is SharedRecords shared)
            {
                writer.WriteRawValue(shared.ToJson(options), skipInputValidation: true);
            }
            else
            {
                JsonSerializer.Serialize(writer, value, options);
            }
        }
    }
}

/// <summary>Records that several tails send unchanged. Thread-safe.</summary>
internal sealed class SharedRecords(IList<SystemRecord> records) : ReadOnlyCollection<SystemRecord>(records)
{
    // The references are weak because a batch is retained for slow viewers, long after the others have sent it.
    private readonly Dictionary<JsonSerializerOptions, WeakReference<byte[]>> _json = [];

    public byte[] ToJson(JsonSerializerOptions options)
    {
        lock (_json)
        {
            if (!_json.TryGetValue(options, out var kept) || !kept.TryGetTarget(out var json))
            {
                json = JsonSerializer.SerializeToUtf8Bytes<IReadOnlyList<SystemRecord>>(this, options);
                _json[options] = new(json);
            }

            return json;
        }
    }
}
