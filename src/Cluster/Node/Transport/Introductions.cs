namespace Quorate.Node.Transport;

/// <summary>Asks another node, on a connection of its own, what it knows about where the two belong.</summary>
internal static class Introductions
{
    /// <exception cref="HandshakeException">Another node listens there, or it does not take the question.</exception>
    /// <exception cref="IOException">It cannot be reached.</exception>
    public static Introduction Ask(TransportOptions options, NodeId peer, EndPoint address, Introduction own)
    {
        using var socket = Dialing.Connect(address, options.HandshakeTimeout);
        return HandshakeDeadline.Run(socket, options.HandshakeTimeout, () =>
        {
            using var stream = options.Tls.Over(socket);
            Handshake.Dial(stream, ConnectionPurpose.Introduction, options.Node, peer, options.Secret);
            Handshake.Say(stream, own);
            return Handshake.Listen(stream);
        });
    }
}
