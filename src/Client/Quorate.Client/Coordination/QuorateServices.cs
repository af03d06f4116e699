using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Quorate.Client.Coordination;

/// <summary>
/// Registers <see cref="QuorateClient"/>, <see cref="IConsensusEngine"/>, <see cref="INodeManager"/>, <see cref="IStateSynchronizer"/>, <see cref="IDistributedLock"/> and <see cref="IClusterEventBus"/>.
/// </summary>
public static class QuorateServices
{
    /// <summary>For gateways that run elsewhere.</summary>
    /// <param name="connection">See <see cref="QuorateConnection.Parse"/>.</param>
    /// <exception cref="FormatException">It is none.</exception>
    public static IServiceCollection AddQuorate(this IServiceCollection services, string connection)
    {
        var parsed = QuorateConnection.Parse(connection);
        return services.AddOver(_ => parsed.CreateHttpClient(), parsed.Token);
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

        if (configuration[Deployment.GatewayKey] is { Length: > 0 } connection)
        {
            return services.AddQuorate(connection);
        }

        // By name, so that an application that only talks to gateways ships no server.
        var open = Type.GetType("Quorate.Gateway.InProcessGateway, Quorate.Gateway")?.GetMethod("Open")!.CreateDelegate<Func<IConfiguration, ILoggerFactory, HttpClient>>()
            ?? throw new InvalidOperationException($"To run Quorate in this process, reference Quorate.Gateway. To talk to a gateway, set {Deployment.GatewayKey}.");
        return services.AddOver(provider => open(configuration, provider.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance), token: null);
    }

    private static IServiceCollection AddOver(this IServiceCollection services, Func<IServiceProvider, HttpClient> connect, string? token) => services
        .AddKeyedSingleton(nameof(Quorate), (provider, _) => connect(provider))
        .AddSingleton(provider => new QuorateClient(provider.GetRequiredKeyedService<HttpClient>(nameof(Quorate)), token))
        .AddSingleton<IConsensusEngine, ConsensusEngine>()
        .AddSingleton<INodeManager, NodeManager>()
        .AddSingleton<IStateSynchronizer, StateSynchronizer>()
        .AddSingleton<IDistributedLock, DistributedLock>()
        .AddSingleton<IClusterEventBus, ClusterEventBus>();
}
