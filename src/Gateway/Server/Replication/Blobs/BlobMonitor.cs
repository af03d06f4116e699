using System.Collections.Concurrent;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Node.Blobs;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Replication.Blobs;

/// <summary>Puts together how blobs do, and tells the live feed when it changed.</summary>
internal sealed class BlobMonitor(BlobRegions regions, BlobArrivals arrivals, BlobTransfers transfers, RegionServices services, TimeProvider time)
    : BackgroundService
{
    /// <summary>Blobs that arrive and are told of one by one.</summary>
    private const int MaxArrivals = 100;

    /// <summary>Without any blob, transfer or chunk, the nodes are asked in one of this many intervals.</summary>
    private const int UnusedIntervals = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(300);

    /// <summary>How long a node may take to say how it is.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, IReadOnlyList<NodeBlobsView>> _nodes = new(StringComparer.Ordinal);

    /// <summary>Every region that is served here.</summary>
    public IEnumerable<(string Region, BlobStatus Status)> All => regions.All.Select(region => (region.Id, Current(region)));

    /// <summary>A region as it is now; what nodes said may be 300 ms old.</summary>
    public BlobStatus Current(RegionBlobs region) => region.Region.Cluster.Peek(state => Compose(region, state));

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var sent = new Dictionary<string, BlobStatus>();
        using var timer = new PeriodicTimer(Interval, time.OnSharedTicks());
        for (var tick = 0L; await timer.WaitForNextTickAsync(stoppingToken); tick++)
        {
            if (tick % UnusedIntervals != 0 && !transfers.Active.Any() && regions.All.All(IsUnused))
            {
                continue;
            }

            await Task.WhenAll(regions.All.Select(region => AskAsync(region, stoppingToken)));
            foreach (var region in regions.All.Where(each => !each.Region.Cluster.IsReplaying))
            {
                var status = Current(region);
                if (!sent.TryGetValue(region.Id, out var before) || Differs(before, status))
                {
                    services.Of(region.Region).GetRequiredService<ChangeFeed>().Publish(status);
                    sent[region.Id] = status;
                }
            }
        }
    }

    /// <summary>What the members said last; nothing of nodes that have been removed since.</summary>
    public IReadOnlyList<NodeBlobsView> NodesOf(RegionBlobs region) =>
        [.. _nodes.GetValueOrDefault(region.Id, []).Where(view => region.Replicas.All.Any(node => node.Name == view.Node))];

    private bool IsUnused(RegionBlobs region) => _nodes.GetValueOrDefault(region.Id, []).All(node => node is { Reachable: true, Chunks: 0 })
        && region.Region.Cluster.Peek(static state => state.Blobs is { Count: 0, Arriving: 0 } && !state.Blobs.Uploads.Any());

    private async Task AskAsync(RegionBlobs region, CancellationToken cancel)
    {
        var known = NodesOf(region);
        var timeout = region.Region.Cluster.Deadlines.Of(Patience);
        var requests = region.Replicas.All.Select(node => AskAsync(node, known, timeout, cancel));
        _nodes[region.Id] = await Task.WhenAll(requests);
    }

    private static async Task<NodeBlobsView> AskAsync(
        IChunkReplica node, IReadOnlyList<NodeBlobsView> known, TimeSpan timeout, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(timeout);
        try
        {
            var status = await node.StatusAsync(limit.Token);
            return new NodeBlobsView(
                node.Name, true, status.Chunks, status.Bytes, status.Missing, status.Fetched, status.Corrupt, status.Repaired, status.Collected);
        }
        catch (Exception error) when (error is ChunkSourceException || (error is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            var last = known.FirstOrDefault(view => view.Node == node.Name) ?? new NodeBlobsView(node.Name, false, 0, 0, 0, 0, 0, 0, 0);
            return last with { Reachable = false };
        }
    }

    private BlobStatus Compose(RegionBlobs region, ClusterState state)
    {
        var (fetched, corrupt) = arrivals.Counts(region.Id);
        var items = state.Blobs.Arriving > 0 || state.Blobs.Uploads.Any() || transfers.Active.Any() ? TransfersOf(region, state) : [];
        return new BlobStatus(time.GetUtcNow(), state.Blobs.Count, state.Blobs.Bytes, items, NodesOf(region), state.Blobs.Arriving, fetched, corrupt);
    }

    private BlobTransfer[] TransfersOf(RegionBlobs region, ClusterState state)
    {
        var here = transfers.Active.Where(transfer => transfer.Region == region.Id).ToList();
        var uploads = state.Blobs.Uploads.Select(upload =>
        {
            var active = here.Find(transfer => transfer.Kind == BlobTransferKinds.Upload && transfer.Id == upload.Id);
            return new BlobTransfer(
                upload.Id, BlobTransferKinds.Upload, upload.Size, upload.Received, active?.BytesPerSecond, Times.Of(upload.StartedAt), active is null);
        });
        var downloads = here.Where(transfer => transfer.Kind == BlobTransferKinds.Download)
            .Select(transfer => new BlobTransfer(transfer.Id, transfer.Kind, transfer.Size, transfer.Done, transfer.BytesPerSecond, transfer.StartedAt, Paused: false));
        var arriving = state.Blobs.Arrivals.Take(MaxArrivals).Select(arrival =>
        {
            var active = here.Find(transfer => transfer.Kind == BlobTransferKinds.Arrival && transfer.Id == arrival.Id);
            return new BlobTransfer(
                arrival.Id, BlobTransferKinds.Arrival, arrival.Content.Size, arrival.Received, active?.BytesPerSecond,
                Times.Of(arrival.StartedAt), active is null,
                WriterId.RegionOf(arrival.Region));
        });
        return [.. uploads.Concat(downloads).Concat(arriving).OrderBy(transfer => transfer.StartedAt)];
    }

    private static bool Differs(BlobStatus before, BlobStatus now) =>
        before.Blobs != now.Blobs || before.Bytes != now.Bytes || before.Arriving != now.Arriving
        || !before.Items.SequenceEqual(now.Items) || !before.Nodes.SequenceEqual(now.Nodes);
}
