using Quorate.Node;
using Quorate.Node.Replication.Regions;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Cluster.FaultInjection;

/// <summary>Lets anybody watch a failover: stops, starts, isolates and heals embedded nodes.</summary>
public sealed class FaultInjector(EmbeddedCluster cluster, RegionLinkGate links, ChangeFeed feed) : IFaultInjector
{
    public Task<NodeFault?> StopAsync(string id, string? reason, CancellationToken cancel) => Act(
        id, node => node.IsRunning, node => node.Stop(), "system.node.stopped", "warning", "node.stopped", reason);

    public Task<NodeFault?> StartAsync(string id, string? reason, CancellationToken cancel) => Act(
        id, node => !node.IsRunning, node => node.Start(), "system.node.started", "info", "node.started", reason);

    public Task<NodeFault?> IsolateAsync(string id, string? reason, CancellationToken cancel) => Act(
        id, node => node is { IsRunning: true, IsIsolated: false }, node => node.SetIsolated(true), "system.node.isolated", "warning", "node.isolated", reason);

    public Task<NodeFault?> HealAsync(string id, string? reason, CancellationToken cancel) => Act(
        id, node => node is { IsRunning: true, IsIsolated: true }, node => node.SetIsolated(false), "system.node.healed", "info", "node.healed", reason);

    public LinkFault SetLink(string from, string to, bool cut, string? reason)
    {
        if (links.Set(from, to, cut))
        {
            var message = CodedMessage.Of(cut ? "link.cut" : "link.healed", ("from", from), ("to", to), ("reason", reason));
            var (topic, severity) = cut ? ("system.region.cut", Notice.Warning) : ("system.region.healed", Notice.Info);
            feed.Report(DateTimeOffset.UtcNow, new Notice(topic, severity, $"{from}-{to}", message));
        }

        return new LinkFault(from, to, cut);
    }

    public static string StateOf(QuorateNode node) => node switch
    {
        { IsRunning: false } => "stopped",
        { IsIsolated: true } => "isolated",
        _ => "running",
    };

    // Stopping joins threads and starting reads the disk: not on the request's thread.
    private Task<NodeFault?> Act(
        string id, Func<QuorateNode, bool> needed, Action<QuorateNode> act, string topic, string severity, string code, string? reason) => Task.Run(() =>
    {
        if (cluster.Find(id) is not { } node)
        {
            return null;
        }

        if (needed(node))
        {
            act(node);
            feed.Report(DateTimeOffset.UtcNow, new Notice(topic, severity, id, CodedMessage.Of(code, ("node", id), ("reason", reason))));
        }

        return new NodeFault(id, StateOf(node));
    });
}
