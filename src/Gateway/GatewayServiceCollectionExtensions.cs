using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Options;
using Quorate.Server;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Api;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway;

public static class GatewayServiceCollectionExtensions
{
    /// <summary>Registers the cluster behind the gateway: embedded nodes or links to nodes elsewhere, the client with its mirror, the regions served here.</summary>
    /// <exception cref="StartupException">The configuration is wrong; lists every error.</exception>
    public static WebApplicationBuilder AddCluster(this WebApplicationBuilder builder) => builder.AddCluster(GatewayFeatures.Modules);

    /// <summary>Registers the live feed and the metrics, which show what features register there.</summary>
    public static WebApplicationBuilder AddLive(this WebApplicationBuilder builder)
    {
        var services = builder.Services;
        services.AddRoutes(WatchEndpoints.Map);
        services.AddPrometheus();
        builder.AddOtlp();
        services.AddSignalR().AddJsonProtocol(options => StreamJson.Configure(options.PayloadSerializerOptions))
            .AddHubOptions<LiveHub>(hub => hub.AddFilter<HubBodyLimit>());

        // A hub call can carry the same value as a request body.
        services.AddOptions<HubOptions<LiveHub>>()
            .Configure<IOptions<GatewayOptions>>((hub, gateway) =>
                hub.MaximumReceiveMessageSize = HubBodyLimit.MaxMessageBytes(gateway.Value.MaxPayloadBytes));
        services.AddSingleton<IHubProtocol>(provider => new OptionalArguments(
            new JsonHubProtocol(provider.GetRequiredService<IOptions<JsonHubProtocolOptions>>()),
            provider.GetRequiredService<IOptions<GatewayOptions>>().Value.MaxPayloadBytes));
        return builder;
    }

    public static WebApplication MapLive(this WebApplication app)
    {
        app.MapHub<LiveHub>(Contracts.Routes.Hub).AnswersForRegions().WithMetadata(new Need("", Contracts.AccessLevels.Read));
        app.MapPrometheus().WithMetadata(HeadRequests.GetAndHead, new ExcludeFromDescriptionAttribute())
            .Needs(Contracts.AccessAreas.Cluster).Add(ReadableSeries.Narrow);
        return app;
    }
}
