using Quorate.Peers.Keys;
using Quorate.Peers.Wire;

namespace Quorate.Peers;

/// <summary>
/// A stream of length-prefixed messages for one protocol. It supports one reader and any number of senders.
/// Every failure of the network or of the peer is an <see cref="IOException"/>.
/// </summary>
public sealed class PeerStream : IDisposable
{
    private readonly ReadBytes _read;

    internal PeerStream(PeerConnection connection, YamuxStream raw) => (Connection, Raw, _read) = (connection, raw, raw.ReadAsync);

    public PeerConnection Connection { get; }

    public PeerId Peer => Connection.Peer;

    /// <summary>The backlog at which <see cref="TrySend"/> rejects messages.</summary>
    public long MaxQueuedBytes { get; set; } = 16 << 20;

    internal YamuxStream Raw { get; }

    /// <summary>Queues messages and writes them on the caller's thread as far as that does not block. The caller must not modify them afterwards.</summary>
    /// <returns>False if nothing was queued, because the stream is closed or the backlog has reached <see cref="MaxQueuedBytes"/>.</returns>
    public bool TrySend(params ReadOnlySpan<ReadOnlyMemory<byte>> messages) => Raw.TrySend(messages, MaxQueuedBytes);

    /// <summary>Waits until the peer's window has taken the whole message. Cancellation resets the stream.</summary>
    public ValueTask SendAsync(ReadOnlyMemory<byte> message, CancellationToken ct) => Raw.WriteAsync(Framing.Varint(message.Length), message, ct);

    /// <summary>Returns null at the end of the stream. A longer message, or cancellation, resets the stream.</summary>
    public async ValueTask<byte[]?> ReadMessageAsync(int maxLength, CancellationToken ct)
    {
        try
        {
            ct.ThrowIfCancellationRequested();
            return await Framing.ReadAsync(_read, maxLength, ct).ConfigureAwait(false);
        }
        catch
        {
            Reset();
            throw;
        }
    }

    /// <summary>Reads to the end of the stream.</summary>
    /// <param name="onMessage">Runs on the thread that reads the socket. The connection receives nothing until it returns.</param>
    public async Task ReceiveAsync(int maxLength, Action<byte[]> onMessage, CancellationToken ct)
    {
        Raw.ReadsInline = true;
        while (await ReadMessageAsync(maxLength, ct).ConfigureAwait(false) is { } message)
        {
            onMessage(message);
        }
    }

    /// <summary>Ends the sending direction after the queued messages.</summary>
    public void CloseWrite() => Raw.CloseWrite();

    /// <summary>Aborts both directions and discards the queued messages.</summary>
    public void Reset() => Raw.Reset();

    /// <summary>Stops reading, and ends the sending direction after the queued messages.</summary>
    public void Dispose() => Raw.Dispose();
}
