using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Quorate.Gateway.Tests.Hosting;

/// <summary>Records the HTTP operations that succeed in a gateway of this process. See <see cref="Reach"/>.</summary>
internal sealed class GatewayProbe : IStartupFilter
{
    public const string Kind = "http";

    private static readonly ConcurrentDictionary<IApplicationBuilder, int[]> Ports = new();

    public static void AddTo(IServiceCollection gateway)
    {
        if (Reach.Folder is not null)
        {
            gateway.AddSingleton<IStartupFilter, GatewayProbe>();
        }
    }

    /// <summary>Whether a gateway with this probe is listening at the address now.</summary>
    public static bool IsListening(Uri? address) => address is not null && Ports.Values.Any(ports => ports.Contains(address.Port));

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        var addresses = app.ServerFeatures.Get<IServerAddressesFeature>()!.Addresses;
        var lifetime = app.ApplicationServices.GetRequiredService<IHostApplicationLifetime>();
        lifetime.ApplicationStarted.Register(
            () => Ports[app] = [.. addresses.Select(address => BindingAddress.Parse(address).Port)]);
        lifetime.ApplicationStopped.Register(() => Ports.TryRemove(app, out _));
        app.Use((context, serve) =>
        {
            context.Response.OnStarting(() => Record(context));
            return serve(context);
        });
        next(app);
    };

    private static Task Record(HttpContext context)
    {
        // A request that waits for approval gets 202 without being executed.
        var succeeded = context.Response.StatusCode is >= 200 and < 300 && !context.Response.Headers.ContainsKey(Headers.Approval);
        if (succeeded && context.GetEndpoint()?.Metadata.GetMetadata<IEndpointNameMetadata>() is { } operation)
        {
            Reach.Record(Kind, operation.EndpointName);
        }

        return Task.CompletedTask;
    }
}
