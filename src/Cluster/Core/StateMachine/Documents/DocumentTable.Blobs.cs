using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Replication;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>
/// The manifests of blobs: documents of a collection that only the cluster itself writes, so that regions exchange and join them as any others. The
/// last writer wins. Followers are told of the blobs that come of them, and not of the manifests.
/// </summary>
public sealed partial class DocumentTable
{
    private const string Manifests = SyncEntry.BlobCollection;

    /// <summary>Whether a conflict between blobs has ended. The content of a losing blob is kept only until then.</summary>
    public static bool HasLostItsBlobs(Conflict conflict) => AreManifests(conflict.Collection) && !conflict.IsCurrent;

    /// <summary>The version that writing or deleting a blob here and now makes.</summary>
    internal DocumentVersion NextManifest(string id, byte[]? manifest, in ApplyContext context)
    {
        var before = ManifestsOrNew(context).Versions(id);
        var version = Next(before, regions.Self, manifest, context);
        if (!AwaitsContent(id, context))
        {
            return version;
        }

        var own = before.From(regions.Writer)?.Clock ?? VectorClock.Empty;
        return version with { Clock = own.Next(regions.Writer, floor: version.Dot - 1) };
    }

    /// <summary>A blob was written or deleted here.</summary>
    /// <param name="version">From <see cref="NextManifest"/>.</param>
    internal void WriteManifest(string id, DocumentVersion version, in ApplyContext context)
    {
        var collection = ManifestsOrNew(context);
        var before = collection.Versions(id);
        if (before.Join(version).Versions is [_] || !context.Rules.KeepsLosers)
        {
            Write(collection, id, before, version, Overwriting(collection, id, before), context);
            return;
        }

        Replace(collection, id, before, before.Join(version), context);
        var kind = version.IsDeletion ? ChangeKind.Delete : ChangeKind.Update;
        regions.Offer(ChangeOf(regions.Self, collection, kind, version.At) with { Key = id, Version = version }, context);
    }

    /// <summary>A blob was here before blobs were exchanged: nobody elsewhere has seen it, nor it what is elsewhere.</summary>
    internal void AdoptManifest(BlobManifest blob, in ApplyContext context)
    {
        var (collection, self) = (ManifestsOrNew(context), regions.Self);
        var before = collection.Versions(blob.Id);
        if (before.Versions.Any(version => version.Region == self))
        {
            return;
        }

        var value = new BlobContent(blob.Size, blob.Sha256, blob.Chunks, blob.ContentType).ToJson();
        var version = new DocumentVersion(
            Region: self,
            Rev: Revisions.Next(null, 1, blob.ModifiedAt, self, value),
            Generation: 1,
            Value: value,
            CreatedAt: blob.CreatedAt,
            At: blob.ModifiedAt,
            Clock: VectorClock.Empty.Next(self, regions.Forgotten));
        Replace(collection, blob.Id, before, before.Join(version), context);
        regions.Offer(_ => ChangeOf(self, collection, ChangeKind.Create, version.At) with { Key = blob.Id, Version = version }, context);
    }

    /// <summary>After a snapshot was read.</summary>
    internal void KeepLosingBlobs()
    {
        foreach (var (id, versions) in Get(Manifests)?.OwnVersions() ?? [])
        {
            blobs.Keep(id, versions);
        }
    }

    /// <summary>
    /// Whether no client of this region can have read the blob's latest version. A write is then concurrent with it.
    /// </summary>
    private bool AwaitsContent(string id, in ApplyContext context) =>
        context.Rules.KeepsLosers && blobs.GetArrival(id) is { } arrival && arrival.Region != regions.Writer;

    private static bool AreManifests(string collection) => collection == Manifests;

    private DocumentCollection ManifestsOrNew(in ApplyContext context) =>
        Get(Manifests) ?? Found(Manifests, ConflictStrategy.LastWriterWins, HlcTimestamp.Zero, context);

    private void ShowManifest(DocumentCollection collection, string id, VersionSet versions, in ApplyContext context)
    {
        var version = versions.IsEmpty || versions.Latest.IsDeletion ? null : versions.Latest;
        if (version is not null)
        {
            collection.Set(version.ToDocument(id, sequence: 0));
        }
        else if (collection.Get(id) is not null)
        {
            collection.Remove(id);
        }

        blobs.Keep(id, versions);
        blobs.Show(id, version, regions.Seen > context.Time ? regions.Seen : context.Time, context);
    }
}
