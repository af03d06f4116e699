using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Health;

/// <summary>
/// Words the finding of a custom rule as a sentence. It begins with the rule's name, which mail filters match. The problem's subject and detail keep the
/// series and the comparison.
/// </summary>
internal static class ThresholdWords
{
    public static string Of(string rule, Threshold threshold, SeriesSelector series, Estimate estimate)
    {
        var value = estimate.Value;
        var number = estimate.Qualifier + Number(Math.Abs(value) >= 1 ? Math.Round(value, 1) : value);
        var fact = series.Name switch
        {
            "quorate_queue_messages" => $"Queue '{Label("queue")}' has {Count($"{Label("state")} message")}",
            "quorate_lock_held_seconds" => $"Lock '{Label("lock")}' has been held for {number} s",
            "quorate_system_lag" => $"'{Label("reader")}' in {Label("system")} is {number} behind '{Label("source")}'",
            MetricCatalog.Jobs => $"{Source()} has {Count($"{Label("state")} job")}",
            "quorate_system_job_overdue" => $"{Source()} has {Count("overdue job")}",
            "quorate_system_depth" => $"{Source()} has a depth of {number}",
            "quorate_system_backlog" => $"{Source()} has a backlog of {number}",
            "quorate_system_unreplayed" => $"{Source()} has {Count("unreplayed dead letter")}",
            "quorate_system_lock_waiters" => $"Lock {Source()} has {Count("waiter")}",
            var name => $"The metric {name}{Labels()} is {(name.EndsWith("_total", StringComparison.Ordinal) ? $"rising by {number} per second" : number)}",
        };
        var relation = threshold.Comparison switch
        {
            ">" => "above",
            ">=" => "at or above",
            "<" => "below",
            "<=" => "at or below",
            "==" => "equal to",
            _ => "different from",
        };
        return $"{rule}: {fact}, {relation} the threshold of {Number(threshold.Limit)}.";

        string Label(string name) => series.Labels.GetValueOrDefault(name, "");

        string Source() => $"'{Label("source")}' in {Label("system")}";

        string Count(string noun) => $"{number} {noun}{(number == "1" ? "" : "s")}";

        string Labels() => series.Labels.Count > 0 ? " for " + string.Join(" and ", series.Labels.Select(label => $"{label.Key} '{label.Value}'")) : "";
    }

    private static string Number(double value) => value.ToString("#,0.######", CultureInfo.InvariantCulture);
}
