using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;

namespace Quorate.Server.Replication.Blobs;

/// <summary>An upload with an <c>Idempotency-Key</c>. The key belongs to the command that commits the blob.</summary>
internal static class KeyedUpload
{
    private const int BufferBytes = 64 << 10;

    /// <returns>Null if the request has no key.</returns>
    /// <exception cref="InvalidArgumentException">The request is a part of an upload.</exception>
    public static async Task<string?> KeyOfAsync(HttpContext context, UploadRequest request)
    {
        if (!context.Request.Headers.ContainsKey(Headers.IdempotencyKey))
        {
            return null;
        }

        if (request.IsPart)
        {
            throw new InvalidArgumentException(
                Headers.IdempotencyKey,
                $"A part cannot have an {Headers.IdempotencyKey}. {Headers.UploadId} and its offset make its retry safe.");
        }

        return (await WriteHeaders.ReadAsync(context)).Options.IdempotencyKey;
    }

    /// <summary>
    /// Returns the first result of a known key, and null for a new key. The body is only hashed, so that a retry neither
    /// replaces an upload in progress nor fails its own condition.
    /// </summary>
    public static async Task<UploadOutcome?> RepeatAsync(
        string id, UploadRequest request, Stream body, string? key, ClusterClient cluster, CancellationToken cancel)
    {
        if (key is null || !await cluster.ReadAsync(state => state.Retries.Knows(key), cancel))
        {
            return null;
        }

        var (size, sha256) = await HashAsync(body, cancel);
        var put = new BlobPut(id, size, sha256, ChunkList.Empty, "") { Conditions = request.Terms.Conditions };
        var first = cluster.Peek(state => state.Remembered(new CommandEnvelope(default, put, IdempotencyKey: key)));
        if (first is not BlobResult.Written written)
        {
            return new(null, null, new Refusal(first ?? new CommandResult.ResultUnavailable()));
        }

        var chunks = BlobLimits.ChunksOf(size);
        return new(new PutBlobResponse(id, size, sha256.ToString(), chunks, written.Index, written.Created), null, null);
    }

    private static async Task<(long Size, Digest Sha256)> HashAsync(Stream body, CancellationToken cancel)
    {
        using var hashes = new ContentHashes([]);
        var buffer = new byte[BufferBytes];
        var size = 0L;
        while (size <= BlobLimits.MaxBytes)
        {
            var read = await body.ReadAsync(buffer, cancel);
            if (read == 0)
            {
                return (size, hashes.Sha256);
            }

            hashes.Append(buffer.AsSpan(0, read));
            size += read;
        }

        throw UploadRequest.TooLarge();
    }
}
