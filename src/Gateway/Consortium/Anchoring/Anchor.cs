using System.Buffers.Binary;
using System.Numerics;
using Quorate.Tendermint.Chain;

namespace Quorate.Gateway.Consortium.Anchoring;

/// <summary>A commitment to the headers of consecutive blocks. docs/adr/0034-anchoring.md describes its encoding.</summary>
/// <param name="Header">The hash of the last header.</param>
/// <param name="Root">The Merkle root of all their hashes.</param>
internal sealed record Anchor(long First, long Last, Hash Header, Hash Root)
{
    /// <summary>Bounds the work for a proof, and limits its path to 18 hashes.</summary>
    public const int MaxBlocks = 1 << 18;

    private const byte Version = 1;
    private const int Length = 17 + (2 * Hash.Length);

    public static Anchor Of(long first, Hash[] headers) => new(first, first + headers.Length - 1, headers[^1], Merkle.Root(LeavesOf(headers)));

    public static Hash[] PathOf(Hash[] headers, int position) => [.. Merkle.Path(LeavesOf(headers), position).Select(step => step.Sibling)];

    /// <returns>Null if the bytes are not an anchor.</returns>
    public static Anchor? Decode(ReadOnlySpan<byte> data)
    {
        if (data is not [Version, ..] || data.Length != Length)
        {
            return null;
        }

        var (first, last) = (BinaryPrimitives.ReadInt64BigEndian(data[1..]), BinaryPrimitives.ReadInt64BigEndian(data[9..]));
        return first > 0 && last >= first && last - first < MaxBlocks ? new(first, last, new Hash(data[17..49]), new Hash(data[49..])) : null;
    }

    /// <summary>The initialization code of a contract that logs this anchor, with the genesis hash as the topic, and deploys nothing.</summary>
    public byte[] ToCode(Hash cluster)
    {
        const byte Stop = 0x00, CodeCopy = 0x39, Push1 = 0x60, Push32 = 0x7F, Log1 = 0xA1, CodeLength = 46;
        var heights = new byte[16];
        BinaryPrimitives.WriteInt64BigEndian(heights, First);
        BinaryPrimitives.WriteInt64BigEndian(heights.AsSpan(8), Last);
        return
        [
            Push1, Length, Push1, CodeLength, Push1, 0, CodeCopy, Push32, .. cluster.ToArray(), Push1, Length, Push1, 0, Log1, Stop,
            Version, .. heights, .. Header.ToArray(), .. Root.ToArray(),
        ];
    }

    public bool Covers(long height) => height >= First && height <= Last;

    /// <summary>The height determines the sides of the path, so a tree cannot prove two headers of one height.</summary>
    public bool Proves(long height, Hash header, ReadOnlySpan<Hash> path) =>
        Covers(height) && (height < Last || header == Header) && RootOf(Merkle.Leaf(header.ToArray()), height - First, Last - First + 1, path) == Root;

    private static Hash[] LeavesOf(Hash[] headers) => Array.ConvertAll(headers, header => Merkle.Leaf(header.ToArray()));

    private static Hash? RootOf(Hash leaf, long position, long size, ReadOnlySpan<Hash> path)
    {
        if (size == 1 || path.IsEmpty)
        {
            return size == 1 && path.IsEmpty ? leaf : null;
        }

        var split = 1L << BitOperations.Log2((ulong)size - 1);
        var below = position < split ? RootOf(leaf, position, split, path[..^1]) : RootOf(leaf, position - split, size - split, path[..^1]);
        return below is not { } child ? null : position < split ? Merkle.Node(child, path[^1]) : Merkle.Node(path[^1], child);
    }
}

/// <param name="Block">The number of the EVM chain's block that contains the transaction.</param>
internal sealed record MinedAnchor(Anchor Anchor, string Transaction, long Block);
