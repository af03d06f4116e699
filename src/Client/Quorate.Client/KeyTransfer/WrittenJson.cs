using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Quorate.Client;

/// <summary>Reads JSON files as users write them: with comments and trailing commas. Numbers, escapes and member order stay as they are written.</summary>
internal static class WrittenJson
{
    private static readonly JsonReaderOptions Options =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true, AllowMultipleValues = true };

    /// <summary>The top-level values of a text: one for JSON, several for JSON Lines.</summary>
    /// <exception cref="FormatException">The text is not JSON. The message names the line.</exception>
    public static List<JsonElement> Parse(string text)
    {
        // The parser ends lines and comments at LF only. A CR cannot occur inside a valid string.
        var bytes = Encoding.UTF8.GetBytes(text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n') + "\n");
        var reader = new Utf8JsonReader(bytes, Options);
        var values = new List<JsonElement>();
        try
        {
            while (reader.Read())
            {
                values.Add(Copy(ref reader));
            }

            return values;
        }
        catch (JsonException error)
        {
            var cause = error.Message.Split(" LineNumber: ")[0];
            throw new FormatException($"Line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1} is not valid JSON. {cause}", error)
                .Coded("json", error.LineNumber + 1, error.BytePositionInLine + 1);
        }
        catch (InvalidOperationException error)
        {
            var line = bytes.AsSpan(0, (int)reader.TokenStartIndex).Count((byte)'\n') + 1;
            throw new FormatException($"Line {line} has a string with an unpaired surrogate.", error).Coded("surrogate", line);
        }
    }

    /// <summary>The value without whitespace between its tokens.</summary>
    public static JsonElement Compact(JsonElement value) => Parse(value.GetRawText())[0];

    /// <summary>Whether two values differ at most in whitespace and escaping. Member order and the notation of numbers count.</summary>
    public static bool HaveSameTokens(JsonElement left, JsonElement right) => left.ValueKind == right.ValueKind && left.ValueKind switch
    {
        JsonValueKind.Object => left.GetPropertyCount() == right.GetPropertyCount() && left.EnumerateObject().Zip(right.EnumerateObject())
            .All(pair => pair.First.Name == pair.Second.Name && HaveSameTokens(pair.First.Value, pair.Second.Value)),
        JsonValueKind.Array => left.GetArrayLength() == right.GetArrayLength()
            && left.EnumerateArray().Zip(right.EnumerateArray()).All(pair => HaveSameTokens(pair.First, pair.Second)),
        JsonValueKind.String => left.GetString() == right.GetString(),
        _ => left.GetRawText() == right.GetRawText(),
    };

    /// <summary>Copies the value at whose first token the reader is.</summary>
    private static JsonElement Copy(ref Utf8JsonReader reader)
    {
        var output = new ArrayBufferWriter<byte>();
        for (var needsComma = false; ; reader.Read())
        {
            var token = reader.TokenType;
            var opens = token is JsonTokenType.StartObject or JsonTokenType.StartArray;
            var isString = token is JsonTokenType.String or JsonTokenType.PropertyName;
            if (isString && reader.ValueIsEscaped)
            {
                // Throws for an unpaired surrogate.
                _ = reader.GetString();
            }

            output.Write(needsComma && token is not (JsonTokenType.EndObject or JsonTokenType.EndArray) ? ","u8 : ""u8);
            output.Write(isString ? "\""u8 : ""u8);
            output.Write(reader.ValueSpan);
            output.Write(token == JsonTokenType.PropertyName ? "\":"u8 : isString ? "\""u8 : ""u8);
            needsComma = !opens && token != JsonTokenType.PropertyName;
            if (reader.CurrentDepth == 0 && !opens)
            {
                return JsonElement.Parse(output.WrittenSpan);
            }
        }
    }
}
