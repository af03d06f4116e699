using Quorate.Gateway.Live;
using Quorate.Node.Hosting;

namespace Quorate.Gateway.Cluster;

/// <summary>Tells of a node's disk before it is full, once for each time that it becomes so.</summary>
internal sealed class DiskWatch(ITopologySource topology, ChangeFeed feed, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, string> _states = new(StringComparer.Ordinal);

    public static DiskView View(NodeStatus status) => new(
        status.Disk.FreeBytes,
        status.Disk.ReservedBytes,
        !status.HasRoom ? DiskStates.Full : status.Disk.IsLow || status.Disk.FreeBytes < status.Disk.TotalBytes / 10 ? DiskStates.Low : DiskStates.Ok);

    /// <summary>What an operator is to do about the disks, in a sentence; null when there is nothing.</summary>
    public static string? Warning(Topology topology)
    {
        var nodes = topology.Nodes.Where(node => node.Disk is { State: not DiskStates.Ok }).ToArray();
        return nodes.Length == 0 ? null : string.Join(' ', nodes.Select(Sentence));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            foreach (var node in topology.Current.Nodes)
            {
                Look(node);
            }
        }
    }

    private void Look(NodeView node)
    {
        var before = _states.GetValueOrDefault(node.Id, DiskStates.Ok);
        if (node.Disk is not { } disk || disk.State == before)
        {
            return;
        }

        _states[node.Id] = disk.State;
        feed.Report(time.GetUtcNow(), $"system.disk.{disk.State}", disk.State == DiskStates.Ok ? "info" : "warning", node.Id, Sentence(node));
    }

    private static string Sentence(NodeView node)
    {
        var free = string.Create(CultureInfo.InvariantCulture, $"{node.Disk!.FreeBytes >> 20:N0} MiB are free");
        return node.Disk.State switch
        {
            DiskStates.Full => $"The disk of {node.Id} is full ({free}): it takes no new entries and does not lead while another can. Free space in its data directory.",
            DiskStates.Low => $"The disk of {node.Id} is nearly full: {free}. Free space in its data directory.",
            _ => $"The disk of {node.Id} has room again: {free}.",
        };
    }
}
