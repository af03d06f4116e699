using System.Net;
using Quorate.Core.Raft;
using Quorate.Logs.Links;
using Quorate.Logs.Logs;
using Quorate.Node.Transport;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Links to nodes in processes of their own, or to the engine that takes their place.</summary>
internal static class RemoteLinks
{
    public static IReadOnlyList<INodeLink> Create(ClusterOptions options, GatewayId gateway, ILoggerFactory loggers) =>
        [.. options.Members.Select(
            member => Create(new NodeId(member.Key), EndPointOf(member.Value), options, gateway, loggers))];

    /// <summary>How a member is reached that the client has no link to. One that runs in this process serves no clients at its port.</summary>
    public static Func<NodeId, EndPoint, INodeLink> Connector(
        ClusterOptions options, EmbeddedCluster? embedded, GatewayId gateway, ILoggerFactory loggers) =>
        (id, address) => embedded?.Find(id.Value) is { } node && node.EndPoint.Equals(address)
            ? new InProcessNodeLink(node)
            : Create(id, address, options, gateway, loggers);

    private static INodeLink Create(
        NodeId id, EndPoint address, ClusterOptions options, GatewayId gateway, ILoggerFactory loggers)
    {
        var link = new TcpNodeLinkOptions { ClientName = gateway.ClientName, Secret = options.Secret, Tls = options.Tls };
        return new TcpNodeLink(id, address, link, loggers);
    }

    /// <summary>An engine that is away at the start is waited for, and checked when it is back.</summary>
    /// <exception cref="StartupException">Settings of the engine would lose data.</exception>
    public static ClusterClient OnLog(ClusterOptions options, GatewayId id, IHostApplicationLifetime lifetime)
    {
        if (!LogDrivers.AreInstalled)
        {
            throw new StartupException($"{Secrets.Log} needs the drivers for etcd and Kafka. Reference the package {LogDrivers.Package}.");
        }

        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lifetime.ApplicationStarted.Register(started.SetResult);
        var settings = new LogLinkOptions(id.Value) { Start = started.Task };
        var link = LogLink.Open(options.Log!, settings with { QuotaBytes = options.QuotaBytes ?? settings.QuotaBytes, HeldFormat = options.Format });
        if (link.Prepared.GetAwaiter().GetResult() is [_, ..] problems)
        {
            link.Cluster.DisposeAsync().AsTask().GetAwaiter().GetResult();
            throw new StartupException(
                problems.Append("If data loss is acceptable, as in a test, add ?unsafe=true.").Select(problem => $"{Secrets.Log}: {problem}"));
        }

        return link.Cluster;
    }

    // Checked by ClusterOptions.
    private static EndPoint EndPointOf(string address) =>
        Addresses.TryParse(address, lowestPort: 1, out var endPoint) ? endPoint : throw new ArgumentException($"{address} is not a valid address");
}
