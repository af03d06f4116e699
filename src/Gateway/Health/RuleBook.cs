using System.Text.RegularExpressions;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Timeline;

namespace Quorate.Gateway.Health;

/// <summary>The rules in force: those built in, as somebody tuned them, and those that somebody wrote.</summary>
internal static class RuleBook
{
    public static readonly SharedRecords<PutAlertRuleRequest> Written = new("rule/");

    /// <summary>The worst first.</summary>
    public static List<HealthRule> Read(ClusterClient cluster) =>
        [.. Written.Read(cluster).Select(rule => Of(rule.Key, rule.Value.Value)).OfType<HealthRule>().UnionBy(HealthRules.All, rule => rule.Name).OrderByDescending(rule => TimelineQuery.Rank(rule.Severity))];

    /// <returns>Null when it has no expression that can be read, and is not built in.</returns>
    public static HealthRule? Of(string name, PutAlertRuleRequest written)
    {
        var rule = HealthRules.All.FirstOrDefault(rule => rule.Name == name)
            ?? (Threshold.Parse(written.Expression) is { } threshold ? new(ProblemKinds.Custom, "", default, facts => threshold.Find(name, facts), "") { Name = name, Expression = written.Expression! } : null);
        return rule is null ? null : rule with { Severity = written.Severity, After = TimeSpan.FromMilliseconds(written.ForMs), Advice = written.Advice, Enabled = written.Enabled };
    }

    /// <summary>The series that shows how it came to a problem; null: there is none.</summary>
    public static string? SeriesOf(HealthProblem problem)
    {
        return problem.Kind switch
        {
            ProblemKinds.Custom => problem.Subject!.Split(' ', 2)[1],
            ProblemKinds.NoQuorum or ProblemKinds.NoSpareVoter or ProblemKinds.NodeAway => "quorate_node_up",
            ProblemKinds.LeadersLost => "quorate_node_is_leader",
            ProblemKinds.QuotaFull or ProblemKinds.QuotaNear => "quorate_state_bytes",
            ProblemKinds.LockAwaited => "quorate_lock_waiters",
            ProblemKinds.ConflictsOpen => "sync_conflicts_open",
            ProblemKinds.DiskFull or ProblemKinds.DiskLow => With("quorate_node_disk_free_bytes", "node"),
            ProblemKinds.DiskSlow => With("quorate_node_fsync_p99_seconds", "node"),
            ProblemKinds.RegionAway or ProblemKinds.RegionBehind => With("sync_link_lag_seconds", "to"),
            ProblemKinds.FollowerAway or ProblemKinds.FollowerBehind => With("quorate_follower_lag_seconds", "follower"),
            ProblemKinds.QueueFull or ProblemKinds.QueueAbandoned or ProblemKinds.QueueUnattended or ProblemKinds.QueueBehind or ProblemKinds.QueueGrowing or ProblemKinds.DeadLetters =>
                With("quorate_queue_messages", "queue"),
            _ => null,
        };

        string With(string name, string label) => new SeriesSelector(name, [new(label, problem.Subject ?? "")]).Text;
    }
}

/// <summary>The expression of a rule that somebody wrote: series, a comparison, a number.</summary>
internal sealed partial record Threshold(SeriesSelector Series, string Comparison, double Limit)
{
    public static Threshold? Parse(string? expression) => Form().Match(expression ?? "") is { Success: true, Groups: var parts } && SeriesSelector.Parse(parts[1].Value) is { } series
        ? new(series, parts[2].Value, double.Parse(parts[3].Value, CultureInfo.InvariantCulture))
        : null;

    public IEnumerable<Finding> Find(string rule, HealthFacts facts) =>
        from sample in facts.Samples
        where Series.Matches(sample.Series) && Holds(sample.Value)
        let detail = FormattableString.Invariant($"{sample.Value:0.###} {Comparison} {Limit}")
        select new Finding($"{rule} {sample.Series.Text}", $"{rule}: {sample.Series.Text} is {detail}.", sample.Value, detail);

    private bool Holds(double value) => Comparison switch
    {
        ">" => value > Limit,
        ">=" => value >= Limit,
        "<" => value < Limit,
        "<=" => value <= Limit,
        "==" => value == Limit,
        _ => value != Limit,
    };

    [GeneratedRegex(@"^(.+?)([<>]=?|[=!]=)\s*(-?[0-9]+(?:\.[0-9]+)?(?:e[0-9]+)?)\s*$")]
    private static partial Regex Form();
}
