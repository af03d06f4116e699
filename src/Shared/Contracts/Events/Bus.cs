using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Events = Api + "/events";
    public const string EventStatistics = Api + "/events:statistics";
    public const string EventRouting = Api + "/events:routing";
    public const string WatchEvents = Api + "/events:watch";

    public static string EventsOf(string topic) => $"{Events}/{Segment(topic)}";
}

/// <summary>A published event.</summary>
/// <param name="Id">The cluster-wide sequence number, starting at 1; null for a local event.</param>
/// <param name="Scope">One of <see cref="EventScopes"/>.</param>
/// <param name="From">The original topic, if a routing rule forwarded the event.</param>
/// <param name="Reason">The X-Reason header of the publish request.</param>
public sealed record BusEventView(
    long? Id, string Topic, string Scope, DateTimeOffset At, JsonElement Payload, string? From = null, string? Reason = null) : RegionalItem;

/// <summary>How far an event goes.</summary>
public static class EventScopes
{
    /// <summary>To listeners at every gateway, kept for those who come later.</summary>
    public const string Cluster = "cluster";

    /// <summary>To those who listen at this gateway now; nothing of it is kept.</summary>
    public const string Local = "local";
}

/// <param name="Payload">Any JSON value.</param>
/// <param name="Scope">One of <see cref="EventScopes"/>; <c>cluster</c> by default.</param>
/// <example>{ "payload": { "item": "anvil" }, "scope": "cluster" }</example>
public sealed record PublishEventRequest(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Payload, string? Scope = null);

/// <param name="Scope">One of <see cref="EventScopes"/>.</param>
/// <param name="Id">The event's id; null if the event is local or a routing rule dropped it.</param>
/// <param name="Dropped">Whether a routing rule withheld the event from the topic's subscribers.</param>
/// <param name="Forwarded">The number of copies that routing rules forwarded to other topics.</param>
public sealed record PublishEventResponse(string Topic, string Scope, long? Id, bool Dropped, int Forwarded);

/// <summary>The event routing rules, evaluated in order against each event's topic. Forwarded events are not routed again.</summary>
/// <param name="Version">The version of the rules; 0 if none were ever set. Send it as If-Match to make a replacement conditional.</param>
/// <param name="Rules">The rules in evaluation order. At most 100.</param>
public sealed record EventRoutingView(long Version, IReadOnlyList<EventRule> Rules);

/// <param name="Rules">The new rules in evaluation order. At most 100.</param>
/// <example>{ "rules": [{ "pattern": "order.*.eu", "action": "forward", "target": "eu.orders" }] }</example>
public sealed record RouteEventsRequest(IReadOnlyList<EventRule>? Rules);

/// <param name="Pattern">The topic pattern. <c>*</c> matches one segment; a trailing <c>#</c> or <c>**</c> matches all remaining segments.</param>
/// <param name="Action">One of <see cref="EventRuleActions"/>.</param>
/// <param name="Target">The destination topic of a forwarding rule.</param>
public sealed record EventRule([property: Name] string Pattern, string Action, [property: Name] string? Target = null);

public static class EventRuleActions
{
    /// <summary>Publish it under another topic as well.</summary>
    public const string Forward = "forward";

    /// <summary>Keep it from everybody; later rules are not asked.</summary>
    public const string Drop = "drop";
}

/// <summary>Event bus statistics.</summary>
/// <param name="Published">Cluster-scoped events published since the cluster was created.</param>
/// <param name="Forwarded">Copies forwarded by routing rules.</param>
/// <param name="Dropped">Events dropped by routing rules.</param>
/// <param name="PerSecond">Cluster-scoped events per second over the last minute, based on the retained events.</param>
/// <param name="Kept">The number of events retained for replay.</param>
/// <param name="KeptBytes">The size of the retained events, which is limited to 16 MiB.</param>
/// <param name="FirstId">The id of the oldest retained event; null if there is none.</param>
/// <param name="LastId">The id of the newest event; 0 if there has been none.</param>
/// <param name="LocalPublished">Events of local scope at this gateway since it started.</param>
/// <param name="Delivered">Events delivered to this gateway's subscribers since it started.</param>
/// <param name="Subscribers">The current number of subscriptions at this gateway.</param>
/// <param name="Topics">The 100 topics with the most events of cluster scope.</param>
public sealed record EventStatistics(
    long Published,
    long Forwarded,
    long Dropped,
    double PerSecond,
    int Kept,
    long KeptBytes,
    long? FirstId,
    long LastId,
    long LocalPublished,
    long Delivered,
    int Subscribers,
    IReadOnlyList<EventTopicCount> Topics)
{
    /// <summary>The cluster that the ids belong to, as in the messages of the live feed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Cluster { get; init; }
}

public sealed record EventTopicCount(string Topic, long Published, DateTimeOffset LastAt);
