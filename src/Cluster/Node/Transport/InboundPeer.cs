using System.Net.Sockets;
using Quorate.Contracts;

namespace Quorate.Node.Transport;

/// <summary>The connection on which one peer sends to this node, read by the thread that accepted it.</summary>
/// <param name="back">The connection on which this node sends to the peer.</param>
internal sealed class InboundPeer(PeerCard card, Socket socket, DateTimeOffset since, PeerConnection back)
{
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
    /// <param name="drained">Called after the last of the messages that have arrived together.</param>
    /// <exception cref="FormatException">A frame that is too large, or not a message of this peer to <paramref name="self"/>.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public void ReadAll(Stream stream, int maxFrameBytes, NodeId self, Action<Message> received, Action drained)
    {
        var reader = new FrameReader(stream, maxFrameBytes, stream is NetworkStream ? socket : null)
        {
            Received = partialBytes => Contact.OnBytes(BootClock.Now, partialBytes),
        };
        while (reader.Read() is { } frame)
        {
            Interlocked.Add(ref _bytes, frame.Length + FrameReader.PrefixSize);
            if (frame.Span[0] == PeerProbe.Tag)
            {
                back.OnProbe(PeerProbe.Read(frame));
            }
            else
            {
                Deliver(MessageCodec.Read(frame), self, received);
            }

            if (!reader.HasNext)
            {
                drained();
            }
        }
    }

    public void Close()
    {
        _closedByUs = true;
        Contact.OnDisconnected();
        socket.Dispose();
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
