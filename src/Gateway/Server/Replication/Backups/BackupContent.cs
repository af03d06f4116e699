using System.Formats.Tar;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Blobs;
using Quorate.Server.Replication.Blobs;

namespace Quorate.Server.Replication.Backups;

/// <summary>The chunks of one backup. The backup fails unless it has all the content of every blob.</summary>
/// <param name="state">Read only while the instance is created.</param>
internal sealed class BackupContent(ClusterState state, RegionBlobs region, ChunkBuffers buffers, TimeProvider time)
{
    /// <summary>
    /// Well below <see cref="BlobOptions.CollectAfter"/>, after which nodes delete the chunks of a deleted blob.
    /// </summary>
    private static readonly TimeSpan KeepEvery = TimeSpan.FromMinutes(2);

    private readonly List<BlobManifest> _blobs = [.. state.Blobs.Range("")];
    private readonly List<Digest> _chunks = state.Blobs.ChunksToBackUp();

    /// <summary>Fails before the response begins, while an error can still name the blob.</summary>
    /// <exception cref="RefusedRequestException">No reachable node has a chunk of a blob.</exception>
    /// <exception cref="NoQuorumException">Too few nodes respond to tell.</exception>
    public async Task RequireAsync(CancellationToken cancel)
    {
        HashSet<Digest> missing = [.. await region.Replicas.FindMissingAsync(_chunks, cancel)];
        if (missing.Count == 0)
        {
            return;
        }

        if (!region.Replicas.MostRespond)
        {
            throw new NoQuorumException(mayHaveHappened: false);
        }

        if (_blobs.Find(blob => blob.Chunks.All().Any(missing.Contains)) is { } incomplete)
        {
            throw new RefusedRequestException(BlobProblems.Missing(incomplete.Id));
        }

        // The others belong to versions whose content another region has.
        _chunks.RemoveAll(missing.Contains);
    }

    /// <param name="abort">
    /// Breaks the connection, so that the caller cannot take an incomplete archive for a whole one.
    /// </param>
    public async Task WriteAsync(Stream response, FileStream snapshot, Action abort, CancellationToken cancel)
    {
        await using var archive = new TarWriter(response, leaveOpen: true);
        try
        {
            await using (snapshot)
            {
                await WriteAsync(archive, BackupArchive.Snapshot, snapshot, cancel);
            }

            await WriteChunksAsync(archive, cancel);
        }
        catch
        {
            // Disposing of the writer would add the marker that ends an archive.
            abort();
            throw;
        }
    }

    private static Task WriteAsync(TarWriter archive, string name, Stream content, CancellationToken cancel) =>
        archive.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content }, cancel);

    private async Task WriteChunksAsync(TarWriter archive, CancellationToken cancel)
    {
        var keptAt = time.GetTimestamp();
        var buffer = buffers.Rent();
        try
        {
            foreach (var (place, chunk) in _chunks.Index())
            {
                if (time.GetElapsedTime(keptAt) >= KeepEvery)
                {
                    await KeepDeletedAsync(place, cancel);
                    keptAt = time.GetTimestamp();
                }

                var length = await region.Replicas.FetchAsync(chunk, buffer.Whole, cancel)
                    ?? throw new NoQuorumException(mayHaveHappened: false);
                using var content = new MemoryStream(buffer.Array, 0, length, writable: false);
                await WriteAsync(archive, BackupArchive.NameOf(chunk), content, cancel);
            }
        }
        finally
        {
            buffer.Release();
        }
    }

    /// <summary>Keeps the remaining chunks of the blobs that were deleted since the snapshot.</summary>
    private async Task KeepDeletedAsync(int from, CancellationToken cancel)
    {
        var deleted = region.Region.Cluster.Peek(
            now => _chunks.Skip(from).Where(chunk => now.Blobs.References(chunk) == 0).ToList());
        await region.Replicas.FindMissingAsync(deleted, cancel);
    }
}
