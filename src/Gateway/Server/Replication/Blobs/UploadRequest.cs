using Microsoft.Net.Http.Headers;
using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;

namespace Quorate.Server.Replication.Blobs;

/// <summary>What a PUT of a blob brings: the whole content, or a part of it.</summary>
/// <param name="Offset">Where the content begins in the blob.</param>
/// <param name="Length">Bytes of this request; null when it does not say.</param>
/// <param name="Total">Bytes of the blob; null when nobody knows yet.</param>
/// <param name="IsPart">Whether it came with a Content-Range.</param>
internal sealed record UploadRequest(long Offset, long? Length, long? Total, bool IsPart, string ContentType)
{
    private const string DefaultType = "application/octet-stream";

    /// <summary>See <see cref="BlobUploadStartOwned"/>.</summary>
    public string? Owner { get; init; }

    /// <summary>The account, reason and fence with which the request starts an upload.</summary>
    public WriteOptions Start { get; init; } = WriteOptions.None;

    /// <summary>The upload that the request continues; null if it starts one.</summary>
    public long? Number { get; private init; }

    /// <summary>The checksums, conditions and fence that apply to the whole blob.</summary>
    public BlobTerms Terms { get; init; } = BlobTerms.None;

    /// <summary>The checksums of this part alone.</summary>
    public IReadOnlyList<Checksum> PartChecksums { get; private init; } = [];

    /// <summary>Whether the request starts a new upload.</summary>
    public bool IsFirst => Number is null;

    /// <summary>Whether the blob is complete when this request has been read to its end.</summary>
    public bool IsLast => !IsPart || (Total is { } total && Offset + (Length ?? 0) == total);

    /// <exception cref="InvalidArgumentException">A header is not valid; the field is its name.</exception>
    /// <exception cref="BadHttpRequestException">The blob would be too large.</exception>
    public static UploadRequest Read(HttpRequest request)
    {
        var contentType = ContentCoding.Join(request.ContentType ?? DefaultType, request.Headers.ContentEncoding);
        if (contentType.Length > BlobLimits.MaxContentType)
        {
            throw new InvalidArgumentException(
                HeaderNames.ContentType, $"Content-Type and Content-Encoding must have at most {BlobLimits.MaxContentType} characters in total.");
        }

        var range = request.Headers.ContentRange.ToString();
        var upload = range.Length == 0
            ? new UploadRequest(0, request.ContentLength, request.ContentLength, IsPart: false, contentType)
            : ReadPart(range, request.ContentLength, contentType);
        if (upload.Total > BlobLimits.MaxBytes)
        {
            throw TooLarge();
        }

        string[] checksums = [.. Checksum.OfWhole, .. Checksum.OfRequest];
        if (request.GetDeclaredTrailers().Intersect(checksums, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } trailer)
        {
            throw new InvalidArgumentException(
                trailer, $"{trailer} cannot be verified as a trailer. Send it as a header, or with the last part.");
        }

        var number = ReadNumber(request);
        if (number is null && upload.Offset > 0)
        {
            throw new InvalidArgumentException(
                Headers.UploadId,
                $"{Headers.UploadId} is required after the first part, so that two uploads cannot form one blob. "
                + "Send the value that the first part returned.");
        }

        // The body of a request without Content-Range is the whole blob.
        var ofWhole = upload.IsPart ? Checksum.OfWhole : checksums;
        return upload with
        {
            Number = number,
            Terms = BlobTerms.Read(request.Headers, [.. ofWhole, .. BlobTerms.ConditionHeaders]),
            PartChecksums = upload.IsPart ? BlobTerms.Read(request.Headers, Checksum.OfRequest).Checksums : [],
        };
    }

    /// <returns>Null if the request names no upload.</returns>
    /// <exception cref="InvalidArgumentException">The header is not a number.</exception>
    public static long? ReadNumber(HttpRequest request)
    {
        if (!request.Headers.TryGetValue(Headers.UploadId, out var text))
        {
            return null;
        }

        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new InvalidArgumentException(
                Headers.UploadId, $"{Headers.UploadId} must be the 'upload' that the first part returned, but is '{text}'.");
    }

    public static InvalidArgumentException WrongLength(long bytes) =>
        Invalid($"Content-Range specifies {bytes} bytes, but the body has another length.");

    public static BadHttpRequestException TooLarge() => new("The blob is too large.", StatusCodes.Status413PayloadTooLarge);

    private static UploadRequest ReadPart(string text, long? length, string contentType)
    {
        if (!ContentRangeHeaderValue.TryParse(text, out var range) || !range.Unit.Equals("bytes", StringComparison.OrdinalIgnoreCase))
        {
            throw Invalid($"Content-Range must have the form 'bytes 1048576-2097151/5000000', but is '{text}'.");
        }

        // Nothing but a question: is it complete?
        if (range.From is not { } from)
        {
            return length is 0 && range.Length is { } whole
                ? new UploadRequest(whole, 0, whole, IsPart: true, contentType)
                : throw Invalid("Content-Range 'bytes */total' requires an empty body. It completes an upload whose bytes are all durable.");
        }

        if (from % BlobLimits.ChunkBytes != 0)
        {
            throw Invalid(string.Create(CultureInfo.InvariantCulture,
                $"A part must start at a multiple of {BlobLimits.ChunkBytes} bytes. Read the upload's status, and resume at 'received'."));
        }

        var bytes = range.To!.Value - from + 1;
        return length is null || length == bytes
            ? new UploadRequest(from, bytes, range.Length, IsPart: true, contentType)
            : throw Invalid($"Content-Range specifies {bytes} bytes, but Content-Length is {length}.");
    }

    private static InvalidArgumentException Invalid(string message) => new(HeaderNames.ContentRange, message);
}
