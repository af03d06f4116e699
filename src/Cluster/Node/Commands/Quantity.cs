using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Node.Commands;

/// <summary>Parses the sizes and durations of settings, such as <c>1GiB</c> and <c>1m30s</c>. Each method returns null for invalid text.</summary>
public static partial class Quantity
{
    private const long Day = 86_400_000;

    /// <summary>A single letter is a power of 1024, as in Docker and the JVM.</summary>
    private static readonly Dictionary<string, long> SizeUnits = Units(
        ("b byte bytes", 1), ("kb", 1_000), ("mb", 1_000_000), ("gb", 1_000_000_000), ("tb", 1_000_000_000_000),
        ("k ki kib", 1L << 10), ("m mi mib", 1L << 20), ("g gi gib", 1L << 30), ("t ti tib", 1L << 40));

    private static readonly Dictionary<string, long> TimeUnits = Units(
        ("ms msec millisecond milliseconds", 1), ("s sec secs second seconds", 1_000), ("m min mins minute minutes", 60_000),
        ("h hr hour hours", 3_600_000), ("d day days", Day), ("w week weeks", 7 * Day));

    public static long? Count(string text) => long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var count) ? count : null;

    /// <summary>Rounds a fraction such as <c>0.1GiB</c> down to whole bytes.</summary>
    public static long? Bytes(string text) => Count(text) ?? (Sum(text, SizeUnits) is { } bytes ? Whole(decimal.Floor(bytes)) : null);

    public static long? Milliseconds(string text) => Count(text) ?? Whole(Duration(text));

    public static long? Days(string text) => Count(text) ?? Whole(Duration(text) / Day);

    /// <summary>Two durations in milliseconds. In <c>1-2s</c>, the unit applies to both.</summary>
    public static (int Min, int Max)? MillisecondRange(string text) =>
        text.Split('-') is [var from, var to]
        && Milliseconds(from.Any(char.IsLetter) ? from : from + Terms().Match(to).Groups["unit"].Value) is >= 0 and <= int.MaxValue and var min
        && Milliseconds(to) is >= 0 and <= int.MaxValue and var max
            ? ((int)min, (int)max)
            : null;

    private static decimal? Duration(string text) =>
        TimeSpan.TryParseExact(text.Trim(), "c", CultureInfo.InvariantCulture, out var span) && text.Count(letter => letter == ':') == 2
            ? (decimal)span.Ticks / TimeSpan.TicksPerMillisecond
            : Sum(text, TimeUnits);

    private static decimal? Sum(string text, Dictionary<string, long> units)
    {
        var terms = Terms().Match(text);
        decimal? sum = terms.Success ? 0 : null;
        foreach (var (number, unit) in terms.Groups["number"].Captures.Zip(terms.Groups["unit"].Captures))
        {
            sum += units.TryGetValue(unit.Value, out var factor) ? decimal.Parse(number.Value, CultureInfo.InvariantCulture) * factor : (decimal?)null;
        }

        return sum;
    }

    private static long? Whole(decimal? value) => value is { } number and <= long.MaxValue && decimal.IsInteger(number) ? (long)number : null;

    private static Dictionary<string, long> Units(params (string Names, long Factor)[] units) =>
        units.SelectMany(unit => unit.Names.Split(' '), (unit, name) => (name, unit.Factor)).ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>The bounds on digits and terms keep the sum within a decimal.</summary>
    [GeneratedRegex(@"^\s*((?<number>[0-9]{1,15}(\.[0-9]{1,9})?)\s*(?<unit>[A-Za-z]+)\s*){1,5}$")]
    private static partial Regex Terms();
}
