using System.Diagnostics;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Replication;
using Quorate.Node.Replication;

namespace Quorate.Server.Replication.Documents;

/// <summary>The log of changes in the words of the contract.</summary>
internal static class SyncViews
{
    public static SyncEntryView Of(SyncEntry entry) => new(
        entry.Sequence,
        Times.Text(entry.At),
        Of(entry.Operation),
        entry.Collection,
        entry.Key,
        entry.Rev,
        entry.Document is { } document ? DocumentViews.Of(entry.Collection, document) : null,
        entry.Strategy is { } strategy ? ConflictStrategyNames.Of(strategy) : null,
        entry.Blob is { } blob ? Of(blob) : null);

    private static BlobManifestView Of(BlobManifest blob) => new(
        blob.Size, blob.Sha256.ToString(), Convert.ToBase64String(blob.Chunks.Packed.Span), blob.ContentType, blob.Index, Times.Text(blob.CreatedAt));

    private static string Of(SyncOperation operation) => operation switch
    {
        SyncOperation.Insert => SyncOperations.Insert,
        SyncOperation.Update => SyncOperations.Update,
        SyncOperation.Delete => SyncOperations.Delete,
        SyncOperation.CreateCollection => SyncOperations.CreateCollection,
        SyncOperation.DropCollection => SyncOperations.DropCollection,
        SyncOperation.PutBlob => SyncOperations.PutBlob,
        SyncOperation.DeleteBlob => SyncOperations.DeleteBlob,
        _ => throw new UnreachableException(operation.ToString()),
    };
}
