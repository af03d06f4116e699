namespace Quorate.Dashboard.Resources;

/// <summary>The duration format of one language, defined by its units.</summary>
internal sealed class TimeFormat(string days, string hours, string minutes, string seconds, string milliseconds)
{
    public static readonly TimeFormat English = new("d", "h", "min", "s", "ms");
    public static readonly TimeFormat Chinese = new("天", "小时", "分钟", "秒", "毫秒");

    /// <summary>
    /// The largest unit, and the next one while the first has a single digit: <c>3 min 12 s</c>, <c>19 min</c>, <c>80
    /// ms</c>. Never rounds up.
    /// </summary>
    public string Duration(TimeSpan? duration)
    {
        if (duration?.Duration() is not { } time)
        {
            return Format.Unknown;
        }

        (long Value, string Unit)[] parts = [(time.Days, days), (time.Hours, hours), (time.Minutes, minutes), (time.Seconds, seconds)];
        var first = Array.FindIndex(parts, part => part.Value != 0);
        if (first < 0)
        {
            return time.Milliseconds == 0 ? Format.WithUnit("0", seconds) : Milliseconds(time.Milliseconds);
        }

        var shown = parts.Skip(first).Take(parts[first].Value < 10 ? 2 : 1).Where(part => part.Value != 0);
        return string.Join(Format.Space, shown.Select(part => Format.WithUnit(Format.Number(part.Value), part.Unit)));
    }

    /// <summary>A latency: milliseconds below 10 seconds, then a duration.</summary>
    public string Milliseconds(double? value) => value switch
    {
        < 1 and > 0 => Format.WithUnit(Format.Number(value, 2), milliseconds),
        >= 10_000 => Seconds(value / 1000),
        _ => Format.WithUnit(Format.Number(value), milliseconds),
    };

    /// <summary>A lag: milliseconds below 1 second, one decimal below 10 seconds, then a duration.</summary>
    public string Seconds(double? value) => value switch
    {
        null or double.NaN => Format.Unknown,
        <= 0 => Format.WithUnit("0", seconds),
        < 1 => Milliseconds(value * 1000),
        < 10 => Format.WithUnit(Format.Number(value), seconds),
        var some => Duration(TimeSpan.FromSeconds(Math.Min(some.Value, TimeSpan.MaxValue.TotalSeconds / 2))),
    };
}
