using System.Net.Http.Headers;
using System.Security.Cryptography;

namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Bytes of one request of <see cref="UploadBlobAsync"/>, and the memory that it takes.</summary>
    public const int BlobPartBytes = 8 << 20;

    /// <summary>Writes a blob with the checksum of its content.</summary>
    /// <param name="sha256">
    /// The content's SHA-256 as 64 hexadecimal digits. The stream is then read once, and sent with one request. Null: the client computes
    /// it. It then reads a seekable stream twice, and sends any other stream in parts.
    /// </param>
    /// <exception cref="QuorateException"><c>wrong_checksum</c> or <c>upload_replaced</c>.</exception>
    public async Task<PutBlobResponse> PutBlobAsync(
        string id, Stream content, string? contentType = null, string? sha256 = null, string? reason = null, CancellationToken cancellation = default)
    {
        var target = new BlobTarget(id, contentType, reason);
        if (sha256 is null && !content.CanSeek)
        {
            await using (content)
            {
                return await UploadPartsAsync(target, content, size: null, progress: null, cancellation);
            }
        }

        if (sha256 is null)
        {
            var start = content.Position;
            sha256 = Convert.ToHexString(await SHA256.HashDataAsync(content, cancellation));
            content.Position = start;
        }

        var request = BlobRequest(target, new StreamContent(content));
        request.Headers.Add(Headers.ContentSha256, sha256);
        return await SendAsync<PutBlobResponse>(request, cancellation);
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
        long? size = content.CanSeek ? content.Length - content.Position : null;
        return UploadPartsAsync(new BlobTarget(id, contentType, reason, condition), content, size, progress, cancellation);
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
        BlobUploadView? upload = null;
        for (var from = 0L; ; from += buffer.Length)
        {
            var wanted = (int)Math.Min(buffer.Length, (size ?? long.MaxValue) - from);
            var length = await content.ReadAtLeastAsync(
                buffer.AsMemory(0, wanted), wanted, throwOnEndOfStream: size is not null, cancellation);
            var total = length < wanted ? from + length : size;
            var isLast = from + length == total;
            whole.AppendData(buffer, 0, length);
            var request = BlobRequest(target, new ByteArrayContent(buffer, 0, length));
            if (upload is not null || !isLast)
            {
                var digest = Convert.ToBase64String(SHA256.HashData(buffer.AsSpan(0, length)));
                request.Content!.Headers.ContentRange = RangeOf(from, length, total);
                request.Content.Headers.TryAddWithoutValidation(Headers.ContentDigest, $"sha-256=:{digest}:");
            }

            if (upload is not null)
            {
                request.Headers.Add(Headers.UploadId, Text(upload.Upload));
            }

            if (isLast)
            {
                request.Headers.Add(Headers.ContentSha256, Convert.ToHexString(whole.GetCurrentHash()));
                var committed = await SendAsync<PutBlobResponse>(request, cancellation);
                progress?.Report(committed.Size);
                return committed;
            }

            upload = await SendAsync<BlobUploadView>(request, cancellation);
            progress?.Report(upload.Received);
        }
    }

    private sealed record BlobTarget(
        string Id, string? ContentType, string? Reason, (string Header, string Value)? Condition = null);
}
