using Microsoft.Extensions.DependencyInjection.Extensions;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Primitives.Cache;

namespace Quorate.Server;

internal static class ClusterServices
{
    /// <summary>Registers embedded nodes or links to remote nodes, the client with its mirror, and the regions of this process.</summary>
    /// <exception cref="StartupException">The configuration is wrong; lists every error.</exception>
    public static WebApplicationBuilder AddCluster(this WebApplicationBuilder builder, GatewayModule[] modules)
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
        services.AddSingleton(new Deadlines { MinimumMs = builder.Configuration.GetValue<int>(Deadlines.Setting) });
        if (cluster.EmbeddedNodes > 0)
        {
            services.AddSingleton<EmbeddedCluster>().AddHostedService<ShutdownSnapshots>();
            services.AddSingleton(provider => provider.GetRequiredService<EmbeddedCluster>().CreateLinks());
        }
        else
        {
            services.AddSingleton(provider => RemoteLinks.Create(
                cluster, provider.GetRequiredService<GatewayId>(), provider.GetRequiredService<ILoggerFactory>()));
        }

        services.AddSingleton<MonitoringFaults>();
        services.AddSingleton<GatewayId>().AddSingleton<ICommitStrategy, DirectCommits>();
        Array.ForEach(modules, module => module.AddToCluster(builder, cluster));
        if (cluster.Consortium is not null && !services.Any(service => service.ServiceType == typeof(IConsortium)))
        {
            throw new StartupException("Deployment:Mode is P2P, but Quorate.Server does not include Byzantine mode. Reference the package Quorate.Gateway.");
        }

        services.AddSingleton(provider => Connect(provider, cluster, regions.Served[0]));
        services.AddSingleton(provider => CreateRegions(provider, regions, configured));
        services.AddSingleton(provider => provider.GetRequiredService<RegionSet>().First);
        return builder;
    }

    private static ClusterClient Connect(IServiceProvider provider, ClusterOptions cluster, string region)
    {
        var observers = provider.GetServices<IMirrorObserver>().ToList();
        var client = cluster switch
        {
            { Consortium: not null } => provider.GetRequiredService<IConsortium>().Cluster,
            { Log: not null } => RemoteLinks.OnLog(cluster, provider.GetRequiredService<GatewayId>(), provider.GetRequiredService<IHostApplicationLifetime>()),
            _ => new ClusterClient(
                [],
                new ClusterClientOptions(),
                RemoteLinks.Connector(
                    cluster, provider.GetService<EmbeddedCluster>(), provider.GetRequiredService<GatewayId>(),
                    provider.GetRequiredService<ILoggerFactory>())),
        };
        client.Deadlines = provider.GetRequiredService<Deadlines>();
        observers.ForEach(observer => observer.Observe(region, client));

        // The links come last, so that the observers receive the whole replay.
        if (cluster is { Consortium: null, Log: null })
        {
            foreach (var link in provider.GetRequiredService<IReadOnlyList<INodeLink>>())
            {
                client.AddLink(link);
            }
        }

        return client;
    }

    private static RegionSet CreateRegions(IServiceProvider provider, RegionsOptions options, ClusterOptions configured)
    {
        var regions = new RegionSet(
            options,
            configured,
            provider.GetRequiredService<ClusterClient>(),
            provider.GetService<EmbeddedCluster>(),
            provider.GetRequiredService<ILoggerFactory>());
        foreach (var region in regions.Served.Skip(1))
        {
            region.Cluster.Deadlines = regions.First.Cluster.Deadlines;
            foreach (var observer in provider.GetServices<IMirrorObserver>())
            {
                observer.Observe(region.Id, region.Cluster);
            }
        }

        return regions;
    }
}
