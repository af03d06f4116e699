using System.Globalization;

namespace Quorate.Common.Problems;

internal static partial class ProblemSentences
{
    /// <summary>It begins with the rule's name, which mail filters match.</summary>
    private static string OfSeries(ProblemObject about, SeriesEvidence series, Tense t)
    {
        var value = Math.Abs(series.Value) >= 1 ? Math.Round(series.Value, 1) : series.Value;
        var number = Counts.Qualifier(series.IsAtLeast) + Number(value);
        var relation = series.Comparison switch
        {
            ">" => "above",
            ">=" => "at or above",
            "<" => "below",
            "<=" => "at or below",
            "==" => "equal to",
            _ => "different from",
        };
        return $"{about.Rule}: {FactOf(about, number, t)}, {relation} the threshold of {Number(series.Limit)}.";
    }

    private static string FactOf(ProblemObject about, string number, Tense t)
    {
        var labels = about.Labels ?? new Dictionary<string, string>();
        var source = $"'{Label("source")}' in {Label("system")}";
        return about.Metric switch
        {
            "quorate_queue_messages" => $"Queue '{Label("queue")}' {t.Has} {Count($"{Label("state")} message")}",
            "quorate_lock_held_seconds" => $"Lock '{Label("lock")}' {t.Has} been held for {number} s",
            "quorate_system_lag" => $"'{Label("reader")}' in {Label("system")} {t.Is} {number} behind '{Label("source")}'",
            "quorate_system_jobs" => $"{source} {t.Has} {Count($"{Label("state")} job")}",
            "quorate_system_job_overdue" => $"{source} {t.Has} {Count("overdue job")}",
            "quorate_system_depth" => $"{source} {t.Has} a depth of {number}",
            "quorate_system_backlog" => $"{source} {t.Has} a backlog of {number}",
            "quorate_system_unreplayed" => $"{source} {t.Has} {Count("unreplayed dead letter")}",
            "quorate_system_lock_waiters" => $"Lock {source} {t.Has} {Count("waiter")}",
            { } counter when counter.EndsWith("_total", StringComparison.Ordinal) =>
                $"{Metric()} {t.Is} rising by {number} per second",
            _ => $"{Metric()} {t.Is} {number}",
        };

        string Label(string name) => labels.GetValueOrDefault(name, "");

        string Count(string noun) => $"{number} {noun}{(number == "1" ? "" : "s")}";

        string Metric()
        {
            var selection = string.Join(" and ", labels.Select(label => $"{label.Key} '{label.Value}'"));
            return labels.Count == 0 ? $"The metric {about.Metric}" : $"The metric {about.Metric} for {selection}";
        }
    }

    private static string Number(double value) => value.ToString("#,0.######", CultureInfo.InvariantCulture);
}
