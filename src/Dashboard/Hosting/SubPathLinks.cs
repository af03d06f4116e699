using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Http;

namespace Quorate.Dashboard.Hosting;

/// <summary>
/// Pages write their addresses from the root, as in <c>/locks</c>. Under a sub-path such an address becomes <c>./locks</c>, which the browser resolves
/// against the document's base. This class rewrites rendered documents and navigations, and <c>links.js</c> rewrites what the circuit renders later.
/// </summary>
/// <remarks>At the root, nothing is rewritten.</remarks>
internal static partial class SubPathLinks
{
    /// <summary>Endpoint metadata of a document that is not a routed page.</summary>
    public static readonly object Document = new();

    public static void UseSubPathLinks(this IApplicationBuilder app) => app.Use((context, next) =>
        context.Request.PathBase.HasValue && context.GetEndpoint()?.Metadata.Any(each => each is ComponentTypeMetadata || each == Document) is true
            ? RewriteAsync(context, next)
            : next(context));

    /// <summary>The address to navigate to. Only one that begins at the root is changed.</summary>
    public static string Rebase(this NavigationManager navigation, string address) =>
        address is ['/', ..] and not [_, '/', ..] && new Uri(navigation.BaseUri).AbsolutePath != "/" ? "." + address : address;

    /// <summary>The full URL of an address, to show or copy.</summary>
    public static string UrlOf(this NavigationManager navigation, string address) => navigation.ToAbsoluteUri(navigation.Rebase(address)).AbsoluteUri;

    private static async Task RewriteAsync(HttpContext context, RequestDelegate next)
    {
        var body = context.Response.Body;
        using var rendered = new MemoryStream();
        context.Response.Body = rendered;
        try
        {
            await next(context);
        }
        finally
        {
            context.Response.Body = body;
        }

        if (rendered.Length > 0)
        {
            var html = RootLink().Replace(Encoding.UTF8.GetString(rendered.ToArray()), "$1./");
            await context.Response.WriteAsync(html.Replace("<base href=\"./\"", $"<base href=\"{context.Request.PathBase}/\"", StringComparison.Ordinal));
        }
    }

    /// <summary>Users' text never matches, because the renderer encodes its quotes.</summary>
    [GeneratedRegex("""( (?:href|src|action)=")/(?!/)""")]
    private static partial Regex RootLink();
}
