using System.Runtime.CompilerServices;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>The topics of <see cref="ViewTopics"/> as server-sent events.</summary>
internal static class ViewWatchEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var watches = routes.MapGroup("").WithTags("Systems");
        Map<SystemMember>(WatchSystemMembers);
        Map<SystemLeader>(WatchSystemLeaders);
        Map<SystemLock>(WatchSystemLocks);
        Map<SystemQueue>(WatchSystemQueues);
        Map<SystemLag>(WatchSystemLag);
        Map<SystemConflict>(WatchSystemConflicts);

        void Map<TRow>(Delegate handler)
            where TRow : SystemRow
        {
            var facet = SystemFacets.Of(typeof(TRow));
            watches.MapOperation(HttpMethods.Get, Routes.WatchSystemRows(facet), handler,
                    ApiProblems.InvalidArgument, SystemProblems.NotFound, SavedViewStore.NotFound)
                .WithMetadata([.. ViewTopics.DocsOf<TRow>(), new LivePayloadDoc(typeof(RowsPayload<TRow>)), new MergesRegions()])
                .NeedsPartOfAny(AccessAreas.Systems, LiveTopics.OwnAreasOf(facet));
        }
    }

    /// <summary>Watches the members of all systems. Streams the rows, then those that change, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchSystemMembers(ResumePoint after, HttpContext context) =>
        Watch<SystemMember>(after, context);

    /// <summary>Watches the leaders in all systems. Streams the rows, then those that change, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchSystemLeaders(ResumePoint after, HttpContext context) =>
        Watch<SystemLeader>(after, context);

    /// <summary>Watches the locks in all systems. Streams the rows, then those that change, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchSystemLocks(ResumePoint after, HttpContext context) =>
        Watch<SystemLock>(after, context);

    /// <summary>Watches the queues in all systems. Streams the rows, then those that change, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchSystemQueues(ResumePoint after, HttpContext context) =>
        Watch<SystemQueue>(after, context);

    /// <summary>Watches the lag in all systems. Streams the rows, then those that change, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchSystemLag(ResumePoint after, HttpContext context) =>
        Watch<SystemLag>(after, context);

    /// <summary>Watches the conflicts in all systems. Streams the rows, then those that change, as server-sent events.</summary>
    private static EventStream<LiveMessage> WatchSystemConflicts(ResumePoint after, HttpContext context) =>
        Watch<SystemConflict>(after, context);

    private static EventStream<LiveMessage> Watch<TRow>(ResumePoint after, HttpContext context)
        where TRow : SystemRow
    {
        var names = ViewTopics.DocsOf<TRow>().Select(doc => doc.Name).Append(RegionSet.Parameter);
        var query = QueryString.Create(context.Request.Query.IntersectBy(names, each => each.Key, StringComparer.OrdinalIgnoreCase));
        var topic = Topics.SystemRows + SystemFacets.Of(typeof(TRow)) + query.Value;
        return new(EventsAsync(topic, after, context)) { AwaitsFirstEvent = true };
    }

    /// <summary>Ends if the system or the saved view is deleted. The client reconnects, and then receives the error.</summary>
    private static async IAsyncEnumerable<StreamEvent<LiveMessage>> EventsAsync(
        string topic, ResumePoint after, HttpContext context, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        await using var messages = context.RequestServices.GetRequiredService<LiveFeed>()
            .FollowAsync([topic], after.For(topic), context.Rights(), request: context, cancel: cancel)
            .GetAsyncEnumerator(cancel);
        for (var hasNext = await messages.MoveNextAsync(); hasNext; hasNext = await TryMoveNextAsync(messages))
        {
            yield return new(after.IdOf(messages.Current), messages.Current);
        }
    }

    private static async Task<bool> TryMoveNextAsync(IAsyncEnumerator<LiveMessage> messages)
    {
        try
        {
            return await messages.MoveNextAsync();
        }
        catch (RefusedRequestException)
        {
            return false;
        }
    }
}
