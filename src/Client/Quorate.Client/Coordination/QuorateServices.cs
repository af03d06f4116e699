using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Quorate.Client;
using Quorate.Client.Coordination;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>
/// Registers <see cref="QuorateClient"/>, <see cref="IConsensusEngine"/>, <see cref="INodeManager"/>, <see cref="IStateSynchronizer"/>, <see cref="IDistributedLock"/> and <see cref="IClusterEventBus"/>.
/// </summary>
public static class QuorateServices
{
    // By name, so that an application that only talks to gateways ships no server.
    private const string Gateway = "Quorate.Gateway.InProcessGateway, Quorate.Gateway";
    private const string Server = "Quorate.Server.InProcessServer, Quorate.Server";

    /// <summary>Whether the application references the server, as a test does.</summary>
    internal static bool CanRunInMemory => Type.GetType(Server) is not null;

    /// <summary>For gateways that run elsewhere.</summary>
    /// <param name="connection">See <see cref="QuorateConnection.Parse"/>.</param>
    /// <exception cref="FormatException">It is none.</exception>
    public static IServiceCollection AddQuorate(this IServiceCollection services, string connection, Action<QuorateOptions>? configure = null)
    {
        QuorateConnection.Parse(connection);
        return services.AddQuorate(options =>
        {
            options.Connection = connection;
            configure?.Invoke(options);
        });
    }

    /// <summary>For gateways that run elsewhere. Wrong options stop the host's start with an <see cref="OptionsValidationException"/> that lists every error.</summary>
    public static IServiceCollection AddQuorate(this IServiceCollection services, Action<QuorateOptions> configure)
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<QuorateOptions>, Validation>());
        services.AddOptions<QuorateOptions>().Configure(configure).ValidateOnStart();
        return services.AddOver(
            provider => Connection(provider).CreateHttpClient(Options(provider)), (provider, http) => Options(provider).CreateClient(http));

        static QuorateOptions Options(IServiceProvider provider) => provider.GetRequiredService<IOptions<QuorateOptions>>().Value;
        static QuorateConnection Connection(IServiceProvider provider) => QuorateConnection.Parse(Options(provider).Connection!);
    }

    /// <summary>For tests: the real API and state machine over a log in memory, without a port. It replaces an earlier <c>AddQuorate</c>.</summary>
    /// <param name="cluster">Providers that give the same name share their state as replicas do, until the process ends. Null: a state of its own.</param>
    /// <exception cref="InvalidOperationException">The project does not reference Quorate.Server or Quorate.Gateway.</exception>
    public static IServiceCollection AddQuorateInMemory(this IServiceCollection services, string? cluster = null)
    {
        var open = (Type.GetType(Gateway) ?? Type.GetType(Server))?.GetMethod("OpenInMemory")!.CreateDelegate<Func<string?, ILoggerFactory, HttpClient>>()
            ?? throw new InvalidOperationException("To run Quorate in memory, reference Quorate.Server or Quorate.Gateway from the test project.");

        // By name, because this package knows neither hosts nor the providers of configuration.
        Type.GetType("Quorate.Extensions.InMemoryConfiguration, Quorate.Extensions")?.GetMethod("Announce")!.Invoke(null, [services]);
        return services.RemoveAll<IValidateOptions<QuorateOptions>>().AddOver(provider => open(cluster, provider.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance));
    }

    /// <summary>
    /// As the <see cref="Deployment"/> says; a single node where it says nothing. Without <see cref="Deployment.GatewayKey"/> the API runs in this process, from when a service is first
    /// resolved until the provider is disposed.
    /// </summary>
    /// <exception cref="InvalidOperationException">The configuration is wrong; lists every error.</exception>
    public static IServiceCollection AddQuorate(this IServiceCollection services, IConfiguration configuration)
    {
        var errors = new List<string>();
        Deployment.Read(configuration, DeploymentMode.SingleNode, errors);
        if (errors.Count > 0)
        {
            throw new InvalidOperationException(string.Join('\n', errors));
        }

        if (Deployment.ListAt(configuration, Deployment.GatewayKey) is { Length: > 0 } connection)
        {
            return services.AddQuorate(connection);
        }

        var open = (Type.GetType(Gateway) ?? Type.GetType(Server))?.GetMethod("Open")!.CreateDelegate<Func<IConfiguration, ILoggerFactory, HttpClient>>()
            ?? throw new InvalidOperationException(
                $"To run Quorate in this process, reference Quorate.Server or Quorate.Gateway. To connect to a gateway, set {Deployment.GatewayKey}.");
        return services.AddOver(provider => open(configuration, provider.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance));
    }

    /// <summary>Where Quorate.Extensions is referenced, its rate limit policies must not make a global limiter count a request twice.</summary>
    private static IServiceCollection AddGlobalLimiterSetup(this IServiceCollection services)
    {
        if (Type.GetType("Quorate.Extensions.GlobalLimiterSetup`1, Quorate.Extensions") is { } setup)
        {
            services.TryAddEnumerable(ServiceDescriptor.Singleton(typeof(IPostConfigureOptions<>), setup));
        }

        return services;
    }

    private static IServiceCollection AddOver(this IServiceCollection services, Func<IServiceProvider, HttpClient> connect,
        Func<IServiceProvider, HttpClient, QuorateClient>? create = null) => services
        .AddGlobalLimiterSetup()
        .AddKeyedSingleton(nameof(Quorate), (provider, _) => connect(provider))
        .AddSingleton(provider =>
        {
            var http = provider.GetRequiredKeyedService<HttpClient>(nameof(Quorate));
            var client = create?.Invoke(provider, http) ?? new QuorateClient(http);
            return client.WithLogger(provider.GetService<ILoggerFactory>()?.CreateLogger(QuorateTelemetry.Name));
        })
        .AddSingleton<IConsensusEngine, ConsensusEngine>()
        .AddSingleton<INodeManager, NodeManager>()
        .AddSingleton<IStateSynchronizer, StateSynchronizer>()
        .AddSingleton<IDistributedLock, DistributedLock>()
        .AddSingleton<IClusterEventBus, ClusterEventBus>();

    private sealed class Validation : IValidateOptions<QuorateOptions>
    {
        public ValidateOptionsResult Validate(string? name, QuorateOptions options) => options.Errors() is [_, ..] errors ? ValidateOptionsResult.Fail(errors) : ValidateOptionsResult.Success;
    }
}
