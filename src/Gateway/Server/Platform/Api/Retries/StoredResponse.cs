using Microsoft.AspNetCore.Http.Features;

namespace Quorate.Server.Platform.Api.Retries;

/// <summary>
/// Honors the <c>Idempotency-Key</c> of a write by storing its response. An error is not stored, so that its retry is a
/// new attempt. As endpoint metadata, it tells <see cref="RetryGuard"/> where to store the response.
/// </summary>
/// <param name="MaxBodyBytes">A longer body is not stored, and its retry is refused.</param>
internal sealed record StoredResponse(bool IsInGateway, int MaxBodyBytes)
{
    public static readonly StoredResponse InCluster = new(IsInGateway: false, MaxBodyBytes: 64 << 10);

    /// <summary>For a write that affects only this process, and must work without a quorum.</summary>
    public static readonly StoredResponse InGateway = InCluster with { IsInGateway = true };

    /// <summary>For a response with an attached system's data, which must not reach the log and the backups.</summary>
    public static readonly StoredResponse WithoutBody = InCluster with { MaxBodyBytes = 0 };

    public async Task RunAsync(HttpContext context, RequestDelegate handler)
    {
        var request = context.Request;
        var canonical = await RequestDigest.CanonicalBodyAsync(context);
        object?[] identity = [request.Method, request.Path + request.QueryString, canonical];
        byte[]? own = null;
        Response response;
        if (IsInGateway)
        {
            response = await IdempotentWrite.RunInGatewayAsync<Response>(context, identity, AttemptAsync, IsSuccess);
        }
        else
        {
            response = await IdempotentWrite.RunAsync<Response>(context, identity, AttemptAsync, IsSuccess);
        }

        if (own is null)
        {
            Restore(response, context.Response);
        }

        var body = own ?? response.Body!;
        if (body.Length > 0)
        {
            await context.Response.BodyWriter.WriteAsync(body, context.RequestAborted);
        }

        async Task<Response> AttemptAsync(Response? earlier)
        {
            // The claim has used the key, so the handler's commands must not.
            request.Headers.Remove(Headers.IdempotencyKey);
            own = await CaptureAsync(context, handler);
            var sent = context.Response;
            return new(sent.StatusCode, sent.ContentType, sent.Headers.Location, own.Length <= MaxBodyBytes ? own : null);
        }
    }

    private static bool IsSuccess(Response response) => response.Status < StatusCodes.Status400BadRequest;

    /// <summary>Holds the body back, so that the outcome is stored before the caller sees it.</summary>
    private static async Task<byte[]> CaptureAsync(HttpContext context, RequestDelegate handler)
    {
        var original = context.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        using var buffer = new MemoryStream();
        var capture = new StreamResponseBodyFeature(buffer);
        context.Features.Set<IHttpResponseBodyFeature>(capture);
        try
        {
            await handler(context);
            await capture.CompleteAsync();
            return buffer.ToArray();
        }
        finally
        {
            context.Features.Set(original);
        }
    }

    private static void Restore(Response stored, HttpResponse response)
    {
        if (stored.Body is null)
        {
            throw new RefusedRequestException(ApiProblems.ResultNotRetained());
        }

        response.StatusCode = stored.Status;
        response.ContentType = stored.ContentType;
        response.Headers.Location = stored.Location;
    }

    private sealed record Response(int Status, string? ContentType, string? Location, byte[]? Body);
}
