using Quorate.Bench.Load;

namespace Quorate.Bench.Peers;

/// <summary>A running system under measurement.</summary>
internal interface IPeer : IAsyncDisposable
{
    string Name { get; }

    /// <summary>The processes, those that hold a copy of the data first.</summary>
    IReadOnlyList<PeerProcess> Processes { get; }

    /// <summary>Starts everything and waits until it serves.</summary>
    Task StartAsync(CancellationToken cancel);

    /// <summary>The keys that the workloads write and read.</summary>
    KeyRing Keys { get; }

    /// <summary>Connects clients that repeat the workload's request.</summary>
    Task<IReadOnlyList<LoadClient>> ConnectAsync(Workload workload, int connections, CancellationToken cancel);

    Task<Usage> UsageAsync(CancellationToken cancel);

    /// <summary>How many times the key has been written, read linearizably; 0 when it does not exist.</summary>
    Task<long> VersionAsync(string key, CancellationToken cancel);
}

/// <param name="HoldsData">Whether it is one node of the cluster; otherwise a gateway, or several nodes in one.</param>
internal sealed record PeerProcess(string Name, int Id, bool HoldsData);

/// <summary>A cluster whose leader can be killed.</summary>
internal interface IFailoverPeer : IAsyncDisposable
{
    string Name { get; }

    Task<Leadership> LeaderAsync(CancellationToken cancel);

    /// <summary>Writers through the endpoints that remain when the node is gone. Each answers whether its write was acknowledged.</summary>
    IReadOnlyList<Func<CancellationToken, Task<bool>>> WritersWithout(string node);

    /// <summary>SIGKILL; returns when the process is gone.</summary>
    void Kill(string node);

    /// <inheritdoc cref="ChildProcess.Freeze"/>
    void Freeze(string node);

    /// <summary>Starts the node again and waits until it has caught up.</summary>
    Task RestartAsync(string node, CancellationToken cancel);
}

/// <summary>A cluster whose packets can be dropped, if it has a network.</summary>
internal interface INetworkPeer : IFailoverPeer
{
    TestNetwork? Network { get; }

    Host HostOf(string node);
}

internal readonly record struct Leadership(string Node, long Term);
