namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// Lets the embedded nodes take a snapshot while the other services stop. The snapshots begin before the audit log records its final position,
/// so the next start replays every entry after that position.
/// </summary>
internal sealed class ShutdownSnapshots(RegionSet regions) : IHostedLifecycleService
{
    private Task _snapshots = Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _snapshots = Task.WhenAll(regions.Served.SelectMany(region => region.Embedded?.Nodes ?? []).Select(node => node.SnapshotBeforeStopAsync()));
        return Task.CompletedTask;
    }

    /// <summary>The nodes have a time limit of their own.</summary>
    public Task StoppedAsync(CancellationToken cancellationToken) => _snapshots;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
