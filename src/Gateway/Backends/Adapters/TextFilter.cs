using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>
/// The filter <c>text</c> of every search in an attached system. It ignores case, and finds a string both as it is
/// stored and as it is shown.
/// </summary>
internal static partial class TextFilter
{
    /// <summary>A JSON string can contain JSON, whose escapes are then escaped again.</summary>
    private const int MaxEscapeLevels = 3;

    /// <summary>A shorter string occurs by chance in the base64 of unrelated data.</summary>
    private const int MinBase64Length = 8;

    private static readonly JsonSerializerOptions Compact =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 1000 };

    private static readonly JsonSerializerOptions Indented = new(Compact) { WriteIndented = true };

    /// <summary>Escapes are resolved without parsing, so that truncated and invalid JSON is searched too.</summary>
    public static bool IsIn(string text, string? stored)
    {
        for (var level = 0; stored is not null; level++)
        {
            if (stored.Contains(text, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }

            if (level == MaxEscapeLevels || !stored.Contains('\\'))
            {
                break;
            }

            stored = Unescape(stored);
        }

        return false;
    }

    public static bool IsIn(string text, byte[]? stored)
    {
        if (stored is null)
        {
            return false;
        }

        if (IsIn(text, Encoding.UTF8.GetString(stored)))
        {
            return true;
        }

        if (!RecordFormat.IsText(stored))
        {
            var base64 = Convert.ToBase64String(stored);
            return base64 == text
                || (text.Length >= MinBase64Length && base64.Contains(text, StringComparison.Ordinal));
        }

        // JSON is shown with other whitespace, which only a string with punctuation can span.
        return text.AsSpan().ContainsAny("\":,[]{}") && IsIn(text, RecordFormat.AsJson(stored));
    }

    /// <summary>A table shows JSON without whitespace, and a panel shows it indented.</summary>
    public static bool IsIn(string text, JsonElement? shown)
    {
        var layout = text.Contains("\": ", StringComparison.Ordinal) ? Indented : Compact;
        return shown is { } json && IsIn(text, JsonSerializer.Serialize(json, layout));
    }

    public static string Unescape(string json) => Escape().Replace(json, escape => escape.ValueSpan[1] switch
    {
        'u' => $"{(char)Convert.ToUInt16(escape.Value[2..], 16)}",
        'b' => "\b",
        'f' => "\f",
        'n' => "\n",
        'r' => "\r",
        't' => "\t",
        _ => escape.Value[1..],
    });

    [GeneratedRegex("""\\(u[0-9a-fA-F]{4}|["\\/bfnrt])""")]
    private static partial Regex Escape();
}
