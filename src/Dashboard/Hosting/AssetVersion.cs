using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.StaticAssets;
using Microsoft.Extensions.DependencyInjection;

namespace Quorate.Dashboard.Hosting;

/// <summary>Lets a browser keep the scripts and styles without revalidating each of them for every document.</summary>
/// <remarks>
/// The version is a query parameter and not part of the file's name. During a rolling upgrade, a gateway of another
/// version therefore still serves the file, and does not let the browser keep it.
/// </remarks>
internal sealed class AssetVersion(EndpointDataSource endpoints)
{
    private const string Field = "v";

    private readonly Lazy<string> _version = new(() => HashOf(endpoints));

    public static void Use(IApplicationBuilder app) => app.Use(next => context =>
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<StaticAssetDescriptor>() is not null
            && context.Request.Query[Field] == context.RequestServices.GetRequiredService<AssetVersion>()._version.Value)
        {
            context.Response.OnStarting(KeepAsync, context.Response);
        }

        return next(context);
    });

    public string AddressOf(string path) => $"{path}?{Field}={_version.Value}";

    private static Task KeepAsync(object state)
    {
        if (state is HttpResponse { StatusCode: StatusCodes.Status200OK } response)
        {
            response.Headers.CacheControl = "max-age=31536000, immutable";
        }

        return Task.CompletedTask;
    }

    private static string HashOf(EndpointDataSource endpoints)
    {
        var assets = endpoints.Endpoints.Select(endpoint => endpoint.Metadata.GetMetadata<StaticAssetDescriptor>());
        var headers = assets.SelectMany(asset => asset?.ResponseHeaders ?? []);
        var tags = headers.Where(header => header.Name == "ETag").Select(header => header.Value);
        var text = string.Concat(tags.Order(StringComparer.Ordinal));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..12];
    }
}
