using Quorate.Node.Hosting;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Cluster.Nodes;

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
        return nodes.Length == 0 ? null : string.Join(' ', nodes.Select(node => MessageOf(node).ToEnglish()));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, time.OnSharedTicks());
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var nodes = topology.Current.Nodes;
            _states.RemoveWhere(each => !nodes.Any(node => node.Id == each.Key));
            foreach (var node in nodes)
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
        var severity = disk.State == DiskStates.Ok ? Notice.Info : Notice.Warning;
        feed.Report(time.GetUtcNow(), new Notice($"system.disk.{disk.State}", severity, node.Id, MessageOf(node)));
    }

    private static CodedMessage MessageOf(NodeView node) => CodedMessage.Of($"disk.{node.Disk!.State}", ("node", node.Id), ("freeBytes", node.Disk.FreeBytes));
}
