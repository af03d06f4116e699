using Quorate.Gateway.Hosting;
using Quorate.Gateway.Live;
using Quorate.Node;
using Quorate.Node.Replication.Regions;

namespace Quorate.Gateway.FaultInjection;

/// <summary>Lets anybody watch a failover: stops, starts, isolates and heals embedded nodes.</summary>
public sealed class FaultInjector(EmbeddedCluster cluster, RegionLinkGate links, ChangeFeed feed) : IFaultInjector
{
    public Task<NodeFault?> StopAsync(string id, string? reason, CancellationToken cancel) => Act(
        id, node => node.IsRunning, node => node.Stop(), "system.node.stopped", "warning", "was stopped by fault injection", reason);

    public Task<NodeFault?> StartAsync(string id, string? reason, CancellationToken cancel) => Act(
        id, node => !node.IsRunning, node => node.Start(), "system.node.started", "info", "was started by fault injection", reason);

    public Task<NodeFault?> IsolateAsync(string id, string? reason, CancellationToken cancel) => Act(
        id, node => node is { IsRunning: true, IsIsolated: false }, node => node.SetIsolated(true), "system.node.isolated", "warning", "was isolated by fault injection", reason);

    public Task<NodeFault?> HealAsync(string id, string? reason, CancellationToken cancel) => Act(
        id, node => node is { IsRunning: true, IsIsolated: true }, node => node.SetIsolated(false), "system.node.healed", "info", "can talk to the others again", reason);

    public LinkFault SetLink(string from, string to, bool cut, string? reason)
    {
        if (links.Set(from, to, cut))
        {
            var what = cut ? "was cut by fault injection" : "was healed by fault injection";
            feed.Report(
                DateTimeOffset.UtcNow,
                cut ? "system.region.cut" : "system.region.healed",
                cut ? "warning" : "info",
                $"{from}-{to}",
                $"The link between {from} and {to} {what}{(reason is null ? "" : $": {reason}")}.");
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
        string id, Func<QuorateNode, bool> needed, Action<QuorateNode> act, string topic, string severity, string what, string? reason) => Task.Run(() =>
    {
        if (cluster.Find(id) is not { } node)
        {
            return null;
        }

        if (needed(node))
        {
            act(node);
            feed.Report(DateTimeOffset.UtcNow, topic, severity, id, $"{id} {what}{(reason is null ? "" : $": {reason}")}.");
        }

        return new NodeFault(id, StateOf(node));
    });
}
