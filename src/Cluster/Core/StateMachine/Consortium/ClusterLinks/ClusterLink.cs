using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.StateMachine.Consortium.ClusterLinks;

public enum ClusterLinkStatus
{
    Open,

    /// <summary>No statement of the peer was verified within the trust period.</summary>
    Expired,

    /// <summary>The peer's members signed two headers of one height.</summary>
    Frozen,
    Closed,
}

/// <summary>Why a packet was not delivered. The values are part of the log's format.</summary>
public enum PacketFault : byte
{
    /// <summary>It arrived after its deadline, by the receiver's time.</summary>
    TimedOut = 1,
    Closed = 2,

    /// <summary>The receiving end has no target queue.</summary>
    NoTarget = 3,
    Invalid = 4,
    AccountNotFound = 5,
    CreditLimit = 6,

    /// <summary>The sender does not send a message of over <see cref="ClusterLink.MaxMessageBytes"/>.</summary>
    TooLarge = 7,

    // With these three, the packet waits until its deadline.
    QueueNotFound = 8,
    QueueFull = 9,
    QuotaExceeded = 10,
}

/// <summary>What the members vote on for their end of a link.</summary>
/// <param name="Source">The local queue whose messages are sent; null if there is none.</param>
/// <param name="Target">The local queue that receives the peer's messages; null if there is none.</param>
/// <param name="TimeoutMs">How long after it became ready a message or transfer may still be delivered.</param>
/// <param name="TrustMs">How long the peer's members are trusted after their last verified statement.</param>
/// <param name="CreditLimit">How much more credit may arrive than was sent. With 0, only escrowed credit can return.</param>
public sealed record ClusterLinkSettings(string? Source, string? Target, long TimeoutMs, long TrustMs, long CreditLimit);

/// <param name="Member">The sender's member that debited <paramref name="From"/>.</param>
public sealed record PacketCredit(string Member, string From, string To, long Amount);

/// <summary>A message or a transfer that waits for the peer's acknowledgement. Times are milliseconds since 1970.</summary>
/// <param name="Delivery">Holds the message in flight in the source queue.</param>
public sealed record Packet(long ReadyAtMs, long DeadlineMs, NewMessage? Message, Receipt Delivery, PacketCredit? Credit)
{
    internal long Size => StateSize.Item + (Message is null ? 0 : MessageQueue.SizeOf(Message)) + (Credit is null ? 0 : StateSize.Of(Credit.From + Credit.To));
}

public sealed record PacketRefusal(long Sequence, PacketFault Fault);

/// <summary>Two headers of the peer with one height, by their hashes.</summary>
public sealed record HeaderConflict(long Height, string First, string Second);

/// <summary>One end of a link. Immutable: a change creates a new record.</summary>
/// <param name="Name">The same at both ends. A closed link keeps it, so that no proof is valid for a later link.</param>
/// <param name="Peer">The hash of the peer's genesis, in hexadecimal.</param>
public sealed record ClusterLink(string Name, string Peer, string PeerName, ClusterLinkSettings Settings, PeerTrust Trust)
{
    /// <summary>Links of one cluster, closed ones included.</summary>
    public const int MaxCount = 256;

    public const int MaxPendingMessages = 256;

    /// <summary>Each member has an equal part.</summary>
    public const int MaxPendingTransfers = 128;
    public const long MaxMessageBytes = 2 << 20;

    /// <summary>Begins the names of the links' ledger accounts, which no command can use.</summary>
    public const string LedgerPrefix = LedgerTable.SystemPrefix + "link.";

    public bool IsClosed { get; init; }

    /// <summary>The last sequence number that was acknowledged or returned. <see cref="Pending"/> continues from it.</summary>
    public long Settled { get; init; }

    public IReadOnlyList<Packet> Pending { get; init; } = [];

    /// <summary>How many of the settled packets were returned, and the latest of them.</summary>
    public long Returned { get; init; }

    public PacketRefusal? LastReturn { get; init; }

    /// <summary>The peer's last sequence number that was delivered or refused here.</summary>
    public long Received { get; init; }

    /// <summary>How many of the received packets were refused.</summary>
    public long Refused { get; init; }

    /// <summary>The refusals that the peer has not settled yet.</summary>
    public IReadOnlyList<PacketRefusal> Refusals { get; init; } = [];

    /// <summary>Why the peer's next packet waits; null if it does not.</summary>
    public PacketFault? Blocked { get; init; }

    public long Sent => Settled + Pending.Count;

    /// <summary>The link's ledger account. A positive balance is in escrow, and a negative one was created for the peer's credit.</summary>
    public string Account => LedgerPrefix + Name;

    public long TrustedUntilMs => Trust.VerifiedAtMs + Settings.TrustMs;

    /// <summary>The consumer of the source queue, and the owner of the link's queue items. No member can have this name.</summary>
    internal string Owner => $"link:{Name}";

    internal long Size => StateSize.Of(Name + PeerName + Settings.Source + Settings.Target) + Trust.Size + Pending.Sum(packet => packet.Size)
        + (Refusals.Count * 32L);

    /// <summary>The bound on the bytes of pending messages. A larger message is sent alone.</summary>
    public static long MaxPendingBytes(long quotaBytes) => Math.Min(512 << 10, quotaBytes / 32);

    public ClusterLinkStatus StatusAt(long nowMs) =>
        IsClosed ? ClusterLinkStatus.Closed
        : Trust.Conflict is not null ? ClusterLinkStatus.Frozen
        : nowMs >= TrustedUntilMs ? ClusterLinkStatus.Expired
        : ClusterLinkStatus.Open;

    /// <summary>Why no proof is accepted; null if the peer is trusted. A closed link still needs trust to settle its packets.</summary>
    internal ClusterLinkError? Distrust(long nowMs) =>
        Trust.Conflict is not null ? ClusterLinkError.Frozen : nowMs >= TrustedUntilMs ? ClusterLinkError.Expired : null;
}
