using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;

namespace Quorate.Gateway.Blobs;

/// <summary>
/// Decides whether a part belongs to the upload in progress. Otherwise the parts of two uploads could form one blob.
/// </summary>
/// <param name="Current">Null if the blob has no upload in progress.</param>
/// <param name="Replaced">Recently replaced uploads, whose callers may not know that yet.</param>
internal sealed record UploadMatch(BlobUpload? Current, IReadOnlyList<BlobUpload> Replaced)
{
    public static UploadMatch Of(ClusterState state, string id) => new(state.Blobs.GetUpload(id), state.Blobs.ReplacedUploads(id));

    /// <returns>Null if the part continues the upload in progress.</returns>
    public Refusal? Refuse(UploadRequest part)
    {
        if (Current is null || (part.Number is not null && part.Number != Current.Number))
        {
            return Lost(part);
        }

        if (part.Number is null && Replaced.Any(replaced => MayBelongTo(replaced, part, Current)))
        {
            return IsOtherAccount(Current, part) ? BlobProblems.ReplacedUpload : BlobProblems.AmbiguousPart;
        }

        return Continues(part, Current)
            && Fits(part, Current) ? null : new Refusal(BlobProblems.Mismatch(Current.Received));
    }

    /// <summary>The error for a request whose upload is no longer in progress.</summary>
    public Refusal Lost(UploadRequest part)
    {
        var wasReplaced = part.Number is not null || Current is not null || Replaced.Count > 0;
        return wasReplaced ? new Refusal(BlobProblems.ReplacedUpload) : new Refusal(new BlobResult.UploadUnknown());
    }

    /// <summary>
    /// An upload of unknown size counts its last chunk as a whole one. The empty request that completes it has the true
    /// size, which <see cref="BlobUploader.CatchUpAsync"/> verifies.
    /// </summary>
    private static bool Continues(UploadRequest part, BlobUpload upload) =>
        upload.Received == part.Offset || (part.Length == 0 && upload.Chunks.Count == BlobLimits.ChunksOf(part.Offset));

    private static bool IsOtherAccount(BlobUpload upload, UploadRequest part) =>
        upload.Owner is not null && part.Owner is not null && upload.Owner != part.Owner;

    private static bool Fits(UploadRequest part, BlobUpload upload) =>
        part.Total is null || upload.Size is null || part.Total == upload.Size;

    /// <summary>Whether a part that names no upload could continue a replaced one, and so mix two contents unnoticed.</summary>
    private static bool MayBelongTo(BlobUpload replaced, UploadRequest part, BlobUpload current)
    {
        if (IsOtherAccount(replaced, part))
        {
            return false;
        }

        // This account's own upload was replaced, so the part is not meant for that of the other account.
        if (replaced.Owner is not null && IsOtherAccount(current, part))
        {
            return true;
        }

        if (!Fits(part, replaced) || (part.ContentType == current.ContentType && part.ContentType != replaced.ContentType))
        {
            return false;
        }

        // A caller that restarts its own upload sends the same chunks again.
        if (replaced.Chunks.StartsWith(current.Chunks, 0))
        {
            return false;
        }

        // A checksum of the whole exposes any mixture before it is stored.
        var stored = BlobTerms.Of(current).Checksums;
        if (stored.Count == 0)
        {
            return !part.IsLast || part.Terms.Checksums.Count == 0;
        }

        return part.Terms.Checksums.Any(sent => stored.Exists(kept => kept.Algorithm == sent.Algorithm && kept.Hex != sent.Hex));
    }
}
