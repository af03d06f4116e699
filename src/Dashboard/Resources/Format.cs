using System.Globalization;
using System.Text;

namespace Quorate.Dashboard.Resources;

/// <summary>
/// The console's number format, which English and Chinese share: <c>2,890.5</c>, a no-break space before a unit, and a dash for an unknown value.
/// The durations here are in English. <see cref="Text"/> formats them in the user's language.
/// </summary>
public static class Format
{
    public const string Unknown = "–";

    /// <summary>Narrow no-break space: a figure never breaks over two lines.</summary>
    public const char Space = '\u202f';

    private const double Kilobyte = 1000;

    private static readonly string[] ByteUnits = ["B", "kB", "MB", "GB", "TB", "PB"];

    private static readonly NumberFormatInfo Numbers = new()
    {
        NumberGroupSeparator = ",",
        NumberGroupSizes = [3],
        NumberDecimalSeparator = ".",
        NegativeSign = "−",
    };

    public static string Number(long? value) => value?.ToString("N0", Numbers) ?? Unknown;

    /// <summary>Tokens and revisions are copied and compared, not estimated: digits only.</summary>
    public static string Id(long value) => value.ToString(CultureInfo.InvariantCulture);

    /// <summary>What identifies a row, as it stands in attributes and addresses.</summary>
    public static string Key(object key) => Convert.ToString(key, CultureInfo.InvariantCulture)!;

    /// <summary>
    /// A name for what it is: characters that nobody sees, or that turn the order of others round, stand by their code point, and spaces
    /// that the browser would swallow as <c>␣</c>.
    /// </summary>
    public static string Name(string name)
    {
        if (!name.EnumerateRunes().Any(rune => rune.Value is ' ' || IsHidden(rune)))
        {
            return name;
        }

        var shown = new StringBuilder();
        var last = ' ';
        foreach (var rune in name.EnumerateRunes())
        {
            _ = IsHidden(rune) ? shown.Append(CultureInfo.InvariantCulture, $"⟨U+{rune.Value:X4}⟩")
                : rune.Value is ' ' && last is ' ' ? shown.Append('␣')
                : shown.Append(rune);
            last = rune.IsBmp ? (char)rune.Value : '\0';
        }

        return shown[^1] is ' ' ? $"{shown.ToString(0, shown.Length - 1)}␣" : shown.ToString();
    }

    /// <summary>At most <paramref name="decimals"/> decimals below 100, none above.</summary>
    public static string Number(double? value, int decimals = 1) =>
        value is { } number && double.IsFinite(number)
            ? number.ToString(Math.Abs(number) < 100 && number != Math.Truncate(number) ? $"N{decimals}" : "N0", Numbers)
            : Unknown;

    public static string PerSecond(double? value) => WithUnit(Number(value), "/s");

    /// <param name="share">1 is 100%.</param>
    public static string Percent(double? share) => Number(share * 100) is var number and not Unknown ? $"{number}%" : Unknown;

    /// <inheritdoc cref="TimeFormat.Milliseconds"/>
    public static string Milliseconds(double? value) => TimeFormat.English.Milliseconds(value);

    /// <summary>Decimal units: 1 kB is 1000 bytes.</summary>
    public static string Bytes(long? bytes)
    {
        if (bytes is not { } count)
        {
            return Unknown;
        }

        var unit = 0;
        double size = count;
        while (Math.Abs(size) >= Kilobyte && unit < ByteUnits.Length - 1)
        {
            size /= Kilobyte;
            unit++;
        }

        return WithUnit(unit == 0 ? Number(count) : Number(size), ByteUnits[unit]);
    }

    /// <inheritdoc cref="TimeFormat.Duration"/>
    public static string Duration(TimeSpan? duration) => TimeFormat.English.Duration(duration);

    /// <inheritdoc cref="TimeFormat.Seconds"/>
    public static string Seconds(double? seconds) => TimeFormat.English.Seconds(seconds);

    internal static string WithUnit(string number, string unit) => number == Unknown ? number : $"{number}{Space}{unit}";

    private static bool IsHidden(Rune rune) => rune.Value is not (' ' or Space) && (rune == Rune.ReplacementChar || Rune.GetUnicodeCategory(rune)
        is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
        or UnicodeCategory.SpaceSeparator or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned);
}
