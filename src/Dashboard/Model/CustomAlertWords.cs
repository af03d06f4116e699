namespace Quorate.Dashboard.Model;

/// <summary>Translates the problem of a custom rule from its subject (the rule and the series) and its detail (the comparison).</summary>
internal static class CustomAlertWords
{
    /// <returns>Null in English, which the gateway words, and for other problems.</returns>
    public static string? Of(HealthProblem problem, Text text)
    {
        if (problem.Kind != ProblemKinds.Custom || problem.Subject?.Split(' ', 2) is not [var rule, var series]
            || problem.Detail?.Split(' ') is not [var value, var comparison, var limit]
            || RuleCondition.Parse($"{series} {comparison} {limit}") is not { } condition)
        {
            return null;
        }

        var metric = text.Translation("Metric", condition.Metric)?.Split('。')[0] ?? condition.Metric;
        var subject = condition.Labels.Count == 0 ? metric : $"{metric} ({string.Join(", ", condition.Labels.Select(label => label.Value))})";
        return text.Translation("Metric", "threshold", subject, value, comparison, limit, rule);
    }
}
