using System.Text.Json;

namespace Quorate.Client.Coordination;

/// <summary>An instance of an application.</summary>
/// <param name="Id">Unique among them.</param>
/// <param name="Address">Where the others reach it, in any form that they understand.</param>
public sealed record NodeInfo(string Id, string? Address = null, string Region = "local", IReadOnlyList<string>? Capabilities = null, IReadOnlyDictionary<string, string>? Metadata = null);

public enum NodeHealth
{
    Healthy,

    /// <summary>A node of the cluster that answers, but is behind.</summary>
    Degraded,

    /// <summary>Silent, taken offline, or never known.</summary>
    Offline,
}

/// <param name="Nodes">The instances that are registered.</param>
/// <param name="Cluster">The nodes that keep the state, with their leader, links and health.</param>
public sealed record ClusterTopology(IReadOnlyList<NodeInfo> Nodes, Topology Cluster)
{
    public string? Leader => Cluster.Leader;

    /// <summary>The ids of instances and of the cluster's nodes, by region.</summary>
    public ILookup<string, string> Regions => Nodes.Select(node => (node.Region, node.Id)).Concat(Cluster.Nodes.Select(node => (node.Region, node.Id))).ToLookup(node => node.Region, node => node.Id);

    /// <summary>Who leads which part of the state.</summary>
    public IReadOnlyList<PartitionView> Partitions => Cluster.Partitions;
}

/// <summary>The instances of an application. They are keys under <c>nodes/</c> with a time to live; they have no vote in the cluster, whose own nodes are in the topology beside them.</summary>
public interface INodeManager
{
    /// <summary>Makes an instance known, until the registration is disposed, it is taken offline or registered anew, or it is silent for <paramref name="ttl"/> (default 15 s). Its <see cref="Lease.LostToken"/> tells it so.</summary>
    Task<Lease> RegisterAsync(NodeInfo node, TimeSpan? ttl = null, CancellationToken cancellation = default);

    /// <summary>The instances that are registered, by id.</summary>
    Task<IReadOnlyList<NodeInfo>> DiscoverAsync(CancellationToken cancellation = default);

    /// <summary>How an instance, or a node of the cluster, is.</summary>
    Task<NodeHealth> CheckHealthAsync(string node, CancellationToken cancellation = default);

    /// <summary>Ends an instance's registration now. Its locks and tasks end with their own leases, since it may still be running.</summary>
    Task HandleOfflineAsync(string node, CancellationToken cancellation = default);

    /// <summary>Instances, nodes, regions and partitions.</summary>
    Task<ClusterTopology> GetTopologyAsync(CancellationToken cancellation = default);

    /// <summary>Sends a message to every instance that listens, this one included: an event of <c>nodes.broadcast</c>.</summary>
    Task BroadcastAsync(JsonElement message, CancellationToken cancellation = default);

    /// <summary>Follows what is broadcast from now on.</summary>
    Task<Subscription<BusEventView>> ListenAsync(CancellationToken cancellation = default);
}
