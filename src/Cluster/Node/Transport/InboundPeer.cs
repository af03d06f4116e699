using System.Net.Sockets;
using Quorate.Contracts;

namespace Quorate.Node.Transport;

/// <summary>The connection on which one peer sends to this node, read by the thread that accepted it.</summary>
/// <param name="back">The connection on which this node sends to the peer.</param>
internal sealed class InboundPeer(PeerCard card, Socket socket, DateTimeOffset since, PeerConnection back)
{
    /// <summary>A leader that sends less than this during an election timeout is better replaced.</summary>
    private const int MinProgressBytes = 32 << 10;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(50);

    private TimeSpan _progressAt;
    private int _progressBytes;
    private long _messages;
    private long _bytes;
    private volatile bool _closedByUs;

    public PeerCard Card { get; } = card;

    public NodeId Peer { get; } = card.Id.Name;

    public DateTimeOffset Since { get; } = since;

    public long Messages => Interlocked.Read(ref _messages);

    public long Bytes => Interlocked.Read(ref _bytes);

    public bool ClosedByUs => _closedByUs;

    public ContactMeter Contact => back.Contact;

    /// <summary>Reads until the connection ends.</summary>
    /// <exception cref="FormatException">A frame that is too large, or not a message of this peer to <paramref name="self"/>.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public void ReadAll(Stream stream, int maxFrameBytes, NodeId self, TransportHandlers handlers)
    {
        var reader = new FrameReader(stream, maxFrameBytes, stream is NetworkStream ? socket : null)
        {
            Received = partialBytes => OnBytes(partialBytes, handlers),
        };
        while (reader.Read() is { } frame)
        {
            Interlocked.Add(ref _bytes, frame.Length + FrameReader.PrefixSize);
            _progressBytes = 0;
            if (frame.Span[0] == PeerProbe.Tag)
            {
                back.OnProbe(PeerProbe.Read(frame));
            }
            else
            {
                Deliver(MessageCodec.Read(frame), self, handlers.Received);
            }

            if (!reader.HasNext)
            {
                handlers.Drained();
            }
        }
    }

    public void Close()
    {
        _closedByUs = true;
        Contact.OnDisconnected();
        socket.Dispose();
    }

    private void OnBytes(int partialBytes, TransportHandlers handlers)
    {
        var now = BootClock.Now;
        Contact.OnBytes(now, partialBytes);
        if (partialBytes - _progressBytes < MinProgressBytes || now - _progressAt < ProgressInterval)
        {
            return;
        }

        _progressAt = now;
        _progressBytes = partialBytes;
        handlers.Receiving(Card.Id);
    }

    private void Deliver(Message message, NodeId self, Action<Message> received)
    {
        if (message.From != Card.Id || message.To.Name != self.Name)
        {
            throw new FormatException(
                $"a message from '{message.From}' to '{message.To}' on the connection of '{Card.Id}' to '{self}'");
        }

        Interlocked.Increment(ref _messages);

        // What is meant for another data directory under this name is nothing that this one may answer.
        if (message.To == self)
        {
            received(message);
        }
    }
}
