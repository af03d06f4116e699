using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Replication;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.Documents;

internal static class DocumentEndpoints
{
    /// <summary>Why a document is not changed.</summary>
    private static readonly ProblemKind[] Writing =
        [DocumentProblems.RevConflict, DocumentProblems.ConflictOpen, ApiProblems.OutboxFull, ApiProblems.ReadOnly];

    /// <summary>What can be read anywhere, on a follower too.</summary>
    public static RouteGroupBuilder MapReads(IEndpointRouteBuilder routes)
    {
        var documents = routes.MapGroup(Routes.Collections + "/{collection}/docs")
            .WithTag("Documents", "JSON documents in collections, which are replicated to other regions and to read replicas.")
            .Needs(AccessAreas.Documents);
        documents.MapQuery("", ListDocuments, DocumentProblems.CollectionNotFound);
        documents.MapQuery("/{key}", GetDocument, DocumentProblems.CollectionNotFound, DocumentProblems.DocumentNotFound).AnswersWithETag();
        return documents;
    }

    public static void Map(IEndpointRouteBuilder routes)
    {
        var documents = MapReads(routes);
        documents.MapCommand(HttpMethods.Put, "/{key}", PutDocument, [DocumentProblems.CollectionNotFound, ApiProblems.InsufficientFunds, .. Writing])
            .AnswersWithETag();
        documents.MapCommand(
            HttpMethods.Delete, "/{key}", DeleteDocument, [DocumentProblems.CollectionNotFound, DocumentProblems.DocumentNotFound, .. Writing]);
    }

    /// <summary>Lists a collection's documents, ordered by key. Values larger than 4 KiB are omitted.</summary>
    private static async Task<Results<PageAnswer<DocumentView>, ProblemResult>> ListDocuments(
        SegmentName collection, TableQuery<ListedDocument, DocumentsTable> query, IDocumentReader documents, CancellationToken cancel)
    {
        var name = collection.Value;
        var read = await documents.ReadAsync(
            state => SystemDocuments.Exists(name) ? query.Read((prefix, after) => new SystemDocuments(state, documents.Follower).Range(name, prefix, after))
                : Find(state, name) is { } found ? query.Read((prefix, after) => found.Range(prefix, after).Select(document => new ListedDocument(document)))
                : null,
            cancel);
        if (read is null)
        {
            return DocumentProblems.NoCollection;
        }

        // Conflicts are looked up for the documents of the page alone.
        var (items, total) = query.Order(read);
        var views = await documents.ReadAsync(state => items.ConvertAll(item => (Item: item, View: DocumentViews.Of(state, name, item))), cancel);
        return query.Page.Answer(views, each => each.View, each => query.CursorOf(each.Item), isOfRegions: true, total, query.IsDown);
    }

    /// <summary>Returns a document. Its revision is also sent as the ETag.</summary>
    private static async Task<Results<Answer<DocumentView>, ProblemResult>> GetDocument(
        SegmentName collection, SegmentName key, IDocumentReader documents, HttpResponse response,
        CancellationToken cancel)
    {
        var name = collection.Value;
        var (exists, view) = await documents.ReadAsync(
            state => SystemDocuments.Exists(name)
                ? (true, new SystemDocuments(state, documents.Follower).Get(name, key.Value))
                : Find(state, name) is { } found
                    ? (true, found.Get(key.Value) is { } document ? DocumentViews.Of(state.Documents, found, document) : null)
                    : (false, null),
            cancel);
        if (view?.Conflict is not null)
        {
            // A conflict can begin without a new revision.
            NotModified.Bypass(response);
        }

        return view is not null ? new Answer<DocumentView>(view, ETag(view.Rev)) : exists ? DocumentProblems.NoDocument : DocumentProblems.NoCollection;
    }

    /// <summary>The manifests of blobs are stored as a collection, but they are read only as blobs.</summary>
    private static DocumentCollection? Find(ClusterState state, string name) =>
        name == SyncEntry.BlobCollection ? null : state.Documents.Get(name);

    /// <summary>Writes a document, optionally only if it has an expected revision (compare-and-swap).</summary>
    private static Execute<PutDocumentResponse> PutDocument(
        SegmentName collection, SegmentName key, PutDocumentBody body, RevPrecondition precondition, Region region)
    {
        DocumentRequests.RequireWritable(collection.Value);
        var put = new DocumentPut(collection.Value, key.Value, precondition.And(body.Rev), region.Id, body.Value);
        return Execute.By(
            (cluster, headers, context) => precondition.MustExist ? ReplaceAsync(put, cluster, headers, context) : cluster.ExecuteAsync(put, headers, context),
            (DocumentResult.Written written, LeaseCalendar _) => new PutDocumentResponse(collection.Value, key.Value, written.Rev, written.Sequence, written.Created),
            written => ETag(written.Rev));
    }

    /// <summary>Writes a document that must exist. Where there is none, a write that expects a revision is refused as it always is.</summary>
    private static async Task<CommandResult> ReplaceAsync(DocumentPut put, ClusterClient cluster, WriteHeaders headers, HttpContext context)
    {
        var exists = new DocumentCondition(put.Collection, put.Key, DocumentTable.Absent, Equal: false);

        // This write is always refused, but a Byzantine cluster requires every value to be JSON.
        var refusal = put with { Expected = "*", Value = cluster.Member is null ? default : "null"u8.ToArray() };
        var result = await cluster.ExecuteAsync(new Transaction([exists], [put], [refusal]), headers, context);
        return result switch
        {
            CommandResult.TransactionDone done => done.Results[0],
            CommandResult.TransactionRefused refused => refused.Refusal,
            _ => result,
        };
    }

    /// <summary>Deletes a document, optionally only if it has an expected revision.</summary>
    private static Execute<DeleteDocumentResponse> DeleteDocument(SegmentName collection, SegmentName key, RevPrecondition precondition, Region region)
    {
        DocumentRequests.RequireWritable(collection.Value);
        return Execute.Command(
            new DocumentDelete(collection.Value, key.Value, precondition.Expected, region.Id),
            (DocumentResult.Deleted deleted) => new DeleteDocumentResponse(collection.Value, key.Value, deleted.Rev, deleted.Sequence));
    }

    private static string ETag(string rev) => $"\"{rev}\"";
}
