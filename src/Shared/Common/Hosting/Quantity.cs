using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Common.Hosting;

/// <summary>
/// Parses the sizes and durations of settings, the CLI and the console, such as <c>1GiB</c> and <c>1m30s</c>.
/// Each method returns null for invalid text.
/// </summary>
internal static partial class Quantity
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

    public static long? Bytes(string text) => Count(text) ?? Size(text);

    public static long? Milliseconds(string text) => Count(text) ?? Whole(Duration(text));

    public static long? Days(string text) => Count(text) ?? Whole(Duration(text) / Day);

    /// <summary>The bytes of a size with a unit. A fraction such as <c>0.1GiB</c> is rounded down.</summary>
    public static long? Size(string text) => Sum(text, SizeUnits) is { } bytes ? Whole(decimal.Floor(bytes)) : null;

    /// <summary>The milliseconds of a duration. A plain number is in seconds.</summary>
    public static decimal? DurationOrSeconds(string text) =>
        Duration(text.All(letter => letter is '.' or ' ' || char.IsAsciiDigit(letter)) ? text + "s" : text);

    /// <summary>Two durations in milliseconds. In <c>1-2s</c>, the unit applies to both.</summary>
    public static (int Min, int Max)? MillisecondRange(string text) =>
        text.Split('-') is [var from, var to]
        && Milliseconds(from.Any(char.IsLetter) ? from : from + Terms().Match(to).Groups["unit"].Value) is >= 0 and <= int.MaxValue and var min
        && Milliseconds(to) is >= 0 and <= int.MaxValue and var max
            ? ((int)min, (int)max)
            : null;

    /// <summary>The milliseconds of a duration with a unit, or of <c>hh:mm:ss</c>.</summary>
    public static decimal? Duration(string text)
    {
        var isTime = TimeSpan.TryParseExact(text.Trim(), "c", CultureInfo.InvariantCulture, out var span);
        if (isTime && span >= TimeSpan.Zero && text.Count(letter => letter == ':') == 2)
        {
            return (decimal)span.Ticks / TimeSpan.TicksPerMillisecond;
        }

        // In systemd and Grafana, M means months.
        var isAmbiguous = Terms().Match(text).Groups["unit"].Captures.Any(unit => unit.Value == "M");
        return isAmbiguous ? null : Sum(text, TimeUnits);
    }

    public static long? Whole(decimal? value) =>
        value is { } number and <= long.MaxValue && decimal.IsInteger(number) ? (long)number : null;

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

    private static Dictionary<string, long> Units(params (string Names, long Factor)[] units) =>
        units.SelectMany(unit => unit.Names.Split(' '), (unit, name) => (name, unit.Factor)).ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>The bounds on digits and terms keep the sum within a decimal.</summary>
    [GeneratedRegex(@"^\s*((?<number>[0-9]{1,15}(\.[0-9]{0,20})?|\.[0-9]{1,20})\s*(?<unit>[A-Za-z]+)\s*){1,5}$")]
    private static partial Regex Terms();
}
