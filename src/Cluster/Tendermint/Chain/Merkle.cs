using System.Numerics;

namespace Quorate.Tendermint.Chain;

/// <summary>The Merkle tree of RFC 6962, section 2.1.</summary>
public static partial class Merkle
{
    private const int MaxStackBytes = 512;

    public static Hash Leaf(ReadOnlySpan<byte> data)
    {
        var bytes = data.Length < MaxStackBytes ? stackalloc byte[data.Length + 1] : new byte[data.Length + 1];
        bytes[0] = 0;
        data.CopyTo(bytes[1..]);
        return Hash.Of(bytes);
    }

    public static Hash Node(Hash left, Hash right)
    {
        Span<byte> bytes = stackalloc byte[1 + (2 * Hash.Length)];
        bytes[0] = 1;
        left.CopyTo(bytes[1..]);
        right.CopyTo(bytes[(1 + Hash.Length)..]);
        return Hash.Of(bytes);
    }

    /// <param name="leafHashes">The results of <see cref="Leaf"/>.</param>
    public static Hash Root(ReadOnlySpan<Hash> leafHashes)
    {
        if (leafHashes.Length <= 1)
        {
            return leafHashes.IsEmpty ? Hash.Of([]) : leafHashes[0];
        }

        var split = 1 << BitOperations.Log2((uint)leafHashes.Length - 1);
        return Node(Root(leafHashes[..split]), Root(leafHashes[split..]));
    }
}
