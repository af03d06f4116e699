using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Replication;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.Documents;

internal static class CollectionEndpoints
{
    /// <summary>What can be read anywhere, on a follower too.</summary>
    public static RouteGroupBuilder MapReads(IEndpointRouteBuilder routes)
    {
        var collections = routes.MapGroup(Routes.Collections).WithTags("Documents").Needs(AccessAreas.Documents);
        collections.MapQuery("", ListCollections);
        collections.MapQuery("/{collection}", GetCollection, DocumentProblems.CollectionNotFound);
        return collections;
    }

    public static void Map(IEndpointRouteBuilder routes)
    {
        var collections = MapReads(routes);
        collections.MapCommand(
            HttpMethods.Post, "", CreateCollection,
            ApiProblems.OutboxFull, DocumentProblems.CollectionExists, ApiProblems.LimitReached, ApiProblems.ReadOnly,
            ApiProblems.RevisionMismatch).NeedsPartOf(AccessAreas.Documents);
        collections.MapCommand(
            HttpMethods.Delete, "/{collection}", DropCollection,
            ApiProblems.OutboxFull, DocumentProblems.CollectionNotFound, ApiProblems.ReadOnly,
            ApiProblems.RevisionMismatch).Needs(AccessAreas.Documents, AccessLevels.Manage)
            .WithMetadata(RevisionOf.TargetOf(name => new CollectionDrop(name)));
    }

    /// <summary>Lists document collections, ordered by name. System collections are included only if the prefix begins with <c>_</c>.</summary>
    private static async Task<PageAnswer<CollectionView>> ListCollections(
        PageQuery page, PrefixQuery prefix, IDocumentReader documents, HttpContext context, CancellationToken cancel)
    {
        var (after, rights) = (page.AfterName, context.Rights());
        var items = await documents.ReadAsync(
            state => prefix.Parts.SelectMany(part => Listed(state, documents.Follower, part, after)).Where(each => rights.Reads(AccessAreas.Documents, each.Name)).Take(page.Limit + 1).ToList(), cancel);
        return page.Answer(items, item => item, item => Cursor.Of(item.Name), isOfRegions: true);
    }

    /// <summary>Returns a document collection's conflict strategy, document count and size.</summary>
    private static async Task<Results<Ok<CollectionView>, ProblemResult>> GetCollection(
        SegmentName collection, IDocumentReader documents, CancellationToken cancel)
    {
        var view = await documents.ReadAsync(
            state => SystemDocuments.Exists(collection.Value)
                ? new SystemDocuments(state, documents.Follower).View(collection.Value)
                : state.Documents.Get(collection.Value) is { } found
                    ? DocumentViews.Of(state, found, documents.Follower)
                    : null,
            cancel);
        return view is null ? DocumentProblems.NoCollection : TypedResults.Ok(view);
    }

    /// <summary>Creates a document collection. If it already exists with the same conflict strategy, returns it unchanged.</summary>
    private static ExecuteAs<Results<Created<CollectionView>, Ok<CollectionView>>> CreateCollection(
        CreateCollectionRequest request, Precondition precondition, ClusterClient cluster, HttpContext context)
    {
        var command = DocumentRequests.ToCommand(request);
        DocumentRequests.RequireWritable(command.Collection);
        context.Rights().Require(AccessAreas.Documents, AccessLevels.Write, command.Collection);
        return Execute.As(
            async (target, headers, _) =>
                await precondition.ExecuteAsync(
                    await SupportedAsync(command, target, context.RequestAborted), target, headers, context),
            (DocumentResult.CollectionReady ready, LeaseCalendar _) => Made(command, ready.Created, cluster));
    }

    /// <summary>Permanently deletes a collection and all its documents.</summary>
    private static Execute<DropCollectionResponse> DropCollection(SegmentName collection, Precondition precondition)
    {
        DocumentRequests.RequireWritable(collection.Value);
        return precondition.Write(
            new CollectionDrop(collection.Value),
            (DocumentResult.CollectionDropped dropped) => new DropCollectionResponse(collection.Value, dropped.Documents));
    }

    /// <summary>
    /// Below log format 12, the log cannot store the choice. The collection then keeps its losers.
    /// </summary>
    private static async Task<CollectionCreate> SupportedAsync(
        CollectionCreate command, ClusterClient cluster, CancellationToken cancel)
    {
        if (command.Losers is LoserPolicy.Default or LoserPolicy.Discard)
        {
            return command;
        }

        var isSupported = await cluster.ReadAsync(state => state.Formats.Rules.KeepsLosers, cancel);
        return isSupported ? command : command with { Losers = LoserPolicy.Default };
    }

    private static Results<Created<CollectionView>, Ok<CollectionView>> Made(CollectionCreate command, bool created, ClusterClient cluster)
    {
        // It may have been dropped since: then it is shown as it was made.
        var view = cluster.Peek(state => state.Documents.Get(command.Collection) is { } made ? DocumentViews.Of(state, made, follower: null) : null)
            ?? new CollectionView(command.Collection, ConflictStrategyNames.Of(command.Strategy), 0, 0, CreatedAt: null);
        return created ? TypedResults.Created(Routes.Collection(command.Collection), view) : TypedResults.Ok(view);
    }

    private static IEnumerable<CollectionView> Listed(ClusterState state, string? follower, string prefix, string? after)
    {
        var own = state.Documents.Range(prefix, after)
            .Select(collection => DocumentViews.Of(state, collection, follower));
        return prefix.StartsWith('_')
            ? SystemDocuments.Names
                .Where(name => name.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)
                .Select(new SystemDocuments(state, follower).View)
                .Concat(own)
            : own;
    }
}
