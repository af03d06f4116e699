namespace Quorate.Dashboard.Model;

/// <summary>Translates the problem of a custom rule from its object and its evidence.</summary>
internal static class CustomAlertWords
{
    /// <returns>Null in English, which the gateway words, and for other problems.</returns>
    public static string? Of(HealthProblem problem, Text text)
    {
        if (problem.Target is not { Rule: { } rule, Series: { } series } || problem.Evidence.Series is not { } measured)
        {
            return null;
        }

        var metric = text.Translation("Metric", series.Name)?.Split('。')[0] ?? series.Name;
        var subject = series.Labels.Count == 0 ? metric : $"{metric} ({string.Join(", ", series.Labels.Values)})";
        var value = FormattableString.Invariant($"{measured.Value:0.###}");
        return text.Translation("Metric", "threshold", subject, value, measured.Comparison, measured.Limit, rule);
    }
}
