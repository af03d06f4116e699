using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http.Features;
using Quorate.Core.Codec;

namespace Quorate.Server.Platform.Api.Retries;

/// <summary>
/// Identifies a write as its caller sent it. The cluster recognizes a retry by it, even if the handler builds another
/// command each time: from a new secret, from the clock, or from state that it has read.
/// </summary>
internal sealed record RequestDigest(long Value)
{
    /// <summary>
    /// The frequent writes, whose commands depend only on their requests. They are spared the cost of a digest.
    /// </summary>
    private static readonly PathString[] PlainRoutes =
    [
        Routes.Kv, Routes.Batch, Routes.Transactions, Routes.Counters, Routes.Locks, Routes.Queues, Routes.Events,
        Routes.Cache, Routes.Procedures, Routes.Blobs,
    ];

    public static long? Of(HttpContext context) => context.Features.Get<RequestDigest>()?.Value;

    /// <summary>Gives each retryable request its digest before the handler runs.</summary>
    public static RequestDelegate Before(RequestDelegate handler)
    {
        return context => IsNeeded(context.Request) ? NoteAndRunAsync(context) : handler(context);

        async Task NoteAndRunAsync(HttpContext context)
        {
            await NoteAsync(context);
            await handler(context);
        }
    }

    /// <summary>Call it before the body is changed. Later calls have no effect.</summary>
    public static async Task NoteAsync(HttpContext context)
    {
        var request = context.Request;
        if (!IsRetryable(request) || Of(context) is not null)
        {
            return;
        }

        // Backups contain the digest, so it must not allow a password to be guessed.
        var hasSecrets = context.GetEndpoint()?.Metadata.GetMetadata<HasSecrets>() is not null;
        object?[] identity =
        [
            request.Method, request.Path + request.QueryString, request.Headers.IfMatch.ToString(),
            request.Headers.IfNoneMatch.ToString(), hasSecrets ? null : await CanonicalBodyAsync(context),
        ];
        var hash = SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(identity));
        context.Features.Set(new RequestDigest(BinaryPrimitives.ReadInt64LittleEndian(hash)));
    }

    /// <summary>Reads the body, and leaves a copy for the handler.</summary>
    public static async Task<byte[]> CanonicalBodyAsync(HttpContext context)
    {
        var reader = context.Request.BodyReader;
        var body = await JsonBody.ReadAllAsync(reader, context.RequestAborted);
        var bytes = body.ToArray();
        reader.AdvanceTo(body.End);
        context.Request.Body = new MemoryStream(bytes, writable: false);
        context.Features.Set<IRequestBodyPipeFeature>(new RequestBodyPipeFeature(context));
        return JsonValues.Canonical(bytes);
    }

    private static bool IsRetryable(HttpRequest request) =>
        request.Headers.ContainsKey(Headers.IdempotencyKey) || request.Headers.ContainsKey(Headers.Sequence);

    private static bool IsNeeded(HttpRequest request)
    {
        if (!IsRetryable(request))
        {
            return false;
        }

        foreach (var route in PlainRoutes)
        {
            if (request.Path.StartsWithSegments(route))
            {
                return false;
            }
        }

        return true;
    }
}
