using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Locks;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Replication.ReadReplicas;

namespace Quorate.Server.Replication.Blobs;

/// <summary>What a PUT of a blob came to; exactly one is set.</summary>
internal readonly record struct UploadOutcome(PutBlobResponse? Committed, BlobUploadView? Continued, Refusal? Refusal);

/// <summary>Carries out a PUT of a blob: a part of an upload, or the whole.</summary>
internal sealed class BlobReceiver(Region region, ChunkReplicas replicas, ChunkBuffers buffers, BlobTransfers transfers, SyncMonitor monitor)
{
    private readonly ClusterClient _cluster = region.Cluster;

    /// <param name="owner">The calling account; null without authentication.</param>
    public async Task<UploadOutcome> ReceiveAsync(
        string id, UploadRequest request, Stream body, WriteOptions options, Owner? owner, CancellationToken cancel)
    {
        if (await KeyedUpload.RepeatAsync(id, request, body, options.IdempotencyKey, _cluster, cancel) is { } repeated)
        {
            return repeated;
        }

        var match = request.IsFirst ? null : await _cluster.ReadAsync(state => UploadMatch.Of(state, id), cancel);
        if (match?.Refuse(request) is { } problem)
        {
            return Refused(problem);
        }

        if (match is not null && owner is not null)
        {
            await owner.RequireUploadAsync(id, _cluster, cancel);
        }

        if (options.Fence is { } fence)
        {
            request = request with { Terms = request.Terms.With(fence) };
        }

        // The commit checks these again. Failing here saves the transfer, and replaces no other upload.
        var terms = request.Terms.With(match?.Current);
        if (await CheckAsync(id, terms, options.Fence, cancel) is { } failed)
        {
            return new(null, null, new Refusal(failed));
        }

        using var transfer = transfers.Begin(region.Id, id, BlobTransferKinds.Upload, request.Total);
        transfer.Resume(request.Offset);
        using var uploader = new BlobUploader(id, request, terms, match?.Current, _cluster, replicas, buffers, transfer);
        try
        {
            if (request.IsLast)
            {
                await uploader.CatchUpAsync(cancel);
            }

            await uploader.ReceiveAsync(body, cancel);
            await uploader.SettleAsync();
            return await FinishAsync(id, request, terms, uploader, options, cancel);
        }
        catch (UploadRefusedException refused)
        {
            await uploader.SalvageAsync();
            return Refused(RefusalOf(refused.Result));
        }
        catch
        {
            await uploader.SalvageAsync();
            throw;
        }
    }

    private async Task<CommandResult?> CheckAsync(string id, BlobTerms terms, Fence? own, CancellationToken cancel)
    {
        var fences = terms.Fences.ToList();
        if (own is { } fence)
        {
            fences.Add(fence);
        }

        if (fences.Count == 0 && terms.Conditions.Count == 0)
        {
            return null;
        }

        return await _cluster.ReadAsync(state => FirstStale(state, fences) ?? Check(state, id, terms), cancel);
    }

    private static CommandResult.FenceStale? FirstStale(ClusterState state, List<Fence> fences) =>
        fences.Select(state.WouldRefuse).FirstOrDefault(stale => stale is not null);

    private static CommandResult? Check(ClusterState state, string id, BlobTerms terms)
    {
        if (terms.Conditions.Count == 0)
        {
            return null;
        }

        return state.Blobs.Check(id, terms.Conditions);
    }

    private UploadOutcome Refused(Refusal refusal)
    {
        monitor.Refused();
        return new(null, null, refusal);
    }

    private static Refusal RefusalOf(CommandResult result) =>
        result is BlobResult.UploadUnknown ? new Refusal(BlobProblems.ReplacedUpload) : new Refusal(result);

    private async Task<UploadOutcome> FinishAsync(
        string id, UploadRequest request, BlobTerms terms, BlobUploader uploader, WriteOptions options, CancellationToken cancel)
    {
        if (uploader.Part?.Mismatch() is { } wrongPart)
        {
            return Refused(BlobProblems.WrongChecksum(wrongPart, "The part was discarded. Send it again."));
        }

        if (!request.IsLast)
        {
            await uploader.RecordAsync();
            var upload = _cluster.Peek(state => state.Blobs.GetUpload(id));
            if (upload is null || upload.Number != uploader.Number)
            {
                throw new UploadRefusedException(new BlobResult.UploadUnknown());
            }

            return new(null, BlobViews.Of(upload, _cluster.Calendar), null);
        }

        if (uploader.Whole.Mismatch() is { } wrongWhole)
        {
            await AbortAsync(id, uploader);
            return Refused(
                BlobProblems.WrongChecksum(wrongWhole, "Nothing was changed, and the upload was aborted. Send it again."));
        }

        var sha256 = uploader.Whole.Sha256;
        var result = await _cluster.ExecuteAsync(
            await CommitOfAsync(id, request, terms, uploader) with { Conditions = terms.Conditions }, options, cancel);
        if (options.IdempotencyKey is not null && _cluster.Peek(state => state.Blobs.GetUpload(id)) is { } open
            && open.Number == uploader.Number)
        {
            // A concurrent attempt has committed first, or the key was refused. A retry starts an upload of its own.
            await AbortAsync(id, uploader);
        }

        if (result is BlobResult.Written written)
        {
            var chunks = BlobLimits.ChunksOf(uploader.Size);
            return new(
                new PutBlobResponse(id, uploader.Size, sha256.ToString(), chunks, written.Index, written.Created), null, null);
        }

        if (result is BlobResult.Changed or CommandResult.FenceStale)
        {
            await AbortAsync(id, uploader);
        }

        return new(null, null, RefusalOf(result));
    }

    private static async Task<BlobWrite> CommitOfAsync(
        string id, UploadRequest request, BlobTerms terms, BlobUploader uploader)
    {
        if (uploader.Number is not { } number)
        {
            return new BlobPut(id, uploader.Size, uploader.Whole.Sha256, ChunkList.Of(uploader.Unrecorded), request.ContentType);
        }

        await uploader.RecordAsync();
        return new BlobUploadCommit(id, number, uploader.Size, uploader.Whole.Sha256) { Fences = terms.Fences };
    }

    private async Task AbortAsync(string id, BlobUploader uploader)
    {
        if (uploader.Number is { } number)
        {
            await _cluster.ExecuteAsync(new BlobUploadAbort(id, number), WriteOptions.None, CancellationToken.None);
        }
    }
}
