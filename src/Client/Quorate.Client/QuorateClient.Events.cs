using System.Globalization;
using System.Text.Json;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Publishes an event.</summary>
    /// <param name="scope">One of <see cref="EventScopes"/>; null: the whole cluster.</param>
    public Task<PublishEventResponse> PublishEventAsync(
        string topic, JsonElement payload, string? scope = null, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<PublishEventResponse>(Request(HttpMethod.Post, Routes.EventsOf(topic), new PublishEventRequest(payload, scope), reason), cancellation);

    /// <summary>Events that are kept, oldest first.</summary>
    /// <param name="pattern">Of topics; null: all.</param>
    /// <param name="after">
    /// Only events with a higher id. To continue from an earlier page, call <see cref="ReplayEventsAsync"/>.
    /// </param>
    /// <exception cref="QuorateException"><c>position_expired</c> if some of them are no longer retained.</exception>
    public Task<Page<BusEventView>> ListEventsAsync(
        string? pattern = null, long? after = null, int? limit = null, string? cursor = null, CancellationToken cancellation = default) =>
        GetAsync<Page<BusEventView>>(
            WithQuery(Routes.Events, ("pattern", pattern), ("after", Text(after)), ("limit", Text(limit)), ("cursor", cursor)),
            cancellation);

    /// <summary>The next page of retained events, oldest first. No event since the position is omitted.</summary>
    /// <param name="position">
    /// The <see cref="Page{T}.Position"/> of an earlier page. Null starts at the oldest retained event.
    /// </param>
    /// <param name="pattern">Of topics; null: all.</param>
    /// <exception cref="QuorateException">
    /// <c>position_expired</c> if some events are no longer retained, or if the cluster was restored or replaced.
    /// </exception>
    public Task<Page<BusEventView>> ReplayEventsAsync(
        string? position, string? pattern = null, int? limit = null, CancellationToken cancellation = default) =>
        GetAsync<Page<BusEventView>>(
            WithQuery(Routes.Events, ("pattern", pattern), ("after", position), ("limit", Text(limit))), cancellation);

    /// <summary>What happened to the cluster and to what clients hold, newest first. Filters that are null let everything through.</summary>
    /// <param name="kind">What it is about, such as <c>lock</c> or <c>node</c>.</param>
    /// <param name="severity">One of <see cref="ProblemSeverities"/>: only what is as bad, or worse.</param>
    /// <param name="subject">Name of the thing that it is about.</param>
    /// <param name="who">Part of the name of who did it, or to whom it happened.</param>
    /// <param name="search">Part of the message, the thing's name or the person's.</param>
    public Task<TimelineView> GetTimelineAsync(
        string? kind = null,
        string? severity = null,
        string? subject = null,
        string? who = null,
        string? search = null,
        DateTimeOffset? from = null,
        DateTimeOffset? to = null,
        string? cursor = null,
        int? limit = null,
        CancellationToken cancellation = default) =>
        GetAsync<TimelineView>(
            WithQuery(
                Routes.Timeline,
                ("kind", kind), ("severity", severity), ("object", subject), ("who", who), ("search", search), ("from", Text(from)), ("to", Text(to)),
                ("cursor", cursor), ("limit", Text(limit))),
            cancellation);

    private static string? Text(DateTimeOffset? time) => time?.UtcDateTime.ToString("O", CultureInfo.InvariantCulture);

    public Task<EventStatistics> GetEventStatisticsAsync(CancellationToken cancellation = default) =>
        GetAsync<EventStatistics>(Routes.EventStatistics, cancellation);

    public Task<EventRoutingView> GetEventRoutingAsync(CancellationToken cancellation = default) =>
        GetAsync<EventRoutingView>(Routes.EventRouting, cancellation);

    /// <summary>Replaces the routing rules.</summary>
    /// <param name="ifVersion">Only when they still have this version; null: in any case.</param>
    /// <exception cref="QuorateException"><c>revision_mismatch</c>.</exception>
    public Task<EventRoutingView> PutEventRoutingAsync(
        IReadOnlyList<EventRule> rules, long? ifVersion = null, string? reason = null, CancellationToken cancellation = default)
    {
        var request = Request(HttpMethod.Put, Routes.EventRouting, new RouteEventsRequest(rules), reason);
        AddIfMatch(request, ifVersion);
        return SendAsync<EventRoutingView>(request, cancellation);
    }

    /// <summary>Follows events, of the cluster and of this gateway. Whatever is published after the call has returned is delivered.</summary>
    /// <param name="pattern">Of topics: <c>*</c> stands for one segment, <c>#</c> at the end for the rest.</param>
    public Task<Subscription<BusEventView>> SubscribeEventsAsync(string pattern, CancellationToken cancellation = default) => SubscribeEventsAsync(pattern, item => item, cancellation);

    /// <param name="select">Null leaves an event out.</param>
    internal Task<Subscription<T>> SubscribeEventsAsync<T>(string pattern, Func<BusEventView, T?> select, CancellationToken cancellation)
        where T : class => Subscription<T>.OpenAsync(cancel => WatchAsync(WithQuery(Routes.WatchEvents, ("pattern", pattern)), cancel), select, cancellation);
}
