using Quorate.Bench.Load;
using Quorate.Bench.Load.Clients;

namespace Quorate.Bench.Peers;

/// <summary>A Quorate deployment that is called through one gateway.</summary>
internal abstract class GatewayPeer : IPeer
{
    public abstract string Name { get; }

    public abstract IReadOnlyList<PeerProcess> Processes { get; }

    public KeyRing Keys { get; init; } = new();

    public GatewayProcess Gateway => Started ?? throw new InvalidOperationException("not started");

    protected GatewayProcess? Started { get; set; }

    public abstract Task StartAsync(CancellationToken cancel);

    public Task<IReadOnlyList<LoadClient>> ConnectAsync(Workload workload, int connections, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<LoadClient>>([.. Enumerable.Range(0, connections).Select(_ => new QuorateKeyClient(Gateway, workload, Keys))]);

    public Task<Usage> UsageAsync(CancellationToken cancel) => Usage.OfDotNetAsync(Processes, cancel);

    public Task<long> VersionAsync(string key, CancellationToken cancel) => Gateway.VersionAsync(key, cancel);

    /// <summary>Kills the processes. The data directories stay, so <see cref="StartAsync"/> then restarts the deployment.</summary>
    public virtual ValueTask DisposeAsync()
    {
        Started?.Dispose();
        Started = null;
        return ValueTask.CompletedTask;
    }
}
