namespace Quorate.Byzantine;

public enum MemberPhase : byte
{
    /// <summary>Loading the snapshot and replaying the stored blocks.</summary>
    Starting,

    /// <summary>The key belongs to no member, as far as this process knows.</summary>
    NotAdmitted,
    CatchingUp,
    Running,

    /// <summary>Its results or state differ from those that a quorum signed. It serves no requests.</summary>
    Diverged,
    Failed,
}

/// <summary>The cluster as one process observes it.</summary>
public sealed record MemberStatus
{
    public required string ClusterId { get; init; }

    public required string Key { get; init; }

    /// <summary>The member that owns <see cref="Key"/>; null if the key is not admitted.</summary>
    public string? Member { get; init; }

    public bool Votes { get; init; }

    public MemberPhase Phase { get; init; }

    /// <summary>Why this process cannot serve or vote; null if it can.</summary>
    public string? Problem { get; init; }

    /// <summary>The last committed block.</summary>
    public long Height { get; init; }

    public int Round { get; init; }

    /// <summary>One of <c>propose</c>, <c>prevote</c>, <c>precommit</c>.</summary>
    public string Step { get; init; } = "propose";

    public string? Proposer { get; init; }

    /// <summary>Null if no block was committed since the start.</summary>
    public TimeSpan? SinceLastBlock { get; init; }

    public bool HasQuorum { get; init; }

    /// <summary>How many more members can fail, the heaviest first. It is 0 without a quorum, and null if this process is not running.</summary>
    public int? FaultTolerance { get; init; }

    public IReadOnlyList<PeerStatus> Members { get; init; } = [];

    public IReadOnlyList<DoubleSigning> Evidence { get; init; } = [];

    public IReadOnlyList<Divergence> Divergences { get; init; } = [];

    /// <summary>The height of the newest snapshot that a quorum signed.</summary>
    public long? SnapshotHeight { get; init; }

    public long OldestHeight { get; init; } = 1;

    /// <summary>Earlier entries have no receipts any more.</summary>
    public long OldestReceiptIndex { get; init; } = 1;

    public long BlockBytes { get; init; }

    /// <summary>Why the last snapshot could not be saved or downloaded.</summary>
    public string? SnapshotFailure { get; init; }
}

/// <param name="Key">The voting key.</param>
public sealed record PeerStatus(string Name, string Organization, long Weight, string Key)
{
    public IReadOnlyList<string> GatewayKeys { get; init; } = [];

    /// <summary>Whether this process holds the voting key.</summary>
    public bool IsSelf { get; init; }

    public bool IsConnected { get; init; }

    /// <summary>Whether it is connected, has voted recently, has not signed twice and has not diverged.</summary>
    public bool IsHealthy { get; init; }

    public string? Address { get; init; }

    /// <summary>Why it is not connected.</summary>
    public string? LastError { get; init; }

    public TimeSpan? RoundTrip { get; init; }

    /// <summary>The last block that it reports as committed.</summary>
    public long? Height { get; init; }

    /// <summary>As the member reports it; null if unknown.</summary>
    public MemberPhase? Phase { get; init; }

    /// <summary>Consecutive heights without a vote from it.</summary>
    public int MissedVotes { get; init; }

    public long? LastVoteHeight { get; init; }
}

/// <param name="Kind">One of <c>proposal</c>, <c>prevote</c>, <c>precommit</c>.</param>
/// <param name="Proof">Both signed votes, as an encoded <see cref="Tendermint.Chain.Evidence"/>.</param>
public sealed record DoubleSigning(string Member, string Key, long Height, int Round, string Kind, ReadOnlyMemory<byte> Proof);

/// <param name="Height">0 if unknown.</param>
/// <param name="Entry">The log index of the first result that differs, or of the snapshot that differs.</param>
public sealed record Divergence(string Member, long Height, long Entry, string Detail);
