using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Blobs;

namespace Quorate.Server.Replication.Blobs;

/// <summary>Where downloads read their chunks.</summary>
internal abstract class BlobSource(string region, ChunkBuffers buffers, BlobTransfers transfers)
{
    public ChunkBuffers Buffers => buffers;

    /// <summary>Whether the source responds, so that a chunk that it does not return is missing.</summary>
    public virtual bool IsReachable => true;

    /// <exception cref="Node.Access.OverloadedException">Too many downloads are in progress.</exception>
    public BlobTransfers.Transfer BeginDownload(string id, long length, Action abort) =>
        transfers.Begin(region, id, BlobTransferKinds.Download, length, abort);

    /// <returns>Null if the source can serve the blob.</returns>
    public virtual ProblemResult? Refuse(BlobManifest blob) => null;

    /// <returns>The chunk's length; null if no intact copy is available.</returns>
    public abstract Task<int?> FetchAsync(Digest chunk, Memory<byte> buffer, CancellationToken cancel);
}

/// <summary>The nodes of a region's cluster.</summary>
internal sealed class ClusterBlobSource(RegionBlobs blobs, ChunkBuffers buffers, BlobTransfers transfers)
    : BlobSource(blobs.Id, buffers, transfers)
{
    public override bool IsReachable => blobs.Replicas.MostRespond;

    public override Task<int?> FetchAsync(Digest chunk, Memory<byte> buffer, CancellationToken cancel) =>
        blobs.Replicas.FetchAsync(chunk, buffer, cancel);
}

/// <summary>The disk of a read replica. A blob's chunks arrive there after its manifest.</summary>
internal sealed class ReplicaBlobSource(ChunkStore chunks)
    : BlobSource("", new ChunkBuffers(), new BlobTransfers(TimeProvider.System))
{
    public override ProblemResult? Refuse(BlobManifest blob)
    {
        var copied = blob.Chunks.All().TakeWhile(chunks.Has).Count();
        if (copied == blob.Chunks.Count)
        {
            return null;
        }

        return BlobProblems.NotCopiedYet((long)copied * BlobLimits.ChunkBytes, blob.Size);
    }

    public override Task<int?> FetchAsync(Digest chunk, Memory<byte> buffer, CancellationToken cancel) =>
        Task.Run(() => chunks.Read(chunk, buffer.Span), cancel);
}
