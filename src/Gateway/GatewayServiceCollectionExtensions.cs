using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Quorate.Gateway.Anchoring;
using Quorate.Gateway.Cache;
using Quorate.Gateway.Consortium;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Http;
using Quorate.Gateway.Live;
using Quorate.Gateway.Metrics;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Regions;

namespace Quorate.Gateway;

public static class GatewayServiceCollectionExtensions
{
    /// <summary>Registers the cluster behind the gateway: embedded nodes or links to nodes elsewhere, the client with its mirror, the regions served here.</summary>
    /// <exception cref="StartupException">The configuration is wrong; lists every error.</exception>
    public static WebApplicationBuilder AddCluster(this WebApplicationBuilder builder)
    {
        var errors = new List<string>();
        var configured = ClusterOptions.Read(builder.Configuration, errors);
        var regions = RegionsConfiguration.Read(builder.Configuration, errors);
        var cache = CacheOptions.Read(builder.Configuration, errors);
        GatewayConfiguration.Validate(builder.Configuration, configured, errors);
        if (errors.Count > 0)
        {
            throw new StartupException(errors.Distinct());
        }

        var services = builder.Services;
        configured = regions.WithCopies(configured);
        var cluster = regions.ClusterOf(regions.Served[0], configured);
        services.AddSingleton(cluster);
        services.AddSingleton(regions);
        services.AddSingleton(cache);
        services.AddOptions<GatewayOptions>().Configure(options => GatewayConfiguration.Apply(builder.Configuration, cluster, options));
        services.TryAddSingleton(TimeProvider.System);
        if (cluster.EmbeddedNodes > 0)
        {
            services.AddSingleton<EmbeddedCluster>();
            services.AddSingleton(provider => provider.GetRequiredService<EmbeddedCluster>().CreateLinks());
        }
        else
        {
            services.AddSingleton(provider => RemoteLinks.Create(cluster, provider.GetRequiredService<ILoggerFactory>()));
        }

        if (cluster.Consortium is not null)
        {
            services.AddMembers(GatewayConfiguration.FaultInjectionEnabled(builder.Configuration));
        }

        if (cluster.Consortium?.Anchoring is not null)
        {
            services.AddAnchorer();
        }

        services.AddSingleton(provider => cluster switch
        {
            { Consortium: not null } => provider.GetRequiredService<IConsortium>().Cluster,
            { Log: not null } => RemoteLinks.OnLog(cluster, provider.GetRequiredService<GatewayId>(), provider.GetRequiredService<IHostApplicationLifetime>()),
            _ => new ClusterClient(
                provider.GetRequiredService<IReadOnlyList<INodeLink>>(),
                new ClusterClientOptions(),
                RemoteLinks.Connector(cluster, provider.GetService<EmbeddedCluster>(), provider.GetRequiredService<ILoggerFactory>())),
        });
        services.AddSingleton(provider => new RegionSet(
            regions,
            configured,
            provider.GetRequiredService<ClusterClient>(),
            provider.GetService<EmbeddedCluster>(),
            provider.GetRequiredService<ILoggerFactory>()));
        services.AddSingleton(provider => provider.GetRequiredService<RegionSet>().First);
        return builder;
    }

    /// <summary>Registers the live feed and the metrics, which show what features register there.</summary>
    public static WebApplicationBuilder AddLive(this WebApplicationBuilder builder)
    {
        var services = builder.Services;
        services.AddRoutes(WatchEndpoints.Map);
        services.AddPrometheus();
        builder.AddOtlp();
        services.AddSignalR().AddJsonProtocol(options => Contracts.ContractJson.Configure(options.PayloadSerializerOptions));
        services.AddSingleton<IHubProtocol>(provider => new OptionalArguments(new JsonHubProtocol(provider.GetRequiredService<IOptions<JsonHubProtocolOptions>>())));
        return builder;
    }

    public static WebApplication MapLive(this WebApplication app)
    {
        app.MapHub<LiveHub>(Contracts.Routes.Hub).AnswersForRegions().WithMetadata(new Need("", Contracts.AccessLevels.Read));
        app.MapPrometheusScrapingEndpoint(Contracts.Routes.Metrics).WithMetadata(HeadRequests.GetAndHead, new ExcludeFromDescriptionAttribute()).Needs(AccessAreas.Cluster).Add(ReadableSeries.Narrow);
        return app;
    }
}
