using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Server.Platform.Api.Guards;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.Blobs;

internal static class BlobEndpoints
{
    private static readonly ParameterDoc UploadIdDoc = new(Headers.UploadId, ParameterLocation.Header,
        "The `upload` that the first part returned. Every further part needs it. The request fails if another upload has replaced that one.")
    {
        Type = JsonSchemaType.Integer,
    };

    private static readonly ParameterDoc[] PutDocs =
    [
        new(HeaderNames.ContentRange, ParameterLocation.Header,
            "The byte range of this part, such as `bytes 1048576-2097151/5000000`. It must start at a multiple of 1 MiB. Omit it to upload the whole "
            + "blob. `bytes */5000000` with an empty body completes an upload."),
        new(Headers.ContentSha256, ParameterLocation.Header, "SHA-256 of the whole content, 64 hexadecimal digits."),
        new(Headers.ReprDigest, ParameterLocation.Header, "SHA-256 of the whole content, `sha-256=:base64:` (RFC 9530)."),
        new(Headers.ContentDigest, ParameterLocation.Header, "SHA-256 of the bytes of this request, `sha-256=:base64:` (RFC 9530)."),
        UploadIdDoc,
        BlobTerms.IfMatchDoc,
        BlobTerms.IfNoneMatchDoc,
        WriteHeaders.IdempotencyKeyDoc,
        ReasonHeader.Doc,
        FencingHeader.Doc,
    ];

    public static void Map(IEndpointRouteBuilder routes)
    {
        var blobs = routes.MapGroup("")
            .WithTag("Blobs", "Large binary objects, with resumable uploads and range downloads.")
            .Needs(AccessAreas.Blobs);
        blobs.MapOperation(HttpMethods.Get, Routes.BlobTransfers, GetBlobTransfers).NeedsPartOf(AccessAreas.Blobs);
        BlobReadEndpoints.Map(blobs);

        var blob = blobs.MapGroup(Routes.Blobs + "/{id}");
        blob.MapOperation(
                HttpMethods.Put, "", PutBlob,
                ApiProblems.InvalidArgument, ApiProblems.NoQuorum, ApiProblems.Overloaded,
                BlobProblems.UploadNotFound, BlobProblems.UploadMismatch, BlobProblems.Checksum, ApiProblems.PayloadTooLarge, ApiProblems.LimitReached,
                ApiProblems.OutboxFull, ApiProblems.StaleToken, ApiProblems.DiskFull,
                BlobProblems.UploadReplaced, BlobProblems.BlobChanged, ApiProblems.ClusterUpgrading,
                ApiProblems.IdempotencyKeyReused, ApiProblems.ResultUnavailable)
            .NeedsNodes("Store small values in a key or a document, and large ones in an object store.")
            .Accepts<Stream>("*/*")
            .WithMetadata([new DisableRequestSizeLimitAttribute(), .. PutDocs]);
        blob.MapCommand(
            HttpMethods.Delete, "", DeleteBlob, BlobProblems.BlobNotFound, BlobProblems.BlobChanged, ApiProblems.OutboxFull)
            .WithMetadata(BlobTerms.IfMatchDoc, BlobTerms.IfNoneMatchDoc);
        blob.MapQuery("/upload", GetBlobUpload, BlobProblems.UploadNotFound).WithMetadata(UploadIdDoc);
        blob.MapCommand(HttpMethods.Delete, "/upload", AbortBlobUpload, BlobProblems.UploadNotFound).WithMetadata(UploadIdDoc);
    }

    /// <summary>
    /// Returns a region's blob transfers: uploads across its cluster, blobs arriving from other regions, and downloads from this gateway. Also reports each
    /// node's chunk storage.
    /// </summary>
    private static Ok<BlobStatus> GetBlobTransfers(RegionBlobs blobs, BlobMonitor monitor, HttpContext context) => TypedResults.Ok(context.Rights().Narrow(monitor.Current(blobs)));

    /// <summary>
    /// Uploads a blob in one request or in parts. The blob becomes visible atomically once all its content is durable on a majority of nodes. An interrupted
    /// upload can be resumed from the bytes received.
    /// </summary>
    private static async Task<Results<Created<PutBlobResponse>, Ok<PutBlobResponse>, Accepted<BlobUploadView>, Refusal>> PutBlob(
        SegmentName id, HttpRequest request, RegionBlobs blobs, HttpResponse response, CancellationToken cancel)
    {
        var options = new WriteOptions(Reason: ReasonHeader.Read(request.Headers), Fence: FencingHeader.Read(request.Headers), Audit: WriteHeaders.AuditOf(request.HttpContext));
        if (request.Protocol == HttpProtocol.Http11 && request.HttpContext.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate)
        {
            // There are few places for uploads: who hardly sends must not hold one.
            rate.MinDataRate = new MinDataRate(CountedBody.MinBytesPerSecond, CountedBody.Grace);
        }

        var owner = Owner.Of(request.HttpContext);
        var start = owner is null ? new WriteOptions(Fence: options.Fence) : options;
        var upload = UploadRequest.Read(request) with { Owner = owner?.Suffix, Start = start };
        options = options with { IdempotencyKey = await KeyedUpload.KeyOfAsync(request.HttpContext, upload) };
        var outcome = await blobs.Receiver.ReceiveAsync(id.Value, upload, request.Body, options, owner, cancel);
        if (outcome.Refusal is { } refusal)
        {
            return refusal;
        }

        if (outcome.Continued is { } continued)
        {
            response.Headers[Headers.UploadOffset] = continued.Received.ToString(CultureInfo.InvariantCulture);
            response.Headers[Headers.UploadId] = continued.Upload.ToString(CultureInfo.InvariantCulture);
            return TypedResults.Accepted(Routes.BlobUpload(id.Value), continued);
        }

        var committed = outcome.Committed!;
        response.Headers.ETag = $"\"{committed.Sha256}\"";
        return committed.Created ? TypedResults.Created(Routes.Blob(id.Value), committed) : TypedResults.Ok(committed);
    }

    /// <summary>Deletes a blob. Downloads in progress continue.</summary>
    private static Execute<DeleteBlobResponse> DeleteBlob(SegmentName id, HttpRequest request) => Execute.Command(
        new BlobDelete(id.Value) { Conditions = BlobTerms.Read(request.Headers, BlobTerms.ConditionHeaders).Conditions },
        (BlobResult.Deleted deleted) => new DeleteBlobResponse(id.Value, deleted.Size));

    /// <summary>Returns the progress of a blob upload. Resume the upload at the byte offset in <c>received</c>.</summary>
    private static Query<BlobUploadView> GetBlobUpload(SegmentName id, HttpRequest request, HttpResponse response)
    {
        var number = UploadRequest.ReadNumber(request);
        return Query.Of(
            state => state.Blobs.GetUpload(id.Value) is { } upload && upload.Number == (number ?? upload.Number) ? upload : null,
            (upload, calendar) =>
            {
                response.Headers[Headers.UploadOffset] = upload.Received.ToString(CultureInfo.InvariantCulture);
                return BlobViews.Of(upload, calendar);
            },
            new BlobResult.UploadUnknown());
    }

    /// <summary>Aborts a blob upload. An existing blob with the same id is not changed.</summary>
    private static ExecuteAs<NoContent> AbortBlobUpload(SegmentName id, HttpRequest request) => Execute.As(
        new BlobUploadAbort(id.Value, UploadRequest.ReadNumber(request)),
        (BlobResult.UploadAborted _, LeaseCalendar _) => TypedResults.NoContent());
}
