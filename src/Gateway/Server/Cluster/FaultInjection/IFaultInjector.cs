namespace Quorate.Server.Cluster.FaultInjection;

/// <summary>
/// Failures on demand, for nodes in this process. Every method may be repeated without further effect, answers with the state that
/// the node is in afterwards, and with null when there is no such node. Registered only where fault injection is on.
/// </summary>
public interface IFaultInjector
{
    /// <summary>Stops a node as if its process had died.</summary>
    Task<NodeFault?> StopAsync(string id, string? reason, CancellationToken cancel);

    /// <summary>Starts a stopped node from its data directory.</summary>
    Task<NodeFault?> StartAsync(string id, string? reason, CancellationToken cancel);

    /// <summary>Cuts a node off from the other nodes, both ways. It goes on running.</summary>
    Task<NodeFault?> IsolateAsync(string id, string? reason, CancellationToken cancel);

    /// <summary>Ends the isolation of a node.</summary>
    Task<NodeFault?> HealAsync(string id, string? reason, CancellationToken cancel);

    /// <summary>Cuts or heals the link between two regions, both directions.</summary>
    LinkFault SetLink(string from, string to, bool cut, string? reason);
}

/// <summary>The fault injector of Byzantine mode also implements this.</summary>
internal interface IMisbehaviorInjector
{
    /// <param name="behavior">One of <see cref="Misbehaviors"/>.</param>
    /// <returns>Null if this process has no such member.</returns>
    Task<MemberFault?> MisbehaveAsync(string id, string behavior, string? reason);
}
