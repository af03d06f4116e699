using System.Text.RegularExpressions;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Operations.Upgrades;
using Quorate.Server.Cluster.Timeline;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health;

/// <summary>The rules in force: those built in, as somebody tuned them, and those that somebody wrote.</summary>
internal static class RuleBook
{
    public static readonly SharedRecords<WrittenRule> Written = new(RecordBudget.Rules);

    /// <summary>
    /// The built-in rules of 0.1.0. Any other name was free in some release, so a custom rule can have it. Never add a name.
    /// </summary>
    private static readonly string[] ReservedNames = """
        approvals_open archive_behind backup_old certificate_ending channel_failing chunks_damaged chunks_missing clock_off
        conflicts_open dead_letters deletions_held disk_full disk_low disk_slow follower_away follower_behind glass_broken
        leaders_lost lock_awaited log_untrimmed no_quorum no_spare_voter node_away node_too_small queue_abandoned queue_behind
        queue_full queue_growing queue_unattended quota_full quota_near reader_behind reader_stuck redis_away region_away
        region_behind runs_stuck system_away system_conflict system_degraded
        """.Split();

    /// <summary>The worst first. A custom rule replaces the built-in rule of its name.</summary>
    public static List<HealthRule> Read(ClusterClient cluster) => Merge(
        Written.Read(cluster).Select(rule => Of(rule.Key, rule.Value.Value)),
        RuleOverrides.Stored.Read(cluster).Values.Select(each => each.Value.ToView()));

    /// <summary>As <see cref="Read"/>, from the given records.</summary>
    public static List<HealthRule> Merge(IEnumerable<HealthRule?> written, IEnumerable<AlertOverrideView> overrides) =>
        written.OfType<HealthRule>().UnionBy(HealthRules.All, rule => rule.Name)
            .OrderByDescending(rule => TimelineQuery.Rank(rule.Severity)).With(overrides);

    /// <summary>
    /// The built-in rule that an expression under this name changes; null if the expression makes a custom rule.
    /// </summary>
    public static HealthRule? BuiltInOf(string name, string? expression)
    {
        var isCustom = Threshold.Parse(expression)?.Series is not null && !ReservedNames.Contains(name);
        return isCustom ? null : HealthRules.All.FirstOrDefault(rule => rule.Name == name);
    }

    /// <returns>
    /// Null when its expression cannot be read, or measures something else than the built-in rule that it changes.
    /// </returns>
    public static HealthRule? Of(string name, WrittenRule written)
    {
        var rule = (BuiltInOf(name, written.Expression), Threshold.Parse(written.Expression)) switch
        {
            (null, { Series: { } series } threshold) => CustomRules.Of(name, written.Expression!, threshold, series),
            ({ } builtIn, { } threshold) when threshold.Measure == Threshold.Parse(builtIn.Expression)?.Measure => builtIn with { Expression = written.Expression! },
            ({ } builtIn, _) when builtIn.Expression == (written.Expression ?? builtIn.Expression) => builtIn,
            _ => null,
        };
        return rule is null ? null : rule with
        {
            Severity = written.Severity,
            After = TimeSpan.FromMilliseconds(OldDelays.Of(rule.Kind, written.ForMs, written.Version)),
            Advice = written.Advice,
            Enabled = written.Enabled,
        };
    }
}

/// <summary>An expression that compares a series, or something of the state, with a number.</summary>
internal sealed partial record Threshold(string Measure, string Comparison, double Limit)
{
    private static readonly Dictionary<string, Threshold?> Defaults =
        ProblemKindInfo.All.ToDictionary(kind => kind.Name, kind => Parse(kind.Expression));

    public SeriesSelector? Series => SeriesSelector.Parse(Measure);

    public string Text => FormattableString.Invariant($"{Measure} {Comparison} {Limit:0.###############}");

    /// <summary>The threshold of an unchanged built-in rule; null if it has none.</summary>
    public static Threshold? DefaultOf(string kind) => Defaults.GetValueOrDefault(kind);

    public static Threshold? Parse(string? expression) => Form().Match(expression ?? "") is { Success: true, Groups: var parts }
        ? new(parts[1].Value.Trim(), parts[2].Value, double.Parse(parts[3].Value, CultureInfo.InvariantCulture))
        : null;

    public bool Holds(double value) => Comparison switch
    {
        ">" => value > Limit,
        ">=" => value >= Limit,
        "<" => value < Limit,
        "<=" => value <= Limit,
        "==" => value == Limit,
        _ => value != Limit,
    };

    /// <summary>Whether every value that meets this threshold also meets another.</summary>
    public bool IsWithin(Threshold? other) =>
        other?.Comparison[0] == Comparison[0] && (other.Holds(Limit) || (other.Limit == Limit && !Holds(Limit)));

    /// <returns>Null if the estimate cannot decide. A lower bound decides only if every greater value agrees.</returns>
    public bool? Decide(Estimate estimate)
    {
        if (!estimate.IsAtLeast)
        {
            return Holds(estimate.Value);
        }

        var reachesLimit = estimate.Value > Limit || (estimate.Value == Limit && Comparison is ">=" or "<");
        return reachesLimit && !estimate.IsUnknown ? Holds(estimate.Value) : null;
    }

    [GeneratedRegex(@"^(.+?)([<>]=?|[=!]=)\s*(-?[0-9]+(?:\.[0-9]+)?(?:e[0-9]+)?)\s*$")]
    private static partial Regex Form();
}
