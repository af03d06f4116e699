using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Http;

/// <summary>
/// Answers 304 to whoever has the version already (RFC 9110 §13.1.2), for every read whose answer has an ETag. Tags are compared weakly, as the
/// RFC has it there: a proxy that compresses makes weak ones of ours. Blobs compare by themselves, before they read any content.
/// </summary>
internal sealed class NotModified(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        return request.Headers.IfNoneMatch.Count > 0
            && (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
            && context.GetEndpoint()?.Metadata.GetOrderedMetadata<ResponseHeaderDoc>().Any(header => header.Name == HeaderNames.ETag) == true
            && !request.Path.StartsWithSegments(Contracts.Routes.Blobs)
                ? CompareAsync(context)
                : next(context);
    }

    /// <summary>Sends this response in full, and keeps it out of caches: its ETag does not cover all of it.</summary>
    public static void Bypass(HttpResponse response)
    {
        response.Headers.CacheControl = "no-store";
        response.HttpContext.Items[typeof(NotModified)] = true;
    }

    private async Task CompareAsync(HttpContext context)
    {
        var (response, body) = (context.Response, context.Features.GetRequiredFeature<IHttpResponseBodyFeature>());
        using var held = new HeldBody();
        context.Features.Set<IHttpResponseBodyFeature>(held);
        try
        {
            await next(context);
        }
        finally
        {
            context.Features.Set(body);
        }

        var isBypassed = context.Items.ContainsKey(typeof(NotModified));
        if (response.StatusCode == StatusCodes.Status200OK && !isBypassed && IsKnown(context.Request, response))
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            response.ContentType = null;
            return;
        }

        await held.SendToAsync(body.Writer, context.RequestAborted);
    }

    private static bool IsKnown(HttpRequest request, HttpResponse response) =>
        EntityTagHeaderValue.TryParse(response.Headers.ETag.ToString(), out var current)
        && request.GetTypedHeaders().IfNoneMatch.Any(tag => tag.Equals(EntityTagHeaderValue.Any) || tag.Compare(current, useStrongComparison: false));
}
