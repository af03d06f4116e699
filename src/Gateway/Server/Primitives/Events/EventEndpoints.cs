using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.Codec;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Kv;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Server.Primitives.Events;

internal static class EventEndpoints
{
    private const int ShownTopics = 100;
    private const int RateMs = 60_000;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var events = routes.MapGroup("")
            .WithTag("Events", "A publish-subscribe event bus with topic patterns, routing rules and replay.")
            .Needs(AccessAreas.Events);
        events.MapQuery(
            Routes.Events, ListEvents, RecordReader.Unavailable, ApiProblems.PositionExpired, MissingRecords.Kind)
            .WithMetadata(MissingRecords.PartialDoc).NeedsPartOf(AccessAreas.Events);
        events.MapCommand(
                HttpMethods.Post, Routes.Events + "/{topic}", PublishEvent, ApiProblems.InsufficientFunds,
                ApiProblems.LimitReached)
            .AcceptsBack(typeof(BusEventView));
        events.MapQuery(Routes.EventStatistics, GetEventStatistics).NeedsPartOf(AccessAreas.Events);
        events.MapQuery(Routes.EventRouting, GetEventRouting).NeedsPartOf(AccessAreas.Events);
        events.MapCommand(HttpMethods.Put, Routes.EventRouting, PutEventRouting, ApiProblems.RevisionMismatch)
            .NeedsPartOf(AccessAreas.Events, AccessLevels.Manage)
            .WithMetadata(new RevisionMember("version"));
    }

    /// <summary>
    /// Lists retained events, oldest first, for replay from a position. With a time range, reads from the archive,
    /// which lags by a few seconds.
    /// </summary>
    private static Query<Page<BusEventView>> ListEvents(
        PageQuery page, EventQuery query, RangeQuery range, RecordReader archive, Region region, HttpContext context)
    {
        var replay = new EventReplay(query, page, context.Rights());
        var acceptsGaps = MissingRecords.AreAccepted(context);
        if (!range.IsGiven)
        {
            return new(replay.ReadRetainedAsync);
        }

        return new(async (cluster, cancel) =>
        {
            if (page.AfterName is null && context.RequestServices.GetService<IArchivedRanges>() is { } archived)
            {
                await archived.RequireWholeAsync(range.From, range.To, context);
            }

            var records = new RecordRange(RecordKinds.Event, region.Id, range.From, range.To, OldestFirst: true);
            var found = await replay.ReadArchivedAsync(archive, records, cluster, cancel);
            if (!acceptsGaps)
            {
                MissingRecords.RequireNone(found.Gaps);
            }

            return TypedResults.Ok(found);
        });
    }

    /// <summary>
    /// Publishes an event to a topic. A <c>cluster</c> event reaches all subscribers and is retained for replay. A <c>local</c> event reaches only this
    /// gateway's current subscribers.
    /// </summary>
    private static async Task<Results<Answer<PublishEventResponse>, Refusal>> PublishEvent(
        SegmentName topic, PublishEventRequest request, WriteHeaders headers, ClusterClient cluster, EventBus bus, HttpContext context)
    {
        var name = EventRequests.RequireTopic("topic", topic.Value);
        switch (request.Scope)
        {
            case null or EventScopes.Cluster:
                var result = await cluster.ExecuteAsync(EventRequests.ToCommand(name, request), headers, context);
                return result is CommandResult.EventPublished published
                    ? Answer.Of(new PublishEventResponse(name, EventScopes.Cluster, published.Sequence, published.Sequence is null, published.Forwarded))
                    : new Refusal(result);
            case EventScopes.Local:
                var payload = JsonMarshal.GetRawUtf8Value(EventRequests.RequirePayload(request)).ToArray();
                RetryGuard.RejectSequence(context);
                if (cluster.Peek(state => state.RefuseWork(new EventPublish(name, payload))) is { } excessive)
                {
                    return new Refusal(excessive);
                }

                var canonical = JsonValues.Canonical(payload);
                object?[] identity = [name, context.Request.QueryString.Value, canonical];
                return Answer.Of(await IdempotentWrite.RunInGatewayAsync<PublishEventResponse>(
                    context, identity, _ => PublishLocalAsync(payload), _ => true));
            default:
                throw new InvalidArgumentException("scope", $"'scope' must be {EventScopes.Cluster} or {EventScopes.Local}.");
        }

        async Task<PublishEventResponse> PublishLocalAsync(byte[] payload)
        {
            await FenceCheck.RequireAsync(headers.Options.Fence, context);
            var targets = bus.PublishLocal(name, payload, headers.Options.Reason);
            var dropped = !targets.Contains(name);
            return new PublishEventResponse(
                name, EventScopes.Local, Id: null, dropped, targets.Count - (dropped ? 0 : 1));
        }
    }

    /// <summary>Returns event bus statistics for the cluster and for this gateway.</summary>
    private static Query<EventStatistics> GetEventStatistics(EventBus bus, TimeProvider time, HttpContext context)
    {
        var since = HlcTimestamp.FromUnixMs(time.GetUtcNow().ToUnixTimeMilliseconds() - RateMs);
        return Query.Of(state => new EventStatistics(
            state.Events.Counters.Published,
            state.Events.Counters.Forwarded,
            state.Events.Counters.Dropped,
            Math.Round(state.Events.CountSince(since) * 1000.0 / RateMs, 2),
            state.Events.Count,
            state.Events.Bytes,
            state.Events.Count == 0 ? null : state.Events.FirstSequence,
            state.Events.LastSequence,
            bus.Published,
            bus.Delivered,
            bus.Subscribers,
            [.. state.Events.Topics().Where(topic => context.Rights().Reads(AccessAreas.Events, topic.Topic))
                .OrderByDescending(topic => topic.Published).Take(ShownTopics).Select(EventViews.Of)])
        {
            Cluster = ClusterTag.Of(state).Number,
        });
    }

    /// <summary>Returns the event bus routing rules.</summary>
    private static Query<EventRoutingView> GetEventRouting(HttpContext context) => Query.Of(state => EventViews.Of(RoutingRights.Visible(state.Events.Routing, context.Rights())));

    /// <summary>Replaces the event bus routing rules, optionally only if they have an expected version.</summary>
    private static Execute<EventRoutingView> PutEventRouting(RouteEventsRequest request, Precondition precondition, ClusterClient cluster, HttpContext context)
    {
        // There are always rules, if only none.
        var command = EventRequests.ToCommand(request, precondition.Expected == KvTable.AnyRevision ? null : precondition.Expected);
        command = RoutingRights.Confine(command, cluster.Peek(state => state.Events.Routing), context.Rights());
        return Execute.Command(command, (CommandResult.EventRouted routed) => EventViews.Of(RoutingRights.Visible(new EventRouting(routed.Version, command.Rules), context.Rights())));
    }
}
