using Quorate.Node.Diagnostics;
using Quorate.Node.Storage;

namespace Quorate.Node.Hosting;

/// <summary>What a node says about itself.</summary>
/// <param name="SinceLeader">Time since it heard from a leader, zero on the leader, null when it never did.</param>
/// <param name="Members">On a leader: what it knows of the others.</param>
/// <param name="RoundTrips">On a leader: how long the others take to acknowledge entries, on average; those that acknowledged none lately are left out.</param>
/// <param name="Mark">The state hash at the newest entry that asked for one; null before the first.</param>
/// <param name="Disk">The space of its log.</param>
/// <param name="ClockAheadMs">On a leader: how far its wall clock is ahead of a majority's; of the others <paramref name="Members"/> tells.</param>
/// <param name="Cluster">The cluster that its data directory belongs to.</param>
/// <param name="Failure">Why the node stopped by itself; null while it works.</param>
public sealed record NodeStatus(
    NodeId Id,
    RaftRole Role,
    Term Term,
    NodeId Leader,
    NodeId VotedFor,
    LogIndex CommitIndex,
    LogIndex AppliedIndex,
    LogIndex LastIndex,
    LogIndex SnapshotIndex,
    Membership Membership,
    TimeSpan? SinceLeader,
    IReadOnlyList<MemberProgress> Members,
    IReadOnlyList<PeerRoundTrip> RoundTrips,
    DateTimeOffset StartedAt,
    LatencyFigures Fsync,
    int InboxLength,
    int SaveQueueLength,
    int ApplyQueueLength,
    bool HasRoom,
    string? Failure,
    StateHashAt? Mark,
    DiskSpace Disk = default,
    long? ClockAheadMs = null,
    ClusterId Cluster = default)
{
    /// <summary>
    /// The <see cref="Failure"/> that a node reports last when it was asked to stop.
    /// </summary>
    internal const string ShuttingDown = "The node is shutting down.";

    /// <summary>When the certificate ends that it shows now; null without TLS, and within its own process.</summary>
    public DateTimeOffset? CertificateEndsAt { get; init; }

    /// <summary>Null for a log backend.</summary>
    internal NodeObservations? Observations { get; init; }

    /// <summary>Null for a node of 0.9.0 or earlier, and for a log backend.</summary>
    internal FormatReport? Formats { get; init; }
}

/// <param name="RoundTrip">From sending entries to the peer until it acknowledged them, its fsync included.</param>
public readonly record struct PeerRoundTrip(NodeId Peer, TimeSpan RoundTrip);
