namespace Quorate.Node.Transport;

/// <summary>How a node talks to other nodes.</summary>
public sealed record TransportOptions
{
    /// <summary>This node.</summary>
    public required NodeId Node { get; init; }

    /// <summary>Where to listen. Port 0 takes a free one; see <see cref="TcpTransport.LocalEndPoint"/>.</summary>
    public required IPEndPoint Listen { get; init; }

    /// <summary>Shared by all nodes and clients of the cluster; both ends of a connection prove that they know it. Null: nobody has to.</summary>
    public ClusterSecret? Secret { get; init; }

    /// <summary>Null: connections are not encrypted.</summary>
    public TlsFiles? Tls { get; init; }

    /// <summary>Longest frame sent or accepted, in bytes; 1 KiB to 1 GiB.</summary>
    public int MaxFrameBytes { get; init; } = 64 << 20;

    /// <summary>Messages that may wait for one peer; 1 to 1,000,000. More are dropped, and Raft sends anew.</summary>
    public int QueueMessages { get; init; } = 4096;

    /// <summary>Bytes that may wait for one peer; 1 KiB to 1 GiB.</summary>
    public int QueueBytes { get; init; } = 64 << 20;

    /// <summary>Wait before the first attempt to connect again; doubled after each failure, with a jitter of half of it.</summary>
    public TimeSpan ReconnectMin { get; init; } = TimeSpan.FromMilliseconds(50);

    public TimeSpan ReconnectMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>For connecting, and again for the whole handshake.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>A peer that takes nothing for so long is disconnected.</summary>
    public TimeSpan SendTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Connections that may be in the middle of their handshake; at least 1. Beyond it the oldest is closed.</summary>
    public int MaxStrangers { get; init; } = Math.Clamp(OpenFiles.Limit / 16, 16, 256);

    /// <summary>Connections of clients; at least 1. Beyond it the one that has been silent for longest is closed.</summary>
    public int MaxClients { get; init; } = Math.Clamp(OpenFiles.Limit / 8, 16, 4096);

    /// <exception cref="ArgumentException">Lists every value that is out of its range.</exception>
    public void Validate()
    {
        var errors = new List<string>();
        Require(!Node.IsNone && Node.Value.Length <= NodeId.MaxLength, $"Node must be 1 to {NodeId.MaxLength} characters");
        Require(MaxFrameBytes is >= 1 << 10 and <= 1 << 30, "MaxFrameBytes must be from 1 KiB to 1 GiB");
        Require(QueueMessages is >= 1 and <= 1_000_000, "QueueMessages must be from 1 to 1,000,000");
        Require(QueueBytes is >= 1 << 10 and <= 1 << 30, "QueueBytes must be from 1 KiB to 1 GiB");
        Require(ReconnectMin > TimeSpan.Zero && ReconnectMin <= ReconnectMax, "ReconnectMin must be positive and not above ReconnectMax");
        Require(HandshakeTimeout > TimeSpan.Zero, "HandshakeTimeout must be positive");
        Require(SendTimeout > TimeSpan.Zero, "SendTimeout must be positive");
        Require(MaxStrangers >= 1 && MaxClients >= 1, "MaxStrangers and MaxClients must be at least 1");
        if (errors.Count > 0)
        {
            throw new ArgumentException("Transport: " + string.Join("; ", errors));
        }

        void Require(bool holds, string message)
        {
            if (!holds)
            {
                errors.Add(message);
            }
        }
    }
}
