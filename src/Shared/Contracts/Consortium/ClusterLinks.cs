using System.Text.Json;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string ClusterLinks = Consortium + "/links";

    public static string ClusterLink(string name) => $"{ClusterLinks}/{Segment(name)}";
}

public static partial class AccessAreas
{
    /// <summary>Links to other clusters, by name. Writing means relaying, which reveals the messages on the link.</summary>
    public const string Links = "links";
}

/// <summary>This cluster's end of a link to another cluster, the peer.</summary>
/// <param name="Name">The link's name, which must be the same in both clusters.</param>
/// <param name="Genesis">The content of the peer's genesis file.</param>
/// <param name="SourceQueue">The queue whose messages are sent to the peer. Default: none.</param>
/// <param name="TargetQueue">The queue that receives the peer's messages. Default: none.</param>
/// <param name="TimeoutMs">Milliseconds within which a message or transfer must reach the peer: 1 second to 30 days. Default 1 day.</param>
/// <param name="TrustMs">
/// Milliseconds for which the peer's members are trusted after a proof: 1 second to 365 days, and less than the peer's unbonding period.
/// Default: 14 days, or two thirds of that period if that is shorter.
/// </param>
/// <param name="CreditLimit">How much more credit may arrive than was sent. Default 0: only escrowed credit can return.</param>
public sealed record ClusterLinkSpec(
    string Name,
    JsonElement Genesis,
    string? SourceQueue = null,
    string? TargetQueue = null,
    long? TimeoutMs = null,
    long? TrustMs = null,
    long? CreditLimit = null);

/// <param name="Force">Returns all pending messages and credit without a proof. Whatever the peer has already received then exists twice.</param>
public sealed record ClusterLinkClosure(string Name, bool Force = false);

/// <summary>This cluster's end of a link. A packet is one message or one transfer.</summary>
/// <param name="State">One of <see cref="ClusterLinkStates"/>.</param>
/// <param name="IsClosed">Whether a motion has closed this end. A closed end still accepts acknowledgements.</param>
/// <param name="Peer">The hash of the peer's genesis file.</param>
/// <param name="SourceQueue">The queue whose messages are sent; null if there is none.</param>
/// <param name="TargetQueue">The queue that receives the peer's messages; null if there is none.</param>
/// <param name="TimeoutMs">Milliseconds within which a packet must reach the peer.</param>
/// <param name="TrustMs">Milliseconds for which the peer's members are trusted after a proof.</param>
/// <param name="CreditLimit">How much more credit may arrive than was sent.</param>
/// <param name="Escrow">The credit that was sent minus the credit that arrived.</param>
/// <param name="LagMs">
/// Milliseconds for which the oldest outgoing packet has waited. If none waits, it is 0 for an idle link with a source, and otherwise null.
/// Only the peer knows the lag of incoming packets.
/// </param>
/// <param name="Backlog">The ready messages in the source queue that the link has yet to send.</param>
/// <param name="Sent">The sequence number of the last outgoing packet.</param>
/// <param name="Settled">The last outgoing packet that the peer has acknowledged or rejected. Later packets are pending.</param>
/// <param name="Returned">The number of outgoing packets that were dead-lettered or refunded.</param>
/// <param name="LastReturn">Why the latest of them was returned, such as <c>timed_out</c>; null if there is none.</param>
/// <param name="Received">The sequence number of the last incoming packet that was delivered or rejected.</param>
/// <param name="Rejected">The number of incoming packets that were rejected.</param>
/// <param name="BlockedBy">Why packets cannot pass this end, such as <c>queue_full</c>; null if they can.</param>
/// <param name="PeerHeight">The peer's highest verified block; null before the first proof.</param>
/// <param name="VerifiedAt">When a proof or a motion last renewed the trust in the peer; null before the first proof.</param>
/// <param name="TrustedUntil">When the link expires unless a proof arrives.</param>
/// <param name="NeedsProof">Whether a relay should bring a proof even if it contains no packets.</param>
/// <param name="Conflict">The headers that froze the link; null if it is not frozen.</param>
public sealed record ClusterLinkView(
    string Name,
    string State,
    bool IsClosed,
    string Peer,
    string PeerName,
    string? SourceQueue,
    string? TargetQueue,
    long TimeoutMs,
    long TrustMs,
    long CreditLimit,
    long Escrow,
    long? LagMs,
    long Backlog,
    long Sent,
    long Settled,
    long Returned,
    string? LastReturn,
    long Received,
    long Rejected,
    string? BlockedBy,
    long? PeerHeight,
    DateTimeOffset? VerifiedAt,
    DateTimeOffset TrustedUntil,
    bool NeedsProof,
    ClusterLinkConflict? Conflict,
    ClusterLinkLimits Limits)
{
    /// <summary>The hash of this cluster's genesis file.</summary>
    public string Cluster { get; init; } = "";
}

/// <summary>How much can be pending on a link. Further messages stay in the source queue, and further transfers return 429.</summary>
/// <param name="Bytes">The size of the pending messages. A larger message is sent alone.</param>
/// <param name="Transfers">Each member has an equal share of this number.</param>
public sealed record ClusterLinkLimits(int Messages, long Bytes, int Transfers);

/// <summary>The hashes of two different headers that the peer's members signed for one height.</summary>
public sealed record ClusterLinkConflict(long Height, string First, string Second);

public static class ClusterLinkStates
{
    /// <summary>No outgoing packet waits, and a relay has brought a proof recently.</summary>
    public const string Idle = "idle";

    /// <summary>Outgoing packets have waited for less than 30 seconds.</summary>
    public const string Sending = "sending";

    /// <summary>An outgoing packet has waited for 30 seconds or more.</summary>
    public const string Lagging = "lagging";

    /// <summary>No proof has arrived yet, or the periodic proofs have stopped.</summary>
    public const string NoRelay = "no_relay";

    /// <summary>A queue at this end is missing or full.</summary>
    public const string Blocked = "blocked";

    /// <summary>No proof arrived within the trust period. A motion must resume the link.</summary>
    public const string Expired = "expired";

    /// <summary>The peer's members signed conflicting headers. A motion must resume or close the link.</summary>
    public const string Frozen = "frozen";

    /// <summary>The link is closed, and no packet is pending.</summary>
    public const string Closed = "closed";
}

/// <param name="AfterHeight">The <c>peerHeight</c> of the link in the receiving cluster. Default 0.</param>
/// <example>{ "afterHeight": 1200 }</example>
public sealed record ClusterLinkStatementRequest(long? AfterHeight = null);

/// <param name="Proof">The pending packets and acknowledgements of one end, with the signed headers that prove them, in Base64.</param>
/// <example>{ "proof": "AQID" }</example>
public sealed record ClusterLinkStatement(string Proof);

/// <summary>What a proof changed. All counts are 0 for a repeated proof.</summary>
/// <param name="PeerHeight">The peer's highest verified block; after a conflict, the conflict's height.</param>
/// <param name="Delivered">Incoming packets that were delivered.</param>
/// <param name="Rejected">Incoming packets that were rejected.</param>
/// <param name="Acknowledged">Outgoing packets that the peer delivered.</param>
/// <param name="Returned">Outgoing packets that were dead-lettered or refunded.</param>
/// <param name="Conflict">Not null if the proof froze the link.</param>
public sealed record ClusterLinkProgress(long PeerHeight, long Delivered, long Rejected, long Acknowledged, long Returned, ClusterLinkConflict? Conflict);

/// <param name="Genesis">The content of the peer's genesis file.</param>
/// <param name="First">The content of a receipt file from the peer.</param>
/// <param name="Second">A receipt with a different header of the same height.</param>
/// <example>{ "genesis": { "name": "port" }, "first": { "version": 1, "proof": "AQID" }, "second": { "version": 1, "proof": "AQIE" } }</example>
public sealed record ClusterLinkConflictRequest(JsonElement Genesis, JsonElement First, JsonElement Second);

/// <param name="Id">The transfer happens once for each id.</param>
/// <param name="From">The account in this cluster to debit.</param>
/// <param name="To">The account in the peer to credit.</param>
/// <param name="Amount">A positive 64-bit integer.</param>
/// <example>{ "id": "invoice-17", "from": "tenants/acme", "to": "port/fees", "amount": 40 }</example>
public sealed record ClusterLinkTransferRequest([property: Name] string Id, [property: Name] string From, [property: Name] string To, long Amount);

/// <summary>The credit is in escrow. It is refunded if the peer rejects it.</summary>
/// <param name="Sequence">The packet's sequence number; null if an earlier request with this id sent it.</param>
public sealed record ClusterLinkTransferResponse(string Id, long? Sequence);
