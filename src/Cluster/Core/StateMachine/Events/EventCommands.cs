namespace Quorate.Core.StateMachine.Events;

/// <summary>Publishes an event to everybody in the cluster who listens to its topic.</summary>
/// <param name="Payload">UTF-8 JSON; the table does not look inside.</param>
public sealed record EventPublish(string Topic, ReadOnlyMemory<byte> Payload) : Command
{
    internal override IEnumerable<Claim> Claims => [];

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Events.Apply(this, context);

    internal override bool MultipliesWork => true;

    /// <summary>Each copy that a rule makes is stored, and sent to subscribers.</summary>
    internal override void CountWork(WorkMeter meter)
    {
        var routing = meter.State.Events.Routing;
        meter.Scans((long)routing.Rules.Count * Topic.Length);
        if (meter.IsExceeded)
        {
            return;
        }

        var copies = routing.Rules.Count == 0 ? 1 : routing.TargetsOf(Topic).Count;
        meter.Moves(copies);
        for (var i = 0; i < copies; i++)
        {
            meter.Returns(Payload.Length);
        }
    }

    internal override void Declare(Footprint footprint)
    {
        // A rule must not carry an event into a topic that its publisher may not write.
        var (events, targets) = (footprint.State.Events, footprint.State.Events.Routing.TargetsOf(Topic));
        footprint.Writes(events, Topic).Require(MayPublish(Topic), "topic").Json(Payload, "payload")
            .Each(targets, 0, int.MaxValue, "topic", target => footprint.Writes(events, target).Appends());
        footprint.OldFormatWork += (long)Payload.Length * targets.Count;

        // No member is charged for events, and the newest one is never evicted.
        footprint.Range(Payload.Length, 0, footprint.State.Quota.Bytes / 16, "payload");
    }

    /// <summary>Gateways publish the cluster's own events under <c>system</c>.</summary>
    internal static bool MayPublish(string topic) => TopicPattern.IsTopic(topic) && !TopicPattern.Matches("system.#", topic);
}

/// <summary>Replaces the routing rules.</summary>
/// <param name="Expected">Only when the rules have this version; null: always.</param>
public sealed record EventRoute(IReadOnlyList<RoutingRule> Rules, long? Expected) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Events.Apply(this, context);

    internal override void Declare(Footprint footprint)
    {
        footprint.WholeArea = footprint.State.Events.Area;
        footprint.Each(Rules, 0, EventRouting.MaxRules, "rules", rule => footprint
            .Name(rule.Pattern, "pattern").Require(TopicPattern.IsPattern(rule.Pattern), "pattern").Name(rule.Target, "target")
            .Require(rule.Action == RoutingAction.Drop ? rule.Target is null : EventPublish.MayPublish(rule.Target ?? ""), "target"));
    }
}

public enum RoutingAction : byte
{
    /// <summary>Publish it under another topic as well. What was forwarded is not routed again, so rules cannot go in circles.</summary>
    Forward = 1,

    /// <summary>Keep it from everybody; rules after this one are not asked.</summary>
    Drop = 2,
}

/// <param name="Target">Of a forward: the other topic.</param>
public sealed record RoutingRule(string Pattern, RoutingAction Action, string? Target);

/// <summary>The routing rules, asked in order.</summary>
/// <param name="Version">Log index of the last change; 0 when there never was one.</param>
public sealed record EventRouting(long Version, IReadOnlyList<RoutingRule> Rules)
{
    public const int MaxRules = 100;

    public static readonly EventRouting None = new(0, []);

    /// <summary>Under which topics an event is published: its own, unless a rule drops it, and those it is forwarded to.</summary>
    public IReadOnlyList<string> TargetsOf(string topic)
    {
        var targets = new List<string> { topic };
        foreach (var rule in Rules)
        {
            if (!TopicPattern.Matches(rule.Pattern, topic))
            {
                continue;
            }

            if (rule.Action == RoutingAction.Drop)
            {
                targets.Remove(topic);
                break;
            }

            if (rule.Target is { } target && !targets.Contains(target))
            {
                targets.Add(target);
            }
        }

        return targets;
    }
}
