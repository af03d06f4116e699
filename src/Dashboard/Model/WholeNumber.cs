using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Dashboard.Model;

/// <summary>Parses a typed 64-bit integer. A browser's number field would round it beyond 53 bits.</summary>
internal static partial class WholeNumber
{
    /// <summary>Also accepts a number as the console displays it, with grouped thousands and a typographic minus.</summary>
    /// <returns>Null for any other text, such as <c>1,5</c> or <c>1.0</c>.</returns>
    public static long? Parse(string? text) =>
        text?.Trim().Replace('−', '-') is { } number && Form().IsMatch(number)
        && long.TryParse(number.Replace(",", "", StringComparison.Ordinal), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
            ? value
            : null;

    [GeneratedRegex("^[-+]?([0-9]+|[1-9][0-9]{0,2}(,[0-9]{3})+)$")]
    private static partial Regex Form();
}
