using System.Net.Sockets;

namespace Quorate.Node.Transport;

/// <summary>
/// One deadline for everything that has to happen before two ends know each other, TLS included. The socket's own timeouts bound each read
/// alone: who sends a byte now and then would be listened to for ever.
/// </summary>
internal static class HandshakeDeadline
{
    /// <exception cref="HandshakeException">It took too long; the socket is closed.</exception>
    public static T Run<T>(Socket socket, TimeSpan limit, Func<T> handshake)
    {
        var passed = false;
        using var timer = new Timer(
            _ =>
            {
                Volatile.Write(ref passed, true);
                socket.Dispose();
            },
            null,
            limit,
            Timeout.InfiniteTimeSpan);
        try
        {
            return handshake();
        }
        catch (Exception) when (Volatile.Read(ref passed))
        {
            throw new HandshakeException($"the handshake did not complete within {limit.TotalSeconds:0.###} s");
        }
    }
}
