namespace Quorate.Dashboard.Model;

/// <summary>The rule that "Alert on this" proposes for an object.</summary>
internal static class RuleTemplates
{
    private const int MaxNameLength = 48;

    public static AlertRuleView OfQueue(string queue, Text text) =>
        Rule($"queue-{queue}", new("quorate_queue_messages", [("queue", queue), ("state", "ready")], ">", "1000"), text["Rule.Advice.Queue"]);

    public static AlertRuleView OfLock(string name, Text text) =>
        Rule($"lock-{name}", new("quorate_lock_held_seconds", [("lock", name)], ">", "300"), text["Rule.Advice.Lock"]);

    /// <returns>Null if the row has no metric.</returns>
    public static AlertRuleView? Of(SystemRow row, Text text) => (row, row.System == SystemView.Own) switch
    {
        (SystemQueue, true) => OfQueue(row.Name, text),
        (SystemLock, true) => OfLock(row.Name, text),
        (SystemLag lag, false) => Rule(
            $"lag-{row.Name}",
            new("quorate_system_lag", [("reader", row.Name), ("source", lag.Reads), ("system", row.System)], ">", "1000"),
            text["Rule.Advice.Queue"]),
        (SystemQueue { Jobs: not null }, false) => Rule(
            $"jobs-{row.Name}",
            new(JobCharts.Jobs, [("source", row.Name), ("state", JobStates.Ready), ("system", row.System)], ">", "1000"),
            text["Jobs.RuleAdvice"]),
        (SystemQueue queue, false) => Rule(
            $"depth-{row.Name}",
            new(queue.Backlog is null ? "quorate_system_depth" : "quorate_system_backlog", [("source", row.Name), ("system", row.System)], ">", "1000"),
            text["Rule.Advice.Queue"]),
        (SystemLock, false) => Rule(
            $"lock-{row.Name}", new("quorate_system_lock_waiters", [("source", row.Name), ("system", row.System)], ">", "0"), text["Rule.Advice.Lock"]),
        _ => null,
    };

    /// <summary>Appends a number if the name is taken.</summary>
    public static string UnusedName(string name, IReadOnlySet<string> taken) =>
        Enumerable.Range(1, taken.Count + 1).Select(number => number == 1 ? name : $"{name}-{Format.Id(number)}").First(each => !taken.Contains(each));

    private static AlertRuleView Rule(string name, RuleCondition condition, string advice) => new(
        string.Concat(name.Take(MaxNameLength).Select(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_' ? letter : '-')).TrimEnd('-'),
        condition.Expression,
        ForMs: 60_000,
        ProblemSeverities.Warning,
        advice,
        Enabled: true,
        BuiltIn: false);
}
