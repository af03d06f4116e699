namespace Quorate.Core.StateMachine.Consortium.ClusterLinks;

/// <summary>Why a command for a link was rejected. The values are part of the log's format.</summary>
public enum ClusterLinkError : byte
{
    NotFound = 1,
    Frozen = 2,
    Closed = 3,
    Expired = 4,

    /// <summary>The proof is corrupt, or a signature or hash in it is wrong.</summary>
    InvalidProof = 5,

    /// <summary>The proof is from another cluster, or its statement is for another cluster or link.</summary>
    WrongLink = 6,

    /// <summary>The last header is not signed by the trusted members: it is outdated or forged, or a change of members is missing.</summary>
    Untrusted = 7,

    /// <summary>The member has used its part of <see cref="ClusterLink.MaxPendingTransfers"/>.</summary>
    TooManyTransfers = 8,
}

/// <summary>The result of a command for a link. A closed hierarchy; <see cref="ClusterLinkFormat"/> encodes every case.</summary>
public abstract record ClusterLinkResult : CommandResult
{
    /// <summary>Nothing was changed.</summary>
    public sealed record Rejected(ClusterLinkError Error) : ClusterLinkResult
    {
        internal override bool IsTransient => true;
    }

    /// <summary>All that the peer needs from this end, as in <see cref="ClusterLink"/>. Each statement supersedes the earlier ones.</summary>
    public sealed record Statement(string Name, string Peer, long Settled, IReadOnlyList<Packet> Pending, long Received, IReadOnlyList<PacketRefusal> Refusals)
        : ClusterLinkResult
    {
        public static void Write(ByteWriter writer, Statement it) => writer.String(it.Name).String(it.Peer).VarInt(it.Settled)
            .List(it.Pending, ClusterLinkFormat.Write).VarInt(it.Received).List(it.Refusals, ClusterLinkFormat.Write);

        public static Statement Read(ref ByteReader reader) => new(
            reader.String(), reader.String(), reader.VarInt(), reader.List(ClusterLinkFormat.ReadPacket), reader.VarInt(),
            reader.List(ClusterLinkFormat.ReadRefusal));
    }

    /// <summary>A proof was verified. All counts are 0 if it was repeated, or had only headers.</summary>
    /// <param name="Height">The peer's highest verified header.</param>
    /// <param name="Delivered">With <paramref name="Refused"/>, the peer's packets that it brought.</param>
    /// <param name="Acknowledged">With <paramref name="Returned"/>, the local packets that it settled.</param>
    public sealed record Accepted(long Height, long Delivered, long Refused, long Acknowledged, long Returned) : ClusterLinkResult;

    /// <summary>The proof froze the link.</summary>
    public sealed record Froze(HeaderConflict Conflict) : ClusterLinkResult;

    /// <summary>The credit is in escrow.</summary>
    /// <param name="Sequence">Null if a transfer with this id was sent earlier, so nothing changed.</param>
    public sealed record Escrowed(long? Sequence) : ClusterLinkResult;
}

public sealed record ClusterLinkChanged(string Name) : StateEvent;
