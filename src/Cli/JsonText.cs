using System.Buffers;
using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Quorate.Cli;

/// <summary>Converts between JSON values and the text that users type and read.</summary>
internal static class JsonText
{
    /// <summary>For files that users edit.</summary>
    public static JsonDocumentOptions Commented => new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>One line of JSON in which only quotes, backslashes and control characters are escaped.</summary>
    /// <param name="value">JSON, a type of <see cref="ClientJson"/>, a record or anonymous object of this assembly, or a list or dictionary of these.</param>
    public static string Of(object? value) => value is JsonElement json && json.GetRawText() is var raw && IsFinal(raw) ? raw : Written(value);

    /// <summary>Parses JSON, and takes other text as a string. Text that resembles JSON is an error: a broken file must not become a string.</summary>
    /// <param name="isLine">The caller names the line in errors.</param>
    public static JsonElement Parse(string text, bool isString, bool isLine = false)
    {
        var json = isString ? Of(text) : text;
        try
        {
            return JsonElement.Parse(json);
        }
        catch (JsonException error)
        {
            var cause = json.TrimStart() switch
            {
                "" => "It is empty.",
                ['\uFEFF', ..] => "It begins with a byte order mark.",
                ['{' or '[' or '/', ..] when IsCommentedJson(json) => "JSON allows neither comments nor trailing commas.",
                ['{' or '[', ..] => CauseOf(error),
                _ => null,
            };
            var position = isLine ? $"byte {error.BytePositionInLine + 1}" : PositionOf(error);
            return cause is null
                ? Parse(json, isString: true)
                : throw new ExitException(Exit.Usage, $"The value is not valid JSON at {position}. {cause} Use --string to store it as a string.");
        }
    }

    /// <summary>Counted from 1, as editors do.</summary>
    public static string PositionOf(JsonException error) => $"line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1}";

    /// <summary>The parser's message without its own position, which counts from 0.</summary>
    public static string CauseOf(JsonException error) => error.Message.Split([" Path: ", " LineNumber: "], StringSplitOptions.None)[0];

    /// <summary>Whether rewriting would change nothing, because the text is ASCII without white space or escapes.</summary>
    private static bool IsFinal(string json)
    {
        foreach (var character in json)
        {
            if (character is <= ' ' or '\\' or > '~')
            {
                return false;
            }
        }

        return true;
    }

    private static string Written(object? value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(bytes, new() { Encoder = MinimalEscaping.ForTerminal }))
        {
            Write(writer, value);
        }

        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The native build keeps this assembly whole.")]
    private static void Write(Utf8JsonWriter writer, object? value)
    {
        switch (value)
        {
            case null:
                writer.WriteNullValue();
                break;
            case string text:
                writer.WriteStringValue(text);
                break;
            case JsonElement json:
                json.WriteTo(writer);
                break;
            case IDictionary members:
                writer.WriteStartObject();
                foreach (DictionaryEntry member in members)
                {
                    writer.WritePropertyName($"{member.Key}");
                    Write(writer, member.Value);
                }

                writer.WriteEndObject();
                break;
            case IEnumerable items:
                writer.WriteStartArray();
                foreach (var item in items)
                {
                    Write(writer, item);
                }

                writer.WriteEndArray();
                break;
            case var own when own.GetType().Assembly == typeof(JsonText).Assembly:
                var properties = own.GetType().GetProperties();
                Write(writer, properties.ToDictionary(each => JsonNamingPolicy.CamelCase.ConvertName(each.Name), each => each.GetValue(own)));
                break;
            default:
                // Parsed again, because the client's metadata writes a JSON value with the gateway's escapes.
                JsonSerializer.SerializeToElement(value, ClientJson.Contract.GetTypeInfo(value.GetType())).WriteTo(writer);
                break;
        }
    }

    private static bool IsCommentedJson(string text)
    {
        try
        {
            return JsonElement.Parse(text, Commented).ValueKind is JsonValueKind.Object or JsonValueKind.Array;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
