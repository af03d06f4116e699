using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.Extensions.Options;

namespace Quorate.Server.Platform.Http;

/// <summary>
/// Compresses answers to reads for those who accept it. Not those to writes: they are small, and one that grants something must leave in one piece, so
/// that a caller who has gone is noticed. Not blobs, whose bytes are asked for by range and known by their digest. Not pages of the console either:
/// they have cookies and what people typed, whose lengths together would tell a listener about the cookies (BREACH).
/// </summary>
internal sealed class AnswerCompression(IServiceProvider services, IOptions<ResponseCompressionOptions> options) : ResponseCompressionProvider(services, options)
{
    /// <summary>Below that it costs more than it saves.</summary>
    private const int MinBytes = 1024;

    public static bool IsFor(HttpContext context)
    {
        var request = context.Request;
        return request.Headers.AcceptEncoding.Count > 0
            && HttpMethods.IsGet(request.Method)
            && (request.Path.StartsWithSegments("/api") || request.Path.StartsWithSegments("/openapi") || request.Path == Contracts.Routes.Metrics)
            && !request.Path.StartsWithSegments(Contracts.Routes.Blobs);
    }

    public override bool ShouldCompressResponse(HttpContext context)
    {
        // What leaves in one piece is all there by now; what is written piece by piece has not begun.
        var response = context.Response;
        return response.BodyWriter is not { CanGetUnflushedBytes: true, UnflushedBytes: > 0 and < MinBytes } && base.ShouldCompressResponse(context);
    }

    /// <returns>Null: the client takes none of the encodings, whatever else it says.</returns>
    public override ICompressionProvider? GetCompressionProvider(HttpContext context)
    {
        var provider = base.GetCompressionProvider(context);

        // The same value, but other bytes (RFC 9110 §8.8.1).
        if (provider is not null && context.Response.Headers.ETag.ToString() is ['"', ..] tag)
        {
            context.Response.Headers.ETag = "W/" + tag;
        }

        return provider;
    }
}
