using System.Runtime.InteropServices;
using Quorate.Core.StateMachine.Events;

namespace Quorate.Server.Primitives.Events;

/// <summary>Checks topics, patterns and bodies of the event bus.</summary>
/// <remarks>Each throws <see cref="InvalidArgumentException"/> for the first member that is not valid.</remarks>
internal static class EventRequests
{
    /// <summary>What the cluster itself reports is told under this name, so nobody else publishes there.</summary>
    private const string Reserved = "system";

    public static string RequireTopic(string field, string topic)
    {
        if (!TopicPattern.IsTopic(topic))
        {
            throw new InvalidArgumentException(
                field, $"'{field}' must consist of non-empty segments separated by dots, without * or #, such as order.created.eu.");
        }

        return topic == Reserved || topic.StartsWith(Reserved + TopicPattern.Separator, StringComparison.Ordinal)
            ? throw new InvalidArgumentException(field, $"'{field}' must not begin with '{Reserved}', which is reserved for cluster events.")
            : topic;
    }

    public static string RequirePattern(string field, string pattern) => TopicPattern.IsPattern(pattern)
        ? pattern
        : throw new InvalidArgumentException(
            field, $"'{field}' must be a topic pattern, such as order.*.eu or order.#. * matches one segment, and a trailing # or ** matches the rest.");

    public static JsonElement RequirePayload(PublishEventRequest request) => request.Payload.ValueKind == JsonValueKind.Undefined
        ? throw new InvalidArgumentException("payload", "'payload' is required; it may be null.")
        : request.Payload;

    public static EventPublish ToCommand(string topic, PublishEventRequest request) =>
        new(topic, JsonBody.Checked(JsonMarshal.GetRawUtf8Value(RequirePayload(request)), "payload"));

    public static EventRoute ToCommand(RouteEventsRequest request, long? expected)
    {
        var rules = request.Rules ?? throw new InvalidArgumentException("rules", "'rules' is required; it may be empty.");
        return rules.Count <= EventRouting.MaxRules
            ? new EventRoute([.. rules.Select((rule, i) => ToRule($"rules[{i}]", rule))], expected)
            : throw new InvalidArgumentException("rules", $"At most {EventRouting.MaxRules} rules are allowed.");
    }

    private static RoutingRule ToRule(string at, EventRule? rule)
    {
        if (rule is null)
        {
            throw new InvalidArgumentException(at, $"'{at}' must be an object.");
        }

        var pattern = RequirePattern($"{at}.pattern", Names.Require($"{at}.pattern", rule.Pattern));
        return rule.Action switch
        {
            EventRuleActions.Forward => new RoutingRule(
                pattern, RoutingAction.Forward, RequireTopic($"{at}.target", Names.Require($"{at}.target", rule.Target))),
            EventRuleActions.Drop when rule.Target is null => new RoutingRule(pattern, RoutingAction.Drop, Target: null),
            EventRuleActions.Drop => throw new InvalidArgumentException($"{at}.target", $"'{at}.target' cannot be combined with drop."),
            _ => throw new InvalidArgumentException($"{at}.action", $"'{at}.action' must be forward or drop."),
        };
    }
}
