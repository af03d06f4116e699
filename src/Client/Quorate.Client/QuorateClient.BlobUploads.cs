using System.Net.Http.Headers;
using System.Security.Cryptography;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Bytes of one request of <see cref="UploadBlobAsync"/>, and the memory that it takes.</summary>
    public const int BlobPartBytes = 8 << 20;

    /// <summary>Writes the rest of a stream as a blob, in parts, and disposes of the stream.</summary>
    /// <param name="sha256">
    /// The SHA-256 that the content must have, as 64 hexadecimal digits. Null: the client computes it.
    /// </param>
    /// <exception cref="QuorateException"><c>wrong_checksum</c> or <c>upload_replaced</c>.</exception>
    public async Task<PutBlobResponse> PutBlobAsync(
        string id, Stream content, string? contentType = null, string? sha256 = null, string? reason = null, CancellationToken cancellation = default)
    {
        await using (content)
        {
            var target = new BlobTarget(id, contentType, reason) { Sha256 = sha256 };
            return await UploadPartsAsync(target, content, RemainingOf(content), progress: null, cancellation);
        }
    }

    /// <summary>Writes a blob in parts of <see cref="BlobPartBytes"/>, with the checksums of each part and of the whole.</summary>
    /// <param name="content">Read once, from its current position.</param>
    /// <param name="size">The number of bytes to read.</param>
    /// <param name="progress">Receives the number of durable bytes.</param>
    /// <exception cref="EndOfStreamException">The stream had fewer bytes.</exception>
    /// <exception cref="QuorateException"><c>upload_replaced</c>: another upload of this blob began meanwhile.</exception>
    public Task<PutBlobResponse> UploadBlobAsync(
        string id, Stream content, long size, string? contentType = null, string? reason = null, IProgress<long>? progress = null, CancellationToken cancellation = default) =>
        UploadPartsAsync(new BlobTarget(id, contentType, reason), content, size, progress, cancellation);

    /// <summary>Writes a blob in parts, but only if the stored blob has not changed since the caller read it.</summary>
    /// <param name="content">Read once, from its current position to its end.</param>
    /// <param name="expectedSha256">The SHA-256 that the stored blob must have. Null: the blob must not exist.</param>
    /// <param name="progress">Receives the number of durable bytes.</param>
    /// <exception cref="QuorateException">
    /// <c>blob_changed</c>, with the stored blob's <c>sha256</c>, or <c>upload_replaced</c>.
    /// </exception>
    public Task<PutBlobResponse> ReplaceBlobAsync(
        string id,
        Stream content,
        string? expectedSha256,
        string? contentType = null,
        string? reason = null,
        IProgress<long>? progress = null,
        CancellationToken cancellation = default)
    {
        var condition = expectedSha256 is null ? ("If-None-Match", "*") : ("If-Match", $"\"{expectedSha256}\"");
        var target = new BlobTarget(id, contentType, reason, condition);
        return UploadPartsAsync(target, content, RemainingOf(content), progress, cancellation);
    }

    private static long? RemainingOf(Stream content) =>
        content.CanSeek ? Math.Max(0, content.Length - content.Position) : null;

    /// <summary>Whether an attempt whose response was lost has already delivered the bytes up to an offset.</summary>
    private static bool HasReceived(QuorateException error, long end)
    {
        if (error.Code != ErrorCodes.UploadMismatch || error.Problem.Extensions is not { } members)
        {
            return false;
        }

        return members.TryGetValue("received", out var received) && received.GetInt64() >= end;
    }

    private static HttpRequestMessage BlobRequest(BlobTarget target, HttpContent content)
    {
        var request = Request(HttpMethod.Put, Routes.Blob(target.Id), reason: target.Reason);
        request.Content = content;
        if (!string.IsNullOrEmpty(target.ContentType))
        {
            content.Headers.TryAddWithoutValidation("Content-Type", target.ContentType);
        }

        if (target.Condition is { } condition)
        {
            request.Headers.TryAddWithoutValidation(condition.Header, condition.Value);
        }

        return request;
    }

    /// <param name="total">Null while the size of the blob is unknown.</param>
    private static ContentRangeHeaderValue RangeOf(long from, int length, long? total)
    {
        if (total is not { } size)
        {
            return new ContentRangeHeaderValue(from, from + length - 1);
        }

        return length == 0 ? new ContentRangeHeaderValue(size) : new ContentRangeHeaderValue(from, from + length - 1, size);
    }

    /// <param name="size">Null: the stream is read to its end.</param>
    private async Task<PutBlobResponse> UploadPartsAsync(
        BlobTarget target, Stream content, long? size, IProgress<long>? progress, CancellationToken cancellation)
    {
        using var whole = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[Math.Min(size ?? BlobPartBytes, BlobPartBytes)];
        for (var from = 0L; ; from += buffer.Length)
        {
            var wanted = (int)Math.Min(buffer.Length, (size ?? long.MaxValue) - from);
            var length = await content.ReadAtLeastAsync(
                buffer.AsMemory(0, wanted), wanted, throwOnEndOfStream: size is not null, cancellation);
            var total = length < wanted ? from + length : size;
            var part = new BlobPart(buffer, length, from, total);
            whole.AppendData(buffer, 0, length);
            if (part.End == total)
            {
                var sha256 = target.Sha256 ?? Convert.ToHexString(whole.GetCurrentHash());
                var committed = await SendLastPartAsync(target, part, sha256, cancellation);
                progress?.Report(committed.Size);
                return committed;
            }

            target = await SendPartAsync(target, part, cancellation);
            progress?.Report(part.End);
        }
    }

    /// <returns>The target with the upload that the following parts continue.</returns>
    private async Task<BlobTarget> SendPartAsync(BlobTarget target, BlobPart part, CancellationToken cancellation)
    {
        try
        {
            var upload = await SendAsync<BlobUploadView>(PartRequest(target, part), cancellation);
            return target with { Upload = upload.Upload };
        }
        catch (QuorateException error) when (HasReceived(error, part.End))
        {
            return target;
        }
    }

    private async Task<PutBlobResponse> SendLastPartAsync(
        BlobTarget target, BlobPart part, string sha256, CancellationToken cancellation)
    {
        var request = PartRequest(target, part);
        request.Headers.Add(Headers.ContentSha256, sha256);
        try
        {
            return await SendAsync<PutBlobResponse>(request, cancellation);
        }
        catch (QuorateException error) when (part.Length > 0 && HasReceived(error, part.End))
        {
            return await SendLastPartAsync(target, part with { From = part.End, Length = 0 }, sha256, cancellation);
        }
        catch (QuorateException error) when (
            Repetition.WasRepeated(request) && error.Problem.Status is 404 or 409 or 412 or 422)
        {
            // The earlier attempt may have stored the blob. Its upload has then ended, and its condition is outdated.
            var stored = await FindStoredAsync(target.Id, sha256, cancellation);
            if (stored is null || error.Code == ErrorCodes.StaleToken)
            {
                throw;
            }

            return stored;
        }
    }

    private async Task<PutBlobResponse?> FindStoredAsync(string id, string sha256, CancellationToken cancellation)
    {
        var page = await ListBlobsAsync(id, limit: 1, cancellation: cancellation);
        if (page.Items is not [var blob] || blob.Id != id
            || !blob.Sha256.Equals(sha256, StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        return new PutBlobResponse(
            id, blob.Size, blob.Sha256, blob.Chunks, blob.Index, blob.CreatedAt == blob.ModifiedAt);
    }

    private static HttpRequestMessage PartRequest(BlobTarget target, BlobPart part)
    {
        var content = new ByteArrayContent(part.Buffer, 0, part.Length);
        var request = BlobRequest(target, content);
        Repetition.MarkAsBlobPart(request);
        if (target.Upload is not null || part.End != part.Total)
        {
            var digest = Convert.ToBase64String(SHA256.HashData(part.Buffer.AsSpan(0, part.Length)));
            content.Headers.ContentRange = RangeOf(part.From, part.Length, part.Total);
            content.Headers.TryAddWithoutValidation(Headers.ContentDigest, $"sha-256=:{digest}:");
        }

        if (target.Upload is not null)
        {
            request.Headers.Add(Headers.UploadId, Text(target.Upload));
        }

        return request;
    }

    private sealed record BlobTarget(
        string Id, string? ContentType, string? Reason, (string Header, string Value)? Condition = null)
    {
        /// <summary>The checksum that the caller expects.</summary>
        public string? Sha256 { get; init; }

        /// <summary>The upload that the first part started.</summary>
        public long? Upload { get; init; }
    }

    /// <param name="Total">Null while the size of the blob is unknown.</param>
    private sealed record BlobPart(byte[] Buffer, int Length, long From, long? Total)
    {
        public long End => From + Length;
    }
}
