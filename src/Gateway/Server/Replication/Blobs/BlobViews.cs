using Quorate.Core.StateMachine.Blobs.Manifests;

namespace Quorate.Server.Replication.Blobs;

/// <summary>Blobs in the words of the contract.</summary>
internal static class BlobViews
{
    public static BlobView Of(BlobManifest blob)
    {
        var (type, encoding) = ContentCoding.Split(blob.ContentType);
        return new BlobView(
            blob.Id, blob.Size, blob.Sha256.ToString(), blob.Chunks.Count, type, blob.Index, Times.Of(blob.CreatedAt), Times.Of(blob.ModifiedAt), encoding);
    }

    public static BlobUploadView Of(BlobUpload upload, LeaseCalendar calendar) => new(
        upload.Id,
        upload.Number,
        upload.Size,
        upload.Received,
        upload.Chunks.Count,
        BlobLimits.ChunkBytes,
        ContentCoding.Split(upload.ContentType).Type,
        Times.Of(upload.StartedAt),
        Times.Of(upload.MovedAt, calendar),
        Times.Of(upload.MovedAt.AddMs(BlobLimits.UploadPatienceMs), calendar));

    public static string ETag(BlobManifest blob) => $"\"{blob.Sha256}\"";
}
