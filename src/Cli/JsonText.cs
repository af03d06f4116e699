using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Quorate.Node.Storage;

namespace Quorate.Cli;

/// <summary>Converts between JSON values and the text that users type and read.</summary>
internal static partial class JsonText
{
    private static readonly JsonDocumentOptions Commented = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private static readonly JsonSerializerOptions Options = new(ContractJson.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>One line of JSON in which only quotes, backslashes and control characters are escaped.</summary>
    /// <remarks>Even the most relaxed encoder escapes emoji and some spaces.</remarks>
    public static string Of(object? value) => Escape().Replace(
        JsonSerializer.Serialize(value, Options),
        escape => escape.Length == 2 ? escape.Value : $"{(char)int.Parse(escape.ValueSpan[2..], NumberStyles.HexNumber, CultureInfo.InvariantCulture)}");

    /// <summary>Parses JSON, and takes other text as a string. Text that resembles JSON is an error: a broken file must not become a string.</summary>
    /// <param name="isLine">The caller names the line in errors.</param>
    public static JsonElement Parse(string text, bool isString, bool isLine = false)
    {
        var json = isString ? Of(text) : text.TrimStart(SavedText.ByteOrderMark);
        try
        {
            return JsonElement.Parse(json);
        }
        catch (JsonException error)
        {
            var cause = json.TrimStart() switch
            {
                "" => "It is empty.",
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

    /// <summary>An escaped backslash, or an escaped character from U+00A0 on.</summary>
    [GeneratedRegex(@"\\\\|\\u(?!00[0-9])[0-9A-F]{4}")]
    private static partial Regex Escape();
}
