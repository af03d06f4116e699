using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Hosting;

/// <summary>Answers an address that nobody knows with the console's own page, as 404.</summary>
internal static class NotFoundFallback
{
    private const string NotFoundPage = "not-found";

    /// <summary>Addresses of the API, hubs and files are left to those who serve them.</summary>
    private static readonly PathString[] Others =
        ["/api", "/_api", "/hubs", "/healthz", "/metrics", "/openapi", "/swagger", "/_blazor", "/_content", "/_framework"];

    public static void UseNotFoundPage(this IApplicationBuilder app) => app.Use((context, next) =>
    {
        if (context.GetEndpoint() is not null || !IsPage(context.Request))
        {
            return next(context);
        }

        if (NeedsSignIn(context))
        {
            var address = Uri.EscapeDataString(context.Request.Path + context.Request.QueryString);
            return Results.LocalRedirect($"{Routes.SignIn}?to={address}").ExecuteAsync(context);
        }

        Show(context);
        return next(context);
    });

    /// <summary>The access guard has seen no page. Without a session, the browser could not connect the page's circuit.</summary>
    private static bool NeedsSignIn(HttpContext context) =>
        context.RequestServices.GetRequiredService<IOptions<DashboardOptions>>().Value.TokenDirectory is not null
        && context.User.Identity?.IsAuthenticated != true
        && context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal);

    private static bool IsPage(HttpRequest request) =>
        (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
        && !Path.HasExtension(request.Path.Value)
        && !Array.Exists(Others, other => request.Path.StartsWithSegments(other));

    private static void Show(HttpContext context)
    {
        context.SetEndpoint(context.RequestServices.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .First(endpoint => endpoint.RoutePattern.RawText?.Trim('/') == NotFoundPage));
        context.Response.OnStarting(() =>
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        });
    }
}
