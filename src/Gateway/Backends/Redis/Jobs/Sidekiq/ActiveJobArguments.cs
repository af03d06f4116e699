using System.Buffers;
using System.Text.Encodings.Web;

namespace Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;

/// <summary>
/// The only argument of an ActiveJob is an envelope. It contains the real arguments, with markers for their Ruby types.
/// </summary>
internal static class ActiveJobArguments
{
    private static readonly JsonWriterOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <returns>A JSON array; null if the arguments are not such an envelope.</returns>
    public static byte[]? Unwrap(byte[] arguments)
    {
        if (arguments is not [(byte)'[', ..] || arguments.AsSpan().IndexOf("\"job_class\""u8) < 0
            || JobData.Json(arguments).Elements() is not [var envelope] || envelope.TextOf("job_class") is null
            || envelope.Member("arguments") is not { ValueKind: JsonValueKind.Array } wrapped)
        {
            return null;
        }

        try
        {
            var buffer = new ArrayBufferWriter<byte>();
            using var writer = new Utf8JsonWriter(buffer, Unescaped);
            Write(writer, wrapped);
            writer.Flush();
            return buffer.WrittenSpan.ToArray();
        }
        catch (InvalidOperationException)
        {
            // A name has invalid UTF-8, or half of a surrogate pair.
            return wrapped.AsBytes();
        }
    }

    private static void Write(Utf8JsonWriter writer, JsonElement value)
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            writer.WriteStartArray();
            foreach (var element in value.EnumerateArray())
            {
                Write(writer, element);
            }

            writer.WriteEndArray();
        }
        else if (value.ValueKind != JsonValueKind.Object)
        {
            writer.WriteRawValue(value.AsBytes(), skipInputValidation: true);
        }
        else if (value.TryGetProperty("_aj_globalid", out var record))
        {
            Write(writer, record);
        }
        else if (value.TryGetProperty("_aj_serialized", out _) && value.GetPropertyCount() == 2
            && value.TryGetProperty("value", out var plain))
        {
            Write(writer, plain);
        }
        else
        {
            writer.WriteStartObject();
            foreach (var member in value.EnumerateObject()
                .Where(member => !member.Name.StartsWith("_aj_", StringComparison.Ordinal)))
            {
                writer.WritePropertyName(member.Name);
                Write(writer, member.Value);
            }

            writer.WriteEndObject();
        }
    }
}
