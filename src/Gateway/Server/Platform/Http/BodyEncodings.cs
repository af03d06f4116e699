using Microsoft.Net.Http.Headers;

namespace Quorate.Server.Platform.Http;

/// <summary>
/// Bodies that come compressed are unpacked before anybody reads them, and what comes out is what counts for all limits. Those of blobs stay as they
/// are. An encoding that is unknown is refused, and so is a type that stands for many: it says nothing about the body.
/// </summary>
internal static class BodyEncodings
{
    private const string Known = "gzip, deflate, br";

    public static void UseBodyEncodings(this IApplicationBuilder app)
    {
        app.UseWhen(
            context => context.Request.ContentType is { } type && type.Contains('*') && type.Split(';')[0].Contains('*'),
            branch => branch.Run(context => new ProblemResult(
                ApiProblems.UnsupportedMediaType, $"Content-Type must name the type of the body, but is '{context.Request.ContentType}'.")
            {
                Field = HeaderNames.ContentType,
            }.ExecuteAsync(context)));
        app.UseWhen(IsEncoded, branch =>
        {
            branch.UseRequestDecompression();
            branch.Use(BeginAsync);
        });
    }

    private static bool IsEncoded(HttpContext context) =>
        context.Request.Headers.ContentEncoding is { Count: > 0 } encoding
        && !encoding.ToString().Equals("identity", StringComparison.OrdinalIgnoreCase)
        && !context.Request.Path.StartsWithSegments(Contracts.Routes.Blobs);

    private static Task BeginAsync(HttpContext context, RequestDelegate next)
    {
        var request = context.Request;
        if (request.Headers.ContentEncoding.Count > 0)
        {
            context.Response.Headers.AcceptEncoding = Known;
            return new ProblemResult(
                ApiProblems.UnsupportedMediaType, $"Content-Encoding must be one of {Known}, but is '{request.Headers.ContentEncoding}'.")
            {
                Field = HeaderNames.ContentEncoding,
            }.ExecuteAsync(context);
        }

        // It was that of the packed bytes.
        request.ContentLength = null;
        return next(context);
    }
}
