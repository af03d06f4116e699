using Microsoft.AspNetCore.Routing;

namespace Quorate.Server.Platform.Http;

/// <summary>Answers OPTIONS with the methods of a path (RFC 9110 §9.3.7). Routing knows them: it names them when a method is none of them.</summary>
internal sealed class AllowedMethods(RequestDelegate next)
{
    public Task InvokeAsync(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<IHttpMethodMetadata>() is null ? AnswerAsync(context) : next(context);

    private async Task AnswerAsync(HttpContext context)
    {
        await next(context);
        var response = context.Response;
        if (response is { HasStarted: false, StatusCode: StatusCodes.Status405MethodNotAllowed })
        {
            response.Headers.Allow = $"{response.Headers.Allow}, {HttpMethods.Options}";
            response.StatusCode = HttpMethods.IsOptions(context.Request.Method) ? StatusCodes.Status204NoContent : response.StatusCode;
        }
    }
}
