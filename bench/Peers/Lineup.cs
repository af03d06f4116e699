using Quorate.Bench.Load;
using Quorate.Bench.Measure;

namespace Quorate.Bench.Peers;

/// <summary>etcd and both forms of each Quorate version, running side by side in their default configuration.</summary>
/// <param name="versions">The current version first, then the earlier one if there is one.</param>
internal sealed class Lineup(IReadOnlyList<Workspace> versions) : IAsyncDisposable
{
    public EtcdCluster Etcd { get; } = new(versions[0]);

    /// <summary>By version.</summary>
    public IReadOnlyList<QuorateCluster> Clusters { get; } =
        [.. versions.Select(version => new QuorateCluster(version) { GatewaySettings = GatewayProcess.SignIn })];

    /// <summary>By version.</summary>
    public IReadOnlyList<AllInOne> AllInOnes { get; } = [.. versions.Select(version => new AllInOne(version, "", GatewayProcess.SignIn))];

    public IReadOnlyList<GatewayPeer> Gateways => [.. Clusters, .. AllInOnes];

    public IReadOnlyList<IPeer> All => [Etcd, .. Gateways];

    /// <summary>Each form of the current version, with the same form of the earlier version if there is one.</summary>
    public IEnumerable<(GatewayPeer Current, GatewayPeer? Earlier)> Forms =>
        [(Clusters[0], Clusters.ElementAtOrDefault(1)), (AllInOnes[0], AllInOnes.ElementAtOrDefault(1))];

    /// <summary>Starts the systems and writes each of their keys once.</summary>
    public async Task StartAsync(CancellationToken cancel)
    {
        foreach (var peer in All)
        {
            Progress.Say($"Starting {peer.Name}");
            await peer.StartAsync(cancel);
            await Memory.FillAsync(peer, Workload.Batches, cancel);
        }
    }

    /// <summary>Runs a part whose systems take turns to write. Otherwise a waiting node would take a snapshot during the next rounds.</summary>
    public async Task<T> KeepBusyAsync<T>(Func<Task<T>> measure, CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var writing = Task.WhenAll(Gateways.Select(peer => peer.Gateway.KeepBusyAsync(stop.Token)));
        try
        {
            return await measure();
        }
        finally
        {
            await stop.CancelAsync();
            await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var peer in All)
        {
            await peer.DisposeAsync();
        }
    }
}
