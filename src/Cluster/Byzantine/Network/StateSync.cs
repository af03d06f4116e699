using System.Collections.Concurrent;
using System.Diagnostics;
using Quorate.Byzantine.Engine;
using Quorate.Byzantine.Storage;
using Quorate.Node.Storage;
using Quorate.Peers.Keys;
using Quorate.Tendermint.Receipts;

namespace Quorate.Byzantine.Network;

/// <summary>Serves and fetches snapshots and the hashes of results. Only admitted keys are served, and no response is trusted.</summary>
internal sealed class StateSync(MemberNetwork network, SnapshotFiles snapshots, BlockStore blocks, InitialState initial, CancellationToken stop)
{
    public const string Protocol = "/quorate/sync/1.0.0";

    private const byte SnapshotRequest = 1;
    private const byte ResultsRequest = 2;
    private const byte InitialStateRequest = 3;
    private const int ChunkBytes = 256 << 10;
    private const int MaxRequestBytes = 16;
    private const int MaxResponseBytes = 16 << 20;

    private static readonly TimeSpan MessageTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<PeerId, bool> _serving = new();

    // Doubles each time that a download exceeds it. A peer that sends slowly on purpose therefore costs about as much time as an honest transfer.
    private TimeSpan _downloadLimit = TimeSpan.FromSeconds(30);

    public async Task ServeAsync(PeerStream stream)
    {
        if (network.IsMuted || !_serving.TryAdd(stream.Peer, true))
        {
            return;
        }

        try
        {
            var request = await ReadAsync(stream, MaxRequestBytes);
            var (kind, height) = ChainCodec.Decode(request, (ref reader) => (reader.Byte(), reader.Int64()));
            if (kind == SnapshotRequest && snapshots.Current is { } snapshot && snapshot.File.Height >= height)
            {
                await SendFileAsync(stream, snapshot.Certificate.Encode(), snapshot.File.Path, snapshot.File.Length);
            }
            else if (kind == InitialStateRequest && File.Exists(initial.Path))
            {
                await SendFileAsync(stream, offer: [], initial.Path, initial.Length);
            }
            else if (kind == ResultsRequest && blocks.Read(height) is { } block)
            {
                await SendAsync(stream, new ByteWriter().List([.. BlockResults.Decode(block.Results).Select(leaf => leaf.Hash)], Hash.Write).WrittenMemory);
            }
        }
        catch (FormatException)
        {
            stream.Reset();
        }
        finally
        {
            _serving.TryRemove(stream.Peer, out _);
        }
    }

    /// <summary>Verifies the certificate from the genesis file, downloads the length that it states, and compares the hash before parsing.</summary>
    /// <returns>A snapshot in a temporary file; null if the peer has none of at least this height.</returns>
    /// <exception cref="IOException">The transfer failed, or the peer sent something invalid.</exception>
    public async Task<LoadedSnapshot?> FetchSnapshotAsync(PeerConnection peer, long minHeight)
    {
        var (path, isValid) = (snapshots.NewTemporaryPath(), false);
        try
        {
            using var stream = await RequestAsync(peer, SnapshotRequest, minHeight);
            if (await ReadAsync(stream, MaxResponseBytes) is not { } offer)
            {
                return null;
            }

            var certificate = Receipt.Decode(offer);
            var agreed = snapshots.Verify(certificate);
            await DownloadAsync(stream, path, agreed.Length);
            var loaded = SnapshotFiles.Load(path, agreed, certificate);
            isValid = loaded.Source.File.Height >= minHeight;
            return isValid ? loaded : throw new FormatException("it is older than requested");
        }
        catch (Exception error) when (error is FormatException or InvalidReceiptException or IOException or OperationCanceledException)
        {
            throw Rejected(peer, error);
        }
        finally
        {
            if (!isValid)
            {
                Disk.Delete(path);
            }
        }
    }

    /// <summary>Downloads and stores the backup that the genesis names, if the peer has it.</summary>
    /// <exception cref="IOException">The transfer failed, or the peer sent another file.</exception>
    public async Task FetchInitialStateAsync(PeerConnection peer)
    {
        var path = snapshots.NewTemporaryPath();
        try
        {
            using var stream = await RequestAsync(peer, InitialStateRequest, height: 0);
            if (await ReadAsync(stream, maxLength: 0) is not null)
            {
                await DownloadAsync(stream, path, initial.Length);
                initial.Adopt(path);
            }
        }
        catch (Exception error) when (error is FormatException or IOException or OperationCanceledException)
        {
            Disk.Delete(path);
            throw Rejected(peer, error);
        }
    }

    /// <summary>The hashes of the leaves whose root is in a committed header; null if the peer does not supply them.</summary>
    public async Task<Hash[]?> FetchResultsAsync(PeerConnection peer, Header header)
    {
        try
        {
            using var stream = await RequestAsync(peer, ResultsRequest, header.Height);
            var hashes = ChainCodec.Decode(await ReadAsync(stream, MaxResponseBytes), (ref reader) => reader.List(MaxResponseBytes / Hash.Length, Hash.Read));
            return Merkle.Root(hashes) == header.Results ? hashes : null;
        }
        catch (Exception error) when (error is FormatException or IOException or OperationCanceledException)
        {
            return null;
        }
    }

    private static IOException Rejected(PeerConnection peer, Exception error) => new(
        $"The snapshot from {peer.Peer} was rejected: {(error is OperationCanceledException ? "the transfer timed out" : error.Message.TrimEnd('.'))}.", error);

    private async Task DownloadAsync(PeerStream stream, string path, long length)
    {
        var began = Stopwatch.GetTimestamp();
        await using var file = Disk.Open(path, FileMode.CreateNew, FileAccess.Write);
        for (var left = length; left > 0; left -= ChunkBytes)
        {
            if (Stopwatch.GetElapsedTime(began) > _downloadLimit)
            {
                _downloadLimit *= 2;
                throw new OperationCanceledException();
            }

            var chunk = await ReadAsync(stream, ChunkBytes);
            file.Write(chunk?.Length == Math.Min(left, ChunkBytes) ? chunk : throw new FormatException("it is incomplete"));
        }

        Disk.Sync(file);
    }

    private async Task SendFileAsync(PeerStream stream, byte[] offer, string path, long length)
    {
        await using var file = Disk.OpenRead(path, bufferSize: 0);
        await SendAsync(stream, offer);
        for (var left = length; left > 0; left -= ChunkBytes)
        {
            var chunk = new byte[Math.Min(left, ChunkBytes)];
            await file.ReadExactlyAsync(chunk, stop);
            await SendAsync(stream, chunk);
        }
    }

    private async Task<PeerStream> RequestAsync(PeerConnection peer, byte kind, long height)
    {
        using var deadline = Deadline();
        var stream = await peer.OpenAsync(Protocol, deadline.Token);
        stream.TrySend(new ByteWriter(MaxRequestBytes).Byte(kind).Int64(height).WrittenMemory);
        return stream;
    }

    private async Task<byte[]?> ReadAsync(PeerStream stream, int maxLength)
    {
        using var deadline = Deadline();
        return await stream.ReadMessageAsync(maxLength, deadline.Token);
    }

    private async Task SendAsync(PeerStream stream, ReadOnlyMemory<byte> message)
    {
        using var deadline = Deadline();
        await stream.SendAsync(message, deadline.Token);
    }

    private CancellationTokenSource Deadline()
    {
        var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(MessageTimeout);
        return deadline;
    }
}
