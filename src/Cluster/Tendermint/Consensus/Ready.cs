using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <summary>
/// The work of the host after stepping a <see cref="TendermintNode"/>. Safety depends on the order:
/// <code>
///   1. SendAtOnce       may overlap the save
///   2. Save             one write, one fsync
///   3. SendAfterSave    only when this save and all earlier ones are durable
///   4. Decided          make it durable, execute it, then call Executed
///   5. Serve, Evidence
/// </code>
/// </summary>
public sealed class Ready
{
    public static readonly Ready Nothing = new();

    /// <summary>Messages without votes. The host may drop any message: the node repairs losses.</summary>
    public IReadOnlyList<Outgoing> SendAtOnce { get; init; } = [];

    /// <summary>Replaces the state that was saved before.</summary>
    public SigningState? Save { get; init; }

    public IReadOnlyList<Outgoing> SendAfterSave { get; init; } = [];

    /// <summary>The next block of the chain, with its commit. It is final.</summary>
    public CertifiedBlock? Decided { get; init; }

    public IReadOnlyList<BlockRange> Serve { get; init; } = [];

    /// <summary>Double signing that the node has just detected or learned of.</summary>
    public IReadOnlyList<Evidence> Evidence { get; init; } = [];
}

public readonly record struct Outgoing(IReadOnlyList<PublicKey> To, IMessage Message);

/// <summary>
/// Stored blocks that a peer has requested. The host sends each as a <see cref="CertifiedBlock"/>, and stops once it has sent
/// <see cref="MaxBytes"/>.
/// </summary>
public readonly record struct BlockRange(PublicKey To, long From, int Count)
{
    public const int MaxCount = 64;
    public const int MaxBytes = 4 << 20;
}

public enum RoundStep : byte
{
    Propose,
    Prevote,
    Precommit,
}

/// <summary>A quorum committed a block that does not continue this node's state.</summary>
/// <param name="Field">The member of <see cref="Header"/> that differs.</param>
public sealed record Divergence(CertifiedBlock Block, string Field);

/// <summary>A member as this node observes it.</summary>
/// <param name="Height">The height that the member last reported; null if it is not connected.</param>
/// <param name="LastVoteHeight">Null if this node has seen no vote of the member since it started.</param>
/// <param name="MissedHeights">Consecutive decided heights without the member's vote, except the last, whose votes may be in flight.</param>
/// <param name="HasPrevoted">In the current round.</param>
/// <param name="HasPrecommitted">In the current round.</param>
public sealed record ValidatorStatus(
    Validator Validator, bool IsConnected, bool IsVoting, long? Height, long? LastVoteHeight, long MissedHeights, bool HasPrevoted, bool HasPrecommitted);
