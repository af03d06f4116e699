using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Locks;

namespace Quorate.Core.StateMachine.Blobs;

/// <summary>A command about a blob. None carries content: that is on the nodes' disks before.</summary>
public abstract record BlobCommand(string Id) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.BlobExchange.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => BlobTable.Growth(this);
}

/// <summary>A command that replaces or deletes a blob.</summary>
public abstract record BlobWrite(string Id) : BlobCommand(Id)
{
    /// <summary>The command fails unless all of them hold.</summary>
    public IReadOnlyList<BlobCondition> Conditions { get; init; } = [];
}

/// <summary>A condition on a blob's content, as in <c>If-Match</c> and <c>If-None-Match</c>.</summary>
/// <param name="Digests">Empty: any content matches. A blob that does not exist never matches.</param>
public sealed record BlobCondition(bool MustMatch, IReadOnlyList<Digest> Digests)
{
    public bool HoldsFor(Digest? current)
    {
        var matches = current is { } digest && (Digests.Count == 0 || Digests.Contains(digest));
        return matches == MustMatch;
    }
}

/// <summary>Commits a blob whose chunks are durable on a majority of the nodes. It replaces the one that has the id.</summary>
/// <param name="Chunks">As many as the size asks for.</param>
public sealed record BlobPut(string Id, long Size, Digest Sha256, ChunkList Chunks, string ContentType) : BlobWrite(Id);

/// <summary>Deletes a blob. Its chunks go later, when nobody names them any more.</summary>
public sealed record BlobDelete(string Id) : BlobWrite(Id);

/// <summary>Begins an upload; one that is in progress for the same blob is given up.</summary>
/// <param name="Size">Bytes it is going to have; null when nobody knows yet.</param>
public sealed record BlobUploadStart(string Id, long? Size, string ContentType) : BlobCommand(Id);

/// <summary>As <see cref="BlobUploadStart"/>, for an upload that belongs to somebody.</summary>
/// <param name="Owner">As gateways write it.</param>
public sealed record BlobUploadStartOwned(BlobUploadStart Start, string Owner) : BlobCommand(Start.Id);

/// <summary>Stores checksums, conditions and fences with an upload. The last part's gateway enforces them.</summary>
/// <param name="Headers">Each has the form <c>Name: value</c>. The state machine does not interpret them.</param>
public sealed record BlobUploadRequire(string Id, long Number, IReadOnlyList<string> Headers) : BlobCommand(Id);

/// <summary>More chunks of an upload are durable on a majority of the nodes.</summary>
/// <param name="Number">The upload, as its beginning was answered.</param>
/// <param name="First">Place of the first of <paramref name="Chunks"/> in the blob, from 0.</param>
public sealed record BlobUploadAdvance(string Id, long Number, int First, ChunkList Chunks) : BlobCommand(Id);

/// <summary>Makes a complete upload the blob.</summary>
/// <param name="Size">Bytes; the chunks of the upload must be as many as that asks for.</param>
public sealed record BlobUploadCommit(string Id, long Number, long Size, Digest Sha256) : BlobWrite(Id)
{
    /// <summary>The fences of the upload's parts. The command fails unless all of them hold.</summary>
    public IReadOnlyList<Fence> Fences { get; init; } = [];

    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        foreach (var fence in Fences)
        {
            if (state.Check(fence, context) is { } stale)
            {
                return stale;
            }
        }

        return base.Apply(state, context);
    }
}

/// <summary>More chunks of a blob that another region wrote are durable on a majority of the nodes here. With the last one it becomes visible.</summary>
/// <param name="Number">The arrival; see <see cref="BlobArrival.Number"/>.</param>
/// <param name="First">Place of the first of them in the blob, from 0.</param>
public sealed record BlobArrive(string Id, long Number, int First, int Count) : BlobCommand(Id);

/// <summary>
/// Begins to exchange blobs with the other regions: from now on every write is a change for them, and blobs that were here before become changes,
/// some with each command.
/// </summary>
/// <param name="Max">At most so many; from 1.</param>
public sealed record BlobsAdopt(int Max) : BlobCommand("");

/// <summary>Gives an upload up.</summary>
/// <param name="Number">Null: whichever is in progress, and those that it replaced.</param>
public sealed record BlobUploadAbort(string Id, long? Number) : BlobCommand(Id);
