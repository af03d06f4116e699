using System.Net.Sockets;
using System.Security.Authentication;

namespace Quorate.Node.Transport;

/// <summary>The transport cannot start. The message is one line that says what to do.</summary>
public sealed class TransportException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>The other end of a connection is not who it should be, or does not speak this protocol.</summary>
/// <param name="refusal">What the other end answered; null when it refused nothing.</param>
public sealed class HandshakeException(string message, HandshakeRefusal? refusal = null) : IOException(message)
{
    public HandshakeRefusal? Refusal { get; } = refusal;

    /// <summary>The addresses of other nodes that came with the refusal.</summary>
    internal IReadOnlyList<PeerAddress> Others { get; init; } = [];
}

internal static class Reasons
{
    /// <summary>Why a connection ended, in one line: TLS hides what happened one level deeper.</summary>
    public static string ReasonOf(this Exception cause) => cause switch
    {
        ObjectDisposedException => "the connection was closed",
        IOException { InnerException: SocketException broken } => broken.Message,
        AuthenticationException { InnerException: { } inner } => inner.Message.ReplaceLineEndings(" "),
        _ => cause.Message.ReplaceLineEndings(" "),
    };
}
