using System.Text.RegularExpressions;

namespace Quorate.Gateway.Metrics;

/// <summary>Adds the gauge <c>quorate_cache_evicted</c> to a scrape, as a copy of the counter <c>quorate_cache_evicted_total</c>.</summary>
/// <remarks>
/// It cannot be an instrument. OpenMetrics names a counter's family without <c>_total</c>, so the two families would have the same name, which the format
/// forbids. In OpenMetrics the counter's samples are therefore declared as gauges under their full names. Names, labels and values stay the same.
/// </remarks>
internal static partial class DeprecatedSeries
{
    private const string Old = "quorate_cache_evicted";
    private const string Current = Old + "_total";

    public static string AddTo(string scrape) => Family().Replace(scrape, family =>
    {
        var samples = family.Groups["sample"].Captures.Select(line => line.Value).ToLookup(line => line[..line.IndexOfAny(['{', ' '])]);
        var isOpenMetrics = family.Value.Contains($"# TYPE {Old} ", StringComparison.Ordinal);
        return (isOpenMetrics ? string.Concat(samples.Select(each => Gauge(each.Key, $"Part of the counter {Current}.", each))) : family.Value)
            + Gauge(Old, $"Deprecated: the same as {Current}.", samples[Current].Select(line => Old + line[Current.Length..]));
    }, count: 1);

    private static string Gauge(string name, string help, IEnumerable<string> samples) =>
        $"# TYPE {name} gauge\n# HELP {name} {help}\n{string.Concat(samples)}";

    [GeneratedRegex($@"^(?:# \w+ {Old}(?:_total)? .*\n)+(?<sample>{Old}_.*\n)+", RegexOptions.Multiline)]
    private static partial Regex Family();
}
