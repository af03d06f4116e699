using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>
/// Writes a value with its own bytes, without the white space between its tokens. The serializer would decode and
/// escape each string again, and a value that fits a limit could outgrow it.
/// </summary>
internal sealed class CompactValues : JsonConverter<JsonElement>
{
    public override JsonElement Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonElement.ParseValue(ref reader);

    public override void Write(Utf8JsonWriter writer, JsonElement value, JsonSerializerOptions options)
    {
#if NET9_0_OR_GREATER
        var json = System.Runtime.InteropServices.JsonMarshal.GetRawUtf8Value(value);
#else
        ReadOnlySpan<byte> json = System.Text.Encoding.UTF8.GetBytes(value.GetRawText());
#endif
        if (json.IndexOfAny(WhiteSpace) >= 0)
        {
            json = Compact(json);
        }

        writer.WriteRawValue(json, skipInputValidation: true);
    }

    private static ReadOnlySpan<byte> WhiteSpace => " \t\r\n"u8;

    private static ReadOnlySpan<byte> Compact(ReadOnlySpan<byte> json)
    {
        var compact = new byte[json.Length];
        var length = 0;
        var isInString = false;
        var isEscaped = false;
        foreach (var next in json)
        {
            if (isInString || !WhiteSpace.Contains(next))
            {
                compact[length] = next;
                length++;
            }

            isInString ^= next == '"' && !isEscaped;
            isEscaped = next == '\\' && !isEscaped;
        }

        return compact.AsSpan(0, length);
    }
}
