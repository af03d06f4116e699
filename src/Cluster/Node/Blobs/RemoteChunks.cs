using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Access;
using Quorate.Node.Transport;

namespace Quorate.Node.Blobs;

/// <summary>The chunks of a node elsewhere, over a few connections of their own, made when they are needed.</summary>
public sealed class RemoteChunks : IChunkReplica, IDisposable
{
    /// <summary>Requests under way at once; more wait.</summary>
    private const int MaxConnections = 4;

    private readonly NodeId _node;
    private readonly EndPoint _address;
    private readonly TcpNodeLinkOptions _options;
    private readonly TlsFiles? _tls;
    private readonly ConcurrentStack<Stream> _idle = new();
    private readonly SemaphoreSlim _turns = new(MaxConnections);
    private volatile bool _disposed;

    public RemoteChunks(NodeId node, EndPoint address, TcpNodeLinkOptions options)
    {
        (_node, _address, _options) = (node, address, options);
        _tls = options.Tls;
    }

    public string Name => _node.Value;

    public async Task<bool[]> HasAsync(IReadOnlyList<Digest> chunks, CancellationToken cancel)
    {
        var answers = new List<bool>(chunks.Count);
        foreach (var part in chunks.Chunk(ChunkProtocol.MaxAsked))
        {
            var (_, content) = await AskAsync(ChunkProtocol.Kind.Has, ChunkList.Of(part).Packed, default, null, cancel);
            answers.AddRange(content.Length == part.Length
                ? content.ToArray().Select(flag => flag == 1)
                : throw new ChunkSourceException($"node {Name} reported on {content.Length} of {part.Length} chunks"));
        }

        return [.. answers];
    }

    public async Task<int?> FetchAsync(Digest chunk, Memory<byte> buffer, CancellationToken cancel)
    {
        var (answer, content) = await AskAsync(ChunkProtocol.Kind.Fetch, chunk.ToArray(), default, buffer, cancel);
        if (answer == ChunkProtocol.Answer.Missing)
        {
            return null;
        }

        return ChunkStore.DigestOf(content.Span) == chunk
            ? content.Length
            : throw new ChunkSourceException($"chunk {chunk} from node {Name} was corrupted in transit");
    }

    public async Task StoreAsync(Digest chunk, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        await AskAsync(ChunkProtocol.Kind.Store, chunk.ToArray(), data, null, cancel);

    public async Task<ChunkStatus> StatusAsync(CancellationToken cancel) =>
        ChunkProtocol.DecodeStatus((await AskAsync(ChunkProtocol.Kind.Status, default, default, null, cancel)).Content.Span);

    public void Dispose()
    {
        _disposed = true;
        while (_idle.TryPop(out var stream))
        {
            stream.Dispose();
        }

    }

    /// <param name="buffer">For the content of the answer; null: one of its own.</param>
    private async Task<(ChunkProtocol.Answer Answer, ReadOnlyMemory<byte> Content)> AskAsync(
        ChunkProtocol.Kind kind, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> data, Memory<byte>? buffer, CancellationToken cancel)
    {
        await _turns.WaitAsync(cancel);
        Stream? stream = null;
        try
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limit.CancelAfter(ChunkProtocol.SilenceLimit);
            if (_idle.TryPop(out stream))
            {
                try
                {
                    return Checked(await ExchangeAsync(stream, kind, head, data, buffer, limit.Token));
                }
                catch (Exception error) when (error is IOException or ObjectDisposedException)
                {
                    // The node may have been started anew since: every request can be made again.
                    stream.Dispose();
                    stream = null;
                }
            }

            stream = await Task.Run(Connect, limit.Token);
            return Checked(await ExchangeAsync(stream, kind, head, data, buffer, limit.Token));
        }
        catch (Exception error) when (error is IOException or SocketException or HandshakeException or FormatException or ObjectDisposedException
            || (error is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            stream?.Dispose();
            stream = null;
            throw new ChunkSourceException($"cannot exchange chunks with node {Name}: {error.Message}", error);
        }
        catch (OperationCanceledException)
        {
            // In the middle of something: nobody could use the connection.
            stream?.Dispose();
            stream = null;
            throw;
        }
        finally
        {
            if (stream is not null)
            {
                Keep(stream);
            }

            _turns.Release();
        }
    }

    private static async Task<(ChunkProtocol.Answer Answer, ReadOnlyMemory<byte> Content)> ExchangeAsync(
        Stream stream, ChunkProtocol.Kind kind, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> data, Memory<byte>? buffer, CancellationToken cancel)
    {
        var request = new byte[ChunkProtocol.HeaderBytes + head.Length];
        ChunkProtocol.WriteHeader(request, (byte)kind, head.Length + data.Length);
        head.CopyTo(request.AsMemory(ChunkProtocol.HeaderBytes));
        await stream.WriteAsync(request, cancel);
        if (data.Length > 0)
        {
            await stream.WriteAsync(data, cancel);
        }

        var header = new byte[ChunkProtocol.HeaderBytes];
        await stream.ReadExactlyAsync(header, cancel);
        var (answer, length) = ChunkProtocol.ReadHeader(header);
        if (length > buffer?.Length)
        {
            throw new FormatException($"a response has {length} bytes, but the limit is {buffer.Value.Length}");
        }

        var content = (buffer ?? new byte[length])[..length];
        await stream.ReadExactlyAsync(content, cancel);
        return ((ChunkProtocol.Answer)answer, content);
    }

    private (ChunkProtocol.Answer Answer, ReadOnlyMemory<byte> Content) Checked((ChunkProtocol.Answer Answer, ReadOnlyMemory<byte> Content) reply) => reply.Answer switch
    {
        ChunkProtocol.Answer.Done or ChunkProtocol.Answer.Missing => reply,
        ChunkProtocol.Answer.DiskFull => throw new ChunkSourceException($"the disk of node {Name} is full", diskFull: true),
        ChunkProtocol.Answer.WrongDigest => throw new ChunkSourceException($"a chunk was corrupted in transit to node {Name}"),
        _ => throw new ChunkSourceException($"node {Name} cannot store a chunk: {Encoding.UTF8.GetString(reply.Content.Span)}"),
    };

    private Stream Connect()
    {
        var socket = Dialing.Connect(_address, _options.HandshakeTimeout);
        try
        {
            return HandshakeDeadline.Run(socket, _options.HandshakeTimeout, () =>
            {
                var stream = _tls.Over(socket);
                Handshake.Dial(stream, ConnectionPurpose.Chunks, _options.Client, _node, _options.Secret);
                return stream;
            });
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private void Keep(Stream stream)
    {
        _idle.Push(stream);
        if (_disposed && _idle.TryPop(out var late))
        {
            late.Dispose();
        }
    }
}
