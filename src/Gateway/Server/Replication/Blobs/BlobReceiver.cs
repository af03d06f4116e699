using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Replication;

namespace Quorate.Gateway.Blobs;

/// <summary>What a PUT of a blob came to; exactly one is set.</summary>
internal readonly record struct UploadOutcome(PutBlobResponse? Committed, BlobUploadView? Continued, Refusal? Refusal);

/// <summary>Carries out a PUT of a blob: a part of an upload, or the whole.</summary>
internal sealed class BlobReceiver(Region region, ChunkReplicas replicas, ChunkBuffers buffers, BlobTransfers transfers, SyncMonitor monitor)
{
    private readonly ClusterClient _cluster = region.Cluster;

    public async Task<UploadOutcome> ReceiveAsync(string id, UploadRequest request, Stream body, WriteOptions options, CancellationToken cancel)
    {
        var upload = request.Offset == 0 ? null : await _cluster.ReadAsync(state => state.Blobs.GetUpload(id), cancel);
        if (request.Offset > 0 && Refuse(request, upload) is { } problem)
        {
            monitor.Refused();
            return new(null, null, problem);
        }

        using var transfer = transfers.Begin(region.Id, id, BlobTransferKinds.Upload, request.Total);
        transfer.Resume(request.Offset);
        using var uploader = new BlobUploader(id, request, upload, _cluster, replicas, buffers, transfer);
        try
        {
            if (request.IsLast)
            {
                await uploader.CatchUpAsync(cancel);
            }

            await uploader.ReceiveAsync(body, cancel);
            await uploader.SettleAsync();
            return await FinishAsync(id, request, uploader, options, cancel);
        }
        catch (UploadRefusedException refused)
        {
            await uploader.SalvageAsync();
            monitor.Refused();
            return new(null, null, new Refusal(refused.Result));
        }
        catch
        {
            await uploader.SalvageAsync();
            throw;
        }
    }

    private static Refusal? Refuse(UploadRequest request, BlobUpload? upload) =>
        upload is null ? new Refusal(new BlobResult.UploadUnknown())
        : upload.Received != request.Offset || (request.Total ?? upload.Size) != (upload.Size ?? request.Total) ? new Refusal(BlobProblems.Mismatch(upload.Received))
        : null;

    private async Task<UploadOutcome> FinishAsync(string id, UploadRequest request, BlobUploader uploader, WriteOptions options, CancellationToken cancel)
    {
        // The digest of a part speaks for the part; that of a request with everything in it for the whole.
        if (request.Expected.Request is { } part && uploader.Part() is { } actual && actual != part.Digest)
        {
            monitor.Refused();
            return new(null, null, BlobProblems.WrongChecksum(part.Header, actual.ToString()));
        }

        if (!request.IsLast)
        {
            await uploader.RecordAsync();
            var upload = _cluster.Peek(state => state.Blobs.GetUpload(id));
            return upload is null ? new(null, null, new Refusal(new BlobResult.UploadUnknown())) : new(null, BlobViews.Of(upload, _cluster.Calendar), null);
        }

        var whole = uploader.Whole();
        var expected = request.Expected.Whole ?? (request.IsPart ? null : request.Expected.Request);
        if (expected is { } said && said.Digest != whole)
        {
            monitor.Refused();
            await AbortAsync(id, uploader);
            return new(null, null, BlobProblems.WrongChecksum(said.Header, whole.ToString()));
        }

        var chunks = BlobLimits.ChunksOf(uploader.Size);
        return await CommitAsync(id, request, uploader, whole, options, cancel) is var result && result is BlobResult.Written written
            ? new(new PutBlobResponse(id, uploader.Size, whole.ToString(), chunks, written.Index, written.Created), null, null)
            : new(null, null, new Refusal(result));
    }

    private async Task<CommandResult> CommitAsync(
        string id, UploadRequest request, BlobUploader uploader, Digest whole, WriteOptions options, CancellationToken cancel)
    {
        if (uploader.Number is not { } number)
        {
            var put = new BlobPut(id, uploader.Size, whole, ChunkList.Of(uploader.Unrecorded), request.ContentType);
            return await _cluster.ExecuteAsync(put, options, cancel);
        }

        await uploader.RecordAsync();
        return await _cluster.ExecuteAsync(new BlobUploadCommit(id, number, uploader.Size, whole), options, cancel);
    }

    private async Task AbortAsync(string id, BlobUploader uploader)
    {
        if (uploader.Number is { } number)
        {
            await _cluster.ExecuteAsync(new BlobUploadAbort(id, number), WriteOptions.None, CancellationToken.None);
        }
    }
}
