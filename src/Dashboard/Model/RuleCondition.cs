using System.Text.RegularExpressions;

namespace Quorate.Dashboard.Model;

/// <summary>The parts of a custom rule's expression, as the pickers edit them. The gateway validates the expression.</summary>
/// <param name="Limit">As typed, so that an incomplete number stays editable.</param>
internal sealed partial record RuleCondition(string Metric, IReadOnlyList<(string Name, string Value)> Labels, string Comparison, string Limit)
{
    public static readonly string[] Comparisons = [">", ">=", "<", "<=", "==", "!="];

    public string Expression => $"{(Labels.Count == 0 ? Metric : PastQuery.Selector(Metric, [.. Labels]))} {Comparison} {Limit}";

    /// <summary>The label's value; empty if the condition applies to all values.</summary>
    public string this[string label] => Labels.FirstOrDefault(each => each.Name == label).Value ?? "";

    /// <returns>Null if the expression has another form.</returns>
    public static RuleCondition? Parse(string? expression) => Form().Match(expression ?? "") is { Success: true, Groups: var parts }
        ? new(
            parts["metric"].Value,
            [.. parts["label"].Captures.Zip(parts["value"].Captures, (label, value) => (label.Value, Regex.Unescape(value.Value)))],
            parts["comparison"].Value,
            parts["limit"].Value)
        : null;

    public RuleCondition WithLabel(string name, string? value) => this with
    {
        Labels = [.. Labels.Where(label => label.Name != name).Append((Name: name, Value: value ?? "")).Where(label => label.Value.Length > 0)
            .OrderBy(label => label.Name, StringComparer.Ordinal)],
    };

    /// <summary>Keeps the labels that the new metric also has.</summary>
    public RuleCondition WithMetric(AlertMetricView metric) =>
        this with { Metric = metric.Name, Labels = [.. Labels.Where(label => metric.Labels.Any(each => each.Name == label.Name))] };

    [GeneratedRegex("""
        ^\s*(?<metric>[a-z_][a-z0-9_]*)
        (?:\{(?:\s*(?<label>[a-z_]+)="(?<value>(?:[^"\\]|\\["\\n]|\\u[0-9a-fA-F]{4})*)",?)*\})?
        \s*(?<comparison>[<>]=?|[=!]=)\s*(?<limit>.*?)\s*$
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Form();
}
