using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Replication.Documents;

namespace Quorate.Server.Replication.Blobs;

/// <summary>The reads of blobs, which a read replica serves too.</summary>
internal static class BlobReadEndpoints
{
    private static readonly ResponseHeaderDoc ETagDoc = new(HeaderNames.ETag, "The SHA-256 of the content in quotes.");

    private static readonly ParameterDoc RangeDoc = new(HeaderNames.Range, ParameterLocation.Header,
        "A single byte range, such as `bytes=0-1023`. The response status is then 206.");

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapQuery(Routes.Blobs, ListBlobs);
        var blob = routes.MapGroup(Routes.Blobs + "/{id}");
        ProblemKind[] reading = [ApiProblems.InvalidArgument, ApiProblems.NoQuorum, ApiProblems.Overloaded,
            BlobProblems.BlobNotFound, BlobProblems.BlobNotHereYet];
        reading = [.. reading, BlobProblems.BlobChanged];
        blob.MapOperation(
            HttpMethods.Get, "", GetBlob, [.. reading, BlobProblems.RangeNotSatisfiable, BlobProblems.ContentMissing])
            .WithMetadata(ETagDoc, RangeDoc, BlobTerms.IfMatchDoc);

        // Before the HEAD that comes with every GET: clients know this one by its name.
        blob.MapOperation(HttpMethods.Head, "", HeadBlob, reading).WithMetadata(
            ETagDoc, BlobTerms.IfMatchDoc).WithOrder(-1);
    }

    /// <summary>Lists blobs, ordered by id.</summary>
    private static async Task<PageAnswer<BlobView>> ListBlobs(
        TableQuery<BlobManifest, BlobsTable> query, IDocumentReader reader, CancellationToken cancel)
    {
        var read = await reader.ReadAsync(state => query.Read(state.Blobs.Range), cancel);
        var (items, total) = query.Order(read);
        return query.Page.Answer(items, BlobViews.Of, query.CursorOf, isOfRegions: true, total, query.IsDown);
    }

    /// <summary>
    /// Downloads a blob, or a byte range of it, with its stored media type. Each chunk is verified before it is sent; a
    /// corrupt chunk is read from another node.
    /// </summary>
    private static async Task<Results<BlobContentResult, Refusal>> GetBlob(
        SegmentName id, IDocumentReader reader, BlobSource source, HttpRequest request, CancellationToken cancel)
    {
        var conditions = BlobTerms.Read(request.Headers, HeaderNames.IfMatch).Conditions;
        var (blob, arrival) = await reader.ReadAsync(
            state => (state.Blobs.Get(id.Value), state.Blobs.GetArrival(id.Value)), cancel);
        if (blob is not null && conditions.Exists(condition => !condition.HoldsFor(blob.Sha256)))
        {
            return new Refusal(BlobProblems.Changed(blob.Sha256));
        }

        if (blob is null && arrival is not null)
        {
            return new Refusal(BlobProblems.NotHereYet(arrival));
        }

        if (blob is null)
        {
            return new Refusal(BlobProblems.NoBlob);
        }

        if (source.Refuse(blob) is { } incomplete)
        {
            return new Refusal(incomplete);
        }

        return new BlobContentResult(blob, source);
    }

    /// <summary>Returns a blob's size, media type and SHA-256 in the response headers, without the content.</summary>
    private static Task<Results<BlobContentResult, Refusal>> HeadBlob(
        SegmentName id, IDocumentReader reader, BlobSource source, HttpRequest request, CancellationToken cancel) =>
        GetBlob(id, reader, source, request, cancel);
}
