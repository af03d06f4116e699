namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Anchors = Consortium + "/anchors";

    public static string AnchorProof(long first, long last, long height) => FormattableString.Invariant($"{Anchors}/{first}/{last}/{height}");
}

/// <summary>The state of a gateway that posts header hashes to an EVM chain.</summary>
/// <param name="Account">The address that posts the anchors.</param>
/// <param name="ChainId">The configured id of the EVM chain.</param>
/// <param name="IntervalMs">The time between anchors.</param>
/// <param name="Height">The last block that a mined anchor covers; null if there is none, or if it is unknown.</param>
/// <param name="Transaction">The hash of that anchor's transaction.</param>
/// <param name="PendingTransaction">The hash of a transaction that is posted but not mined; null if there is none.</param>
/// <param name="Failure">Why the last attempt failed; null if it did not.</param>
/// <param name="ConflictHeight">An anchored block that this member's history does not contain; null if no such block is known.</param>
public sealed record AnchoringView(
    string Account, long ChainId, long IntervalMs, long? Height, string? Transaction, string? PendingTransaction, string? Failure, long? ConflictHeight);

/// <summary>Proof that an anchor contains a block's header.</summary>
/// <param name="HeaderHash">The header's hash, in hexadecimal.</param>
/// <param name="Path">The Merkle audit path from the header to the anchor's root, in hexadecimal.</param>
public sealed record AnchorProofView(string HeaderHash, IReadOnlyList<string> Path);
