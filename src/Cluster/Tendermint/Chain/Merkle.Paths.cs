using System.Numerics;

namespace Quorate.Tendermint.Chain;

/// <summary>One node of an audit path.</summary>
/// <param name="IsLeft">Whether the sibling is the left child. Headers do not sign the size of a tree, so a path states sides instead of a position.</param>
public readonly record struct MerkleStep(bool IsLeft, Hash Sibling);

public static partial class Merkle
{
    /// <summary>The audit path of RFC 6962, section 2.1.1, from the leaf to the root.</summary>
    /// <param name="leafHashes">The results of <see cref="Leaf"/>.</param>
    public static IReadOnlyList<MerkleStep> Path(ReadOnlySpan<Hash> leafHashes, int position)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(position, leafHashes.Length);
        var path = new List<MerkleStep>();
        while (leafHashes.Length > 1)
        {
            var split = 1 << BitOperations.Log2((uint)leafHashes.Length - 1);
            var isLeft = position >= split;
            path.Add(new(isLeft, Root(isLeft ? leafHashes[..split] : leafHashes[split..])));
            leafHashes = isLeft ? leafHashes[split..] : leafHashes[..split];
            position -= isLeft ? split : 0;
        }

        path.Reverse();
        return path;
    }

    /// <summary>The root of the tree that contains the leaf at the end of this path.</summary>
    public static Hash RootOf(ReadOnlySpan<byte> leaf, IEnumerable<MerkleStep> path) =>
        path.Aggregate(Leaf(leaf), (hash, step) => step.IsLeft ? Node(step.Sibling, hash) : Node(hash, step.Sibling));
}
