using Quorate.Core.StateMachine.Events;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Events;

/// <summary>A rule acts with the rights of its author: he manages every topic that it can match, and may publish where it forwards to.</summary>
internal static class RoutingRights
{
    public static EventRouting Visible(EventRouting routing, Rights rights) =>
        new(routing.Version, [.. routing.Rules.Where(rule => Allows(rights, rule, AccessLevels.Read, AccessLevels.Read))]);

    /// <summary>Whoever manages some topics replaces his own rules; those of others keep their places, since a rule that drops hides events from those behind it.</summary>
    /// <exception cref="RefusedRequestException">A new rule is about topics of others.</exception>
    /// <exception cref="InvalidArgumentException">Together they are too many.</exception>
    public static EventRoute Confine(EventRoute asked, EventRouting current, Rights rights)
    {
        if (rights.Allows(AccessAreas.Events, AccessLevels.Manage, null))
        {
            return asked;
        }

        var others = current.Rules.Where(rule => !Allows(rights, rule, AccessLevels.Manage, AccessLevels.Write)).ToList();
        var own = asked.Rules.Where(rule => !others.Contains(rule)).ToList();
        foreach (var rule in own)
        {
            rights.Require(AccessAreas.Events, AccessLevels.Manage, CommonPrefix(rule));
            rights.Require(AccessAreas.Events, AccessLevels.Write, rule.Target ?? CommonPrefix(rule));
        }

        var fresh = new Queue<RoutingRule>(own);
        var placed = current.Rules.Select(rule => others.Contains(rule) ? rule : fresh.TryDequeue(out var next) ? next : null).OfType<RoutingRule>().ToList();

        // Never a later version than that which was merged: rules of others could be lost.
        return others.Count + own.Count <= EventRouting.MaxRules
            ? new EventRoute([.. placed, .. fresh], Math.Min(asked.Expected ?? current.Version, current.Version))
            : throw new InvalidArgumentException(
                "rules", $"At most {EventRouting.MaxRules} rules are allowed, and {others.Count} rules outside your permissions already exist.");
    }

    private static bool Allows(Rights rights, RoutingRule rule, string ofSource, string ofTarget) =>
        rights.Allows(AccessAreas.Events, ofSource, CommonPrefix(rule)) && (rule.Target is null || rights.Allows(AccessAreas.Events, ofTarget, rule.Target));

    /// <summary>What all topics begin with that the rule matches; <c>orders.#</c> matches <c>orders</c> too.</summary>
    private static string CommonPrefix(RoutingRule rule) => rule.Pattern.Split([".#", ".**", "#", "*"], StringSplitOptions.None)[0];
}
