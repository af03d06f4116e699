using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Primitives;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Admits long positions, which have an offset for each partition of a topic. Kestrel has one limit for all requests, so the
/// limit is raised, and this filter applies Kestrel's defaults to everything else.
/// </summary>
internal sealed class RequestHeadLimits : IStartupFilter
{
    public const int MaxLine = 8 << 10;

    /// <summary>The size of Kestrel's request buffer, which is the most that it allows.</summary>
    private const int MaxWithPosition = 1 << 20;
    private const int MaxHeaders = 32 << 10;

    public static void Raise(KestrelServerLimits limits)
    {
        limits.MaxRequestLineSize = MaxWithPosition;
        limits.MaxRequestHeadersTotalSize = MaxWithPosition;
        limits.Http2.MaxRequestHeaderFieldSize = MaxWithPosition;
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(CheckAsync));

    private static Task CheckAsync(HttpContext context, RequestDelegate next)
    {
        if (IsLineTooLong(context.Request))
        {
            var detail = $"The path and the query can have at most {MaxLine >> 10} KiB together.";
            return new ProblemResult(ApiProblems.UriTooLong, detail).ExecuteAsync(context);
        }

        if (HeaderLength(context.Request) > MaxHeaders)
        {
            var detail = $"The headers can have at most {MaxHeaders >> 10} KiB together, including cookies.";
            return new ProblemResult(ApiProblems.HeadersTooLarge, detail).ExecuteAsync(context);
        }

        return next(context);
    }

    private static bool IsLineTooLong(HttpRequest request)
    {
        var path = request.Path.Value?.Length ?? 0;
        return path + (request.QueryString.Value?.Length ?? 0) > MaxLine
            && path + request.Query.Where(each => each.Key is not ("position" or "until")).Sum(LengthOf) > MaxLine;
    }

    private static int HeaderLength(HttpRequest request)
    {
        var length = 0;
        foreach (var header in request.Headers)
        {
            length += header.Key.Equals("Last-Event-ID", StringComparison.OrdinalIgnoreCase) ? 0 : LengthOf(header);
        }

        return length;
    }

    private static int LengthOf(KeyValuePair<string, StringValues> field) =>
        field.Key.Length + field.Value.ToString().Length;
}
