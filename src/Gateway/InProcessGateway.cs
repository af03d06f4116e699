using Quorate.Server;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway;

/// <summary>The API with all modules inside an application, which is its only caller: no HTTP port, no sign-in, no console, no archive.</summary>
public sealed class InProcessGateway
{
    private InProcessGateway()
    {
    }

    /// <summary>Starts the nodes, or connects to them or to the log. Disposing the client stops everything.</summary>
    /// <param name="configuration">Only its sections <c>Deployment</c>, <c>Consensus</c> and <c>Cluster</c> are read.</param>
    /// <exception cref="StartupException">The configuration is wrong, or the data directory cannot be used.</exception>
    public static HttpClient Open(IConfiguration configuration, ILoggerFactory loggers) =>
        InProcessServer.Create(configuration, loggers, GatewayFeatures.Modules);

    /// <summary>Runs on a log in memory.</summary>
    /// <param name="cluster">Gateways that give the same name share the log; null: it has its own.</param>
    public static HttpClient OpenInMemory(string? cluster, ILoggerFactory loggers) => InProcessServer.CreateInMemory(cluster, loggers, GatewayFeatures.Modules);
}
