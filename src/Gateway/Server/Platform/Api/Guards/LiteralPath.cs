using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http.Features;

namespace Quorate.Server.Platform.Api.Guards;

/// <summary>
/// Keys and names are path segments and may hold any character. The server decodes a path before it is routed, all but <c>%2F</c>,
/// so that afterwards <c>a%2Fb</c> (the key <c>a/b</c>) and <c>a%252Fb</c> (the key <c>a%2Fb</c>) look the same, and the segments
/// <c>.</c> and <c>..</c> are gone. Under <c>/api</c> and <c>/_api</c> the path is therefore routed as the client wrote it, and
/// <see cref="SegmentName"/> is the only place that decodes. A path that ends with a slash leads nowhere: clients resolve
/// <c>docs/..</c> to it, and mean something else than what is there.
/// </summary>
internal sealed partial class LiteralPath(RequestDelegate next)
{
    private const string Root = "/api/";
    private const string SyncRoot = "/_api/";

    private static ProblemResult SlashAtTheEnd => new(
        ApiProblems.NotFound, "API paths do not end with a slash. A name may be missing, or may be '.' or '..', which HTTP clients remove from the path.");

    public Task InvokeAsync(HttpContext context)
    {
        var decoded = context.Request.Path.Value;
        var written = PathOf(context.Features.Get<IHttpRequestFeature>()?.RawTarget);
        if (context.Request.PathBase.Value is { Length: > 0 } pathBase && written.StartsWith(pathBase) && written[pathBase.Length..] is ['/', ..] rest)
        {
            written = rest;
        }

        if ((IsApi(written) || IsApi(decoded)) && written.StartsWith('/') && !written.SequenceEqual(decoded))
        {
            // Marked, so that a dot segment is not resolved when the request is forwarded to another region.
            context.Request.Path = new PathString(DotSegment().Replace(written.ToString(), dots => Routes.Segment(Uri.UnescapeDataString(dots.Value))));
        }

        return IsApi(context.Request.Path.Value) && context.Request.Path.Value!.EndsWith('/') ? SlashAtTheEnd.ExecuteAsync(context) : next(context);
    }

    [GeneratedRegex(@"(?<=/)(\.|%2[eE]){1,2}(?=/|$)")]
    private static partial Regex DotSegment();

    private static bool IsApi(ReadOnlySpan<char> path) => path.StartsWith(Root, StringComparison.OrdinalIgnoreCase) || path.StartsWith(SyncRoot, StringComparison.OrdinalIgnoreCase);

    /// <summary>The path of a request target in origin-form, or in absolute-form as it is sent to proxies (RFC 9112 §3.2).</summary>
    private static ReadOnlySpan<char> PathOf(string? target)
    {
        const string AfterScheme = "://";
        var path = target.AsSpan();
        if (!path.StartsWith('/') && path.IndexOf(AfterScheme) is var scheme and > 0)
        {
            path = path[(scheme + AfterScheme.Length)..];
            path = path.IndexOf('/') is var slash and >= 0 ? path[slash..] : "/";
        }

        return path.IndexOf('?') is var query and >= 0 ? path[..query] : path;
    }
}
