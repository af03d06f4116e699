using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Documents.Versions;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Quorate.Server.Replication.Blobs;

/// <summary>The problems of blobs.</summary>
internal static class BlobProblems
{
    public static readonly ProblemKind BlobNotFound = new(ErrorCodes.BlobNotFound, Status404NotFound, "The blob does not exist");
    public static readonly ProblemKind UploadNotFound = new(ErrorCodes.UploadNotFound, Status404NotFound, "The upload does not exist");
    public static readonly ProblemKind UploadMismatch = new(ErrorCodes.UploadMismatch, Status409Conflict, "The request does not continue the upload", ("received", typeof(long)));
    public static readonly ProblemKind RangeNotSatisfiable = new(ErrorCodes.RangeNotSatisfiable, Status416RangeNotSatisfiable, "The range is outside the blob");
    public static readonly ProblemKind Checksum = new(ErrorCodes.WrongChecksum, Status422UnprocessableEntity, "The content does not match its checksum", ("actual", typeof(string)));
    public static readonly ProblemKind BlobNotHereYet = new(
        ErrorCodes.BlobNotHereYet, Status503ServiceUnavailable, "The blob is still being transferred from another region",
        ApiProblems.RetryAfter, ("received", typeof(long)), ("size", typeof(long)), ("region", typeof(string)));

    public static readonly ProblemKind ContentMissing = new(
        ErrorCodes.BlobContentMissing, Status503ServiceUnavailable, "No node has the content of the blob");
    public static readonly ProblemKind UploadReplaced = new(
        ErrorCodes.UploadReplaced, Status409Conflict, "Another upload replaced this one");
    public static readonly ProblemKind BlobChanged = new(
        ErrorCodes.BlobChanged, Status412PreconditionFailed, "The blob does not have the expected content",
        ("sha256", typeof(string)));

    public static readonly ProblemResult ReplacedUpload = new(
        UploadReplaced,
        "This upload is no longer in progress. Another upload of the blob replaced it, or it has ended. If you repeated "
            + "its last part, it may be complete, so compare the blob's SHA-256. Otherwise start again from byte 0.");

    private const int ArrivalRetryMs = 1000;

    public static ProblemResult NoBlob => new(BlobNotFound, "There is no blob with this id.");

    public static ProblemResult? Of(CommandResult result, LeaseCalendar calendar) => result switch
    {
        BlobResult.NotFound => NoBlob,
        BlobResult.UploadUnknown => new(
            UploadNotFound,
                "This upload is not in progress: it was never started, or it was completed, aborted or replaced by another upload of the same blob."),
        BlobResult.Changed changed => Changed(changed.Current),
        BlobResult.UploadMismatch mismatch => Mismatch((long)mismatch.Chunks * BlobLimits.ChunkBytes),
        BlobResult.LimitReached limit => new(ApiProblems.LimitReached, $"There are already {limit.Limit} {limit.What}. Delete blobs or abort uploads first."),
        _ => null,
    };

    /// <summary>Another region wrote the blob, and not all of it has come yet.</summary>
    public static ProblemResult NotHereYet(BlobArrival arrival) => new ProblemResult(
            BlobNotHereYet, $"The blob was written in {WriterId.RegionOf(arrival.Region)}, and its content is still being transferred. Read it there, or retry later.")
        {
            RetryAfterMs = ArrivalRetryMs,
        }
        .With("received", arrival.Received)
        .With("size", arrival.Content.Size)
        .With("region", WriterId.RegionOf(arrival.Region));

    public static ProblemResult Missing(string id) => new(
        ContentMissing,
        $"No reachable node has all the content of the blob '{id}'. Start the nodes that are down, or upload the blob again, "
        + "or delete it. After the restore of a partial backup, copy the 'chunks' directory of a former node.");

    public static ProblemResult NotCopiedYet(long received, long size)
    {
        const string Detail = "This read replica is still copying the blob. Read it at the source, or retry later.";
        var problem = new ProblemResult(BlobNotHereYet, Detail) { RetryAfterMs = ArrivalRetryMs };
        return problem.With("received", received).With("size", size);
    }

    /// <param name="received">Where the upload goes on.</param>
    public static ProblemResult Mismatch(long received) => new ProblemResult(
            UploadMismatch,
                $"{received} bytes of the upload are durable. Resume from there with the same total, or restart with a request without Content-Range.")
        .With("received", received);

    /// <param name="outcome">What became of the upload.</param>
    public static ProblemResult WrongChecksum((Checksum Expected, string Actual) mismatch, string outcome)
    {
        var (expected, actual) = mismatch;
        var detail = $"The {expected.Algorithm.Name} hash of the received content is {actual}, which does not match {expected.Header}. {outcome}";
        return new ProblemResult(Checksum, detail) { Field = expected.Header }.With("actual", actual);
    }

    public static ProblemResult Changed(Digest? current)
    {
        const string Outcome = "The condition does not hold, so nothing was changed.";
        if (current is null)
        {
            return new ProblemResult(BlobChanged, $"The blob does not exist. {Outcome}");
        }

        return new ProblemResult(BlobChanged, $"The blob has the SHA-256 {current}. {Outcome}").With("sha256", current.ToString());
    }
}
