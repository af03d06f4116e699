using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Gateway.Operations.Views;

/// <summary>The query parameter that limits a response to a saved view.</summary>
internal static class ViewParameter
{
    public const string Name = "view";

    public static readonly ParameterDoc Doc = new(Name, ParameterLocation.Query, "Returns only what this saved view selects.");

    public static readonly ParameterDoc OfAlertsDoc = new(Name, ParameterLocation.Query,
        "Returns only what this saved view selects, and everything that is critical and not resolved.");

    /// <returns>Null if the request names no view.</returns>
    /// <exception cref="RefusedRequestException">The view does not exist.</exception>
    public static ViewScope? Of(HttpContext context) =>
        QueryFilters.Text(context, Name) is { } name ? context.RequestServices.GetRequiredService<SavedViewStore>().Get(name) : null;
}
