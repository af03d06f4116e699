using System.Text.RegularExpressions;

namespace Quorate.Common.Problems;

/// <summary>A metric with labels, written as Prometheus does: <c>quorate_queue_messages{state="ready"}</c>. With all its labels it names one series, with fewer it selects several.</summary>
internal sealed partial class SeriesSelector
{
    public SeriesSelector(string name, IEnumerable<KeyValuePair<string, string>> labels)
    {
        (Name, Labels) = (name, labels.OrderBy(label => label.Key, StringComparer.Ordinal).ToDictionary());
        Text = Labels.Count == 0 ? name : $"{name}{{{string.Join(',', Labels.Select(label => $"{label.Key}={Quote(label.Value)}"))}}}";
    }

    public string Name { get; }

    public IReadOnlyDictionary<string, string> Labels { get; }

    public string Text { get; }

    /// <returns>Null when it is none.</returns>
    public static SeriesSelector? Parse(string text) => Form().Match(text) is { Success: true } match
        ? new(match.Groups["name"].Value, match.Groups["label"].Captures.Zip(match.Groups["value"].Captures, (label, value) => KeyValuePair.Create(label.Value, Regex.Unescape(value.Value))).DistinctBy(label => label.Key))
        : null;

    public bool Matches(SeriesSelector series) => Name == series.Name && Labels.All(label => series.Labels.GetValueOrDefault(label.Key) == label.Value);

    /// <summary>Whether a measurement of this selector's metric has all the selector's labels.</summary>
    public bool Matches(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var matching = 0;
        foreach (var (label, value) in tags)
        {
            matching += Labels.TryGetValue(label, out var wanted) && wanted.Equals(value) ? 1 : 0;
        }

        return matching == Labels.Count;
    }

    /// <summary>A label that the text gives more than once, of which <see cref="Parse"/> keeps the first; null if there is none.</summary>
    public static string? RepeatedLabel(string text) =>
        Form().Match(text).Groups["label"].Captures.GroupBy(label => label.Value).FirstOrDefault(same => same.Count() > 1)?.Key;

    private static string Quote(string value) => $"\"{Special().Replace(value, found => found.Value switch { "\n" => @"\n", "\0" => @"\u0000", var other => @"\" + other })}\"";

    [GeneratedRegex("""^\s*(?<name>[a-z_][a-z0-9_]*)(?:\{(?:\s*(?<label>[a-z_]+)="(?<value>(?:[^"\\]|\\["\\n]|\\u[0-9a-fA-F]{4})*)",?)*\})?\s*$""")]
    private static partial Regex Form();

    [GeneratedRegex("""["\\\n\x00]""")]
    private static partial Regex Special();
}
