using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Live;

/// <summary>Topics of the live feed as server-sent events, for clients without SignalR.</summary>
internal static class WatchEndpoints
{
    private const string Pattern = "pattern";
    private const string Everything = "#";

    private static readonly ParameterDoc PatternDoc = new(
        Pattern, ParameterLocation.Query, "Topic filter. `*` matches one segment; a trailing `#` or `**` matches all remaining segments. Default `#`.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var watches = routes.MapGroup("")
            .WithTag("Watches", "Streams of key changes and events, as server-sent events.")
            .Needs(AccessAreas.Cluster);
        watches.MapOperation(HttpMethods.Get, Routes.WatchKeys, WatchKeys, ApiProblems.InvalidArgument).WithMetadata(new LivePayloadDoc(typeof(KvWatchPayload))).Needs(AccessAreas.Keys);
        watches.MapOperation(HttpMethods.Get, Routes.WatchEvents, WatchEvents, ApiProblems.InvalidArgument).WithMetadata(PatternDoc, new LivePayloadDoc(typeof(BusPayload))).NeedsPartOf(AccessAreas.Events);
        watches.MapOperation(HttpMethods.Get, Routes.WatchLocks, WatchLocks, ApiProblems.InvalidArgument)
            .WithMetadata([new LivePayloadDoc(typeof(LocksPayload)), .. ListLimits.LockDocs]).NeedsPartOf(AccessAreas.Locks);
        watches.MapOperation(HttpMethods.Get, Routes.WatchCluster, WatchCluster, ApiProblems.InvalidArgument).WithMetadata(new LivePayloadDoc(typeof(Topology)));
    }

    /// <summary>Watches the keys with a prefix. Streams their current values, then every change in order, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchKeys(PrefixQuery prefix, ResumePoint after, LiveFeed feed, HttpContext context) => prefix.Parts is [var only]
        ? Follow(context, feed, Topics.KvWatch + only, after)
        : throw new InvalidArgumentException(
            PrefixQuery.Field, $"A watch covers one prefix: '{PrefixQuery.Field}' must begin with one of {string.Join(", ", prefix.Parts)}.");

    /// <summary>Watches the event bus. Streams the most recent events, then each new event in order, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchEvents(HttpRequest request, ResumePoint after, LiveFeed feed, LiveTopics topics, HttpContext context)
    {
        var pattern = request.Query[Pattern].ToString();
        Names.RequireText(Pattern, pattern, Names.MaxBytes);
        var topic = Topics.Bus + (pattern.Length == 0 ? Everything : pattern);
        return topics.Exists(topic)
            ? Follow(context, feed, topic, after)
            : throw new InvalidArgumentException(Pattern, $"'{Pattern}' must be a topic pattern, such as order.*.eu or order.#, but is '{pattern}'.");
    }

    /// <summary>Watches all locks. Streams the current holders and waiters, then each lock that changes, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchLocks(ResumePoint after, LiveFeed feed, HttpContext context) =>
        Follow(context, feed, Topics.Locks, after, new FeedFormat(ApiJson.Options, ListLimits.Of(context)));

    /// <summary>Watches the cluster's nodes and leader. Streams the complete topology with each update, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchCluster(ResumePoint after, LiveFeed feed, HttpContext context) => Follow(context, feed, Topics.Topology, after);

    private static EventStream<LiveMessage> Follow(HttpContext context, LiveFeed feed, string topic, ResumePoint after, FeedFormat? format = null) => new(
        feed.FollowAsync([topic], after.For(topic), context.Rights(), format)
            .Select(message => new StreamEvent<LiveMessage>(after.IdOf(message), message)));
}
