using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Replication.Documents;

namespace Quorate.Server.Replication.CollectionChanges;

/// <summary>The changes of a collection since a position.</summary>
internal static class ChangeEndpoints
{
    private const string LastEventId = "Last-Event-ID";

    private static readonly ParameterDoc SinceDoc = new(
        ChangeCursor.Field, ParameterLocation.Query,
        "The `position` of the last page that you applied. Omit it to list all documents.");

    private static readonly ParameterDoc LastEventDoc = new(
        LastEventId, ParameterLocation.Header,
        "The id of the last event received, as browsers send it when reconnecting. Overrides `since`.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        ProblemKind[] problems =
            [DocumentProblems.CollectionNotFound, ApiProblems.PositionExpired, ApiProblems.ClusterUpgrading];
        var collection = routes.MapGroup(Routes.Collections + "/{collection}").WithTags("Documents").Needs(AccessAreas.Documents);
        collection.MapQuery("/changes", ListDocumentChanges, problems).WithMetadata(SinceDoc, PageQuery.LimitDoc);
        collection.MapQuery("/changes:watch", WatchDocumentChanges, problems).WithMetadata(SinceDoc, LastEventDoc);
    }

    /// <summary>
    /// Lists the documents that were written or deleted since a position, and the conflicts that changed, oldest first.
    /// </summary>
    private static async Task<Ok<DocumentChanges>> ListDocumentChanges(
        SegmentName collection, ChangeReader changes, HttpContext context)
    {
        var since = ChangeCursor.Parse(context.Request.Query[ChangeCursor.Field]);
        return TypedResults.Ok(
            await changes.ReadAsync(collection.Value, since, PageQuery.Read(context).Limit, context.RequestAborted));
    }

    /// <summary>Watches a collection. Streams its changes since a position, then each new change, as server-sent events.</summary>
    private static EventStream<DocumentChanges> WatchDocumentChanges(
        SegmentName collection, ChangeReader changes, HttpRequest request)
    {
        var since = ChangeCursor.Parse(request.Headers[LastEventId], LastEventId)
            ?? ChangeCursor.Parse(request.Query[ChangeCursor.Field]);
        return new(EventsAsync(changes.FollowAsync(collection.Value, since))) { AwaitsFirstEvent = true };
    }

    /// <summary>
    /// A stream cannot change its status. After a later error it ends, and the caller gets the error when it reconnects.
    /// </summary>
    private static async IAsyncEnumerable<StreamEvent<DocumentChanges>> EventsAsync(
        IAsyncEnumerable<DocumentChanges> pages, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        await using var each = pages.GetAsyncEnumerator(cancel);
        var hasPage = await each.MoveNextAsync();
        while (hasPage)
        {
            yield return new StreamEvent<DocumentChanges>(each.Current.Position, each.Current);
            try
            {
                hasPage = await each.MoveNextAsync();
            }
            catch (Exception error) when (error is RefusedRequestException or ClusterUnavailableException)
            {
                hasPage = false;
            }
        }
    }
}
