using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Blobs;

namespace Quorate.Server.Replication.Blobs;

/// <summary>
/// Copies the content of losing versions into a region, so that they survive the loss of the region that wrote them.
/// The nodes' disks are the only record of its progress.
/// </summary>
/// <param name="fetch">Gets a verified chunk from another region, given the region that wrote it.</param>
internal sealed partial class LoserFetcher(
    RegionBlobs blobs,
    ChunkBuffers buffers,
    Func<Digest, string, CancellationToken, Task<ReadOnlyMemory<byte>>> fetch,
    ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // By the hash of the whole content.
    private readonly HashSet<Digest> _complete = [];
    private readonly HashSet<Digest> _reported = [];

    /// <param name="isResponsible">False while another gateway of the region does this work.</param>
    public async Task RunAsync(Func<bool> isResponsible, CancellationToken cancel)
    {
        while (!cancel.IsCancellationRequested)
        {
            try
            {
                if (isResponsible())
                {
                    await CopyAllAsync(cancel);
                }
            }
            catch (Exception error) when (error is ClusterUnavailableException or OperationCanceledException)
            {
                // The next round continues with the chunks that are still missing.
            }

            await Task.Delay(Interval, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task CopyAllAsync(CancellationToken cancel)
    {
        var losers = blobs.Region.Cluster.Peek(state => state.Blobs.Losers.ToList());
        var current = losers.Select(loser => loser.Content.Sha256).ToHashSet();
        _complete.IntersectWith(current);
        _reported.IntersectWith(current);

        // One unreachable region must not cost a timeout for each of its versions.
        HashSet<string> failed = [];
        foreach (var loser in losers.OrderBy(loser => _reported.Contains(loser.Content.Sha256)))
        {
            var sha256 = loser.Content.Sha256;
            if (_complete.Contains(sha256) || failed.Contains(loser.Region))
            {
                continue;
            }

            try
            {
                await CopyAsync(loser, cancel);
                _complete.Add(sha256);
            }
            catch (ChunkSourceException error)
            {
                failed.Add(loser.Region);
                Report(loser, error);
            }
        }
    }

    private async Task CopyAsync(LosingBlob loser, CancellationToken cancel)
    {
        var chunks = loser.Content.Chunks.All().ToList();
        var isDurable = await blobs.Replicas.AreDurableAsync(chunks);
        foreach (var chunk in chunks.Where((_, place) => !isDurable[place]))
        {
            var buffer = buffers.Rent();
            try
            {
                buffer.Length = await ReadAsync(chunk, loser.Region, buffer.Whole, cancel);
                await blobs.Replicas.StoreAsync(chunk, buffer);
            }
            finally
            {
                buffer.Release();
            }
        }
    }

    /// <summary>A minority of this region's nodes can have the chunk already.</summary>
    private async Task<int> ReadAsync(Digest chunk, string writer, Memory<byte> buffer, CancellationToken cancel)
    {
        if (await blobs.Replicas.FetchAsync(chunk, buffer, cancel) is { } length)
        {
            return length;
        }

        var data = await fetch(chunk, writer, cancel);
        data.CopyTo(buffer);
        return data.Length;
    }

    private void Report(LosingBlob loser, ChunkSourceException error)
    {
        var isFirst = _reported.Add(loser.Content.Sha256);
        if (isFirst)
        {
            Delayed(logger, blobs.Id, loser.Content.Sha256, loser.Region, error.Message);
        }
    }

    [LoggerMessage(
        3222,
        LogLevel.Warning,
        "Region {Region}: the transfer of the losing blob version {Sha256} from {Writer} is delayed: {Problem}")]
    private static partial void Delayed(ILogger logger, string region, Digest sha256, string writer, string problem);
}
