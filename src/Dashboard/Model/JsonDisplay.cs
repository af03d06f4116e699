using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Dashboard.Model;

internal static partial class JsonDisplay
{
    /// <summary>The JSON text with visible characters instead of their escapes. Invisible characters and lone surrogates stay escaped.</summary>
    public static string Display(this JsonElement value) => Escape().Replace(value.GetRawText(), match => Regex.Unescape(match.Value) switch
    {
        "\"" => "\\\"",
        "\\" => @"\\",
        var text when Rune.DecodeFromUtf16(text, out var rune, out _) == OperationStatus.Done && IsVisible(rune) => text,
        _ => match.Value,
    });

    private static bool IsVisible(Rune rune) => Rune.IsLetter(rune) || Rune.IsNumber(rune) || Rune.IsPunctuation(rune) || Rune.IsSymbol(rune)
        || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    /// <summary>An escaped backslash is matched so that a <c>u</c> after it does not begin an escape.</summary>
    [GeneratedRegex(@"\\\\|\\u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2}|\\u[0-9a-fA-F]{4}")]
    private static partial Regex Escape();
}
