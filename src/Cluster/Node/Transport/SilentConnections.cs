using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Quorate.Node.Transport;

/// <summary>
/// Closes a connection whose other end has acknowledged nothing for <see cref="Limit"/>, so that its owner replaces it.
/// TCP doubles the pause between retransmissions, so after a partition a connection stays unusable for about as long
/// as the partition lasted.
/// </summary>
/// <remarks>
/// The evidence is TCP's acknowledgments, which the peer's kernel sends. A process that is paused, or that reads
/// slowly, therefore keeps its connections. Each protocol has its own limit for such a peer. Peers links this file.
/// </remarks>
internal static class SilentConnections
{
    /// <summary>With the shortest retransmission timeout, 200 ms, no pause before this limit exceeds 1.6 s.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(LimitSeconds);

    private const int LimitSeconds = 4;
    private const int KeepAliveSeconds = 1;

    private const int TcpLevel = 6;
    private const int WindowsMaxRetransmissionTime = 5; // TCP_MAXRT
    private const int MacRetransmissionDropTime = 0x80; // TCP_RXT_CONNDROPTIME
    private const int LinuxInfo = 11; // TCP_INFO

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);
    private static readonly ConditionalWeakTable<Socket, object?> Watched = [];
    private static readonly ConditionalWeakTable<Socket, string> Reasons = [];
    private static readonly Lazy<Thread> Checker = new(StartChecker);

    /// <summary>Applies the limit to a connected socket, for the rest of its life.</summary>
    public static void Watch(Socket socket)
    {
        // Linux has TCP_USER_TIMEOUT, but that also ends a connection whose peer acknowledges with a full window.
        if (OperatingSystem.IsLinux())
        {
            Watched.AddOrUpdate(socket, null);
            _ = Checker.Value;
        }
        else if (OperatingSystem.IsWindows())
        {
            SetIfSupported(() => SetLimit(socket, WindowsMaxRetransmissionTime));
        }
        else if (OperatingSystem.IsMacOS())
        {
            SetIfSupported(() => SetLimit(socket, MacRetransmissionDropTime));
        }

        // An end that only receives, or that waits for a response, has nothing to retransmit.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        SetIfSupported(() =>
        {
            const int Probes = (LimitSeconds / KeepAliveSeconds) - 1;
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        });
    }

    /// <summary>Why this class closed the socket, or null. The owner's exception reports only a closed socket.</summary>
    public static string? WhyClosed(Socket? socket) =>
        socket is not null && Reasons.TryGetValue(socket, out var reason) ? reason : null;

    private static void SetLimit(Socket socket, int option) =>
        socket.SetRawSocketOption(TcpLevel, option, BitConverter.GetBytes(LimitSeconds));

    private static void SetIfSupported(Action set)
    {
        try
        {
            set();
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ProtocolOption)
        {
            // Wine and older versions of Windows lack these options. The system's intervals apply.
        }
    }

    private static Thread StartChecker()
    {
        var thread = new Thread(CheckForever) { Name = "silent connections", IsBackground = true };
        thread.UnsafeStart();
        return thread;
    }

    private static void CheckForever()
    {
        while (true)
        {
            Thread.Sleep(CheckInterval);
            foreach (var (socket, _) in Watched)
            {
                Check(socket);
            }
        }
    }

    private static void Check(Socket socket)
    {
        try
        {
            var info = default(TcpInfo);
            socket.GetRawSocketOption(TcpLevel, LinuxInfo, MemoryMarshal.AsBytes(new Span<TcpInfo>(ref info)));
            if (info.IsSilent)
            {
                Reasons.AddOrUpdate(socket, $"the peer acknowledged nothing for {LimitSeconds} s");

                // Without lingering, the kernel discards the unsent data instead of delivering it late.
                socket.Close(timeout: 0);
            }
        }
        catch (Exception error) when (error is ObjectDisposedException or SocketException)
        {
            Watched.Remove(socket);
        }
    }

    /// <summary>The start of Linux's <c>struct tcp_info</c>.</summary>
    [StructLayout(LayoutKind.Explicit)]
    private readonly struct TcpInfo
    {
        [FieldOffset(2)]
        private readonly byte _retransmissions;

        [FieldOffset(3)]
        private readonly byte _unansweredProbes;

        [FieldOffset(52)]
        private readonly uint _msSinceData;

        [FieldOffset(56)]
        private readonly uint _msSinceAcknowledgment;

        public bool IsSilent => IsUnanswered && Math.Min(_msSinceData, _msSinceAcknowledgment) >= LimitSeconds * 1000;

        /// <summary>Probes of a full window are many seconds apart, and the answer to one may be in flight.</summary>
        private bool IsUnanswered => _retransmissions > 0 || _unansweredProbes > 1;
    }
}
