using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Health;

/// <summary>Stores the overrides of built-in rules, and decides which threshold and delay apply to an object.</summary>
/// <remarks>
/// Each override is a record of its own, apart from its rule. Concurrent changes therefore cannot overwrite each other.
/// </remarks>
internal static class RuleOverrides
{
    public static readonly SharedRecords<WrittenOverride> Stored = new(RecordBudget.RuleOverrides);

    /// <summary>The name of an unreadable record is shown to every reader, so it must not contain the subject.</summary>
    public static string KeyOf(string rule, string match, string subject) =>
        $"{rule}/{RecordRow.KeyOf($"{match} {subject}")}";

    /// <summary>Gives each built-in rule its overrides.</summary>
    public static List<HealthRule> With(this IEnumerable<HealthRule> rules, IEnumerable<AlertOverrideView> overrides)
    {
        var byRule = overrides.ToLookup(each => each.Rule);
        return [.. rules.Select(rule => byRule.Contains(rule.Kind) ? rule with { Overrides = [.. byRule[rule.Kind]] } : rule)];
    }

    /// <summary>The rule as it applies to one object.</summary>
    public static HealthRule For(this HealthRule rule, ProblemTarget target)
    {
        if (rule.Overrides.Count == 0 || OverrideScope.MostSpecific(rule.Overrides, target) is not { } chosen)
        {
            return rule;
        }

        var applied = rule with { Overrides = [], Applied = chosen, Enabled = rule.Enabled && chosen.Enabled };
        if (chosen.ForMs is { } delay)
        {
            applied = applied with { After = TimeSpan.FromMilliseconds(delay) };
        }

        if (chosen.Threshold is not { } limit || Threshold.DefaultOf(rule.Kind) is not { } preset)
        {
            return applied;
        }

        // The number in this expression only hands large backlogs over to queue_abandoned.
        if (rule.Kind == ProblemKinds.QueueUnattended)
        {
            return applied with { Floor = limit };
        }

        return applied with { Expression = (preset with { Limit = limit }).Text };
    }

    /// <inheritdoc cref="For(HealthRule, ProblemTarget)"/>
    /// <remarks>A stored problem parses its target, which a rule without overrides does not need.</remarks>
    public static HealthRule For(this HealthRule rule, HealthProblem problem) =>
        rule.Overrides.Count == 0 ? rule : rule.For(problem.Target);
}
