using Quorate.Core.StateMachine.Blobs.Manifests;

namespace Quorate.Server.Replication.Blobs;

/// <summary>
/// Decides whether a part belongs to the upload in progress. Otherwise the parts of two uploads could form one blob.
/// </summary>
/// <param name="Current">Null if the blob has no upload in progress.</param>
internal sealed record UploadMatch(BlobUpload? Current)
{
    public static UploadMatch Of(ClusterState state, string id) => new(state.Blobs.GetUpload(id));

    /// <returns>Null if the part continues the upload in progress.</returns>
    public Refusal? Refuse(UploadRequest part)
    {
        if (Current is null || part.Number != Current.Number)
        {
            return BlobProblems.ReplacedUpload;
        }

        return Continues(part, Current)
            && Fits(part, Current) ? null : new Refusal(BlobProblems.Mismatch(Current.Received));
    }

    /// <summary>
    /// An upload of unknown size counts its last chunk as a whole one. The empty request that completes it has the true
    /// size, which <see cref="BlobUploader.CatchUpAsync"/> verifies.
    /// </summary>
    private static bool Continues(UploadRequest part, BlobUpload upload) =>
        upload.Received == part.Offset || (part.Length == 0 && upload.Chunks.Count == BlobLimits.ChunksOf(part.Offset));

    private static bool Fits(UploadRequest part, BlobUpload upload) =>
        part.Total is null || upload.Size is null || part.Total == upload.Size;
}
