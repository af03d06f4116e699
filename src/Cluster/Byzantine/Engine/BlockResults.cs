using System.Runtime.InteropServices;
using Quorate.Tendermint.Receipts;

namespace Quorate.Byzantine.Engine;

/// <param name="Data">Empty if only the hash was kept.</param>
internal readonly record struct StoredLeaf(ReadOnlyMemory<byte> Data, Hash Hash);

/// <summary>Collects the leaves of one block's results, encoded as the block store keeps them.</summary>
internal sealed class BlockResults
{
    /// <summary>A short read can have a long result. Beyond this budget only a leaf's hash is kept, so a member loses only its own receipts.</summary>
    private const int MaxLongBytesPerMember = 8 << 20;
    private const int MaxShortLeafBytes = 256;

    private readonly ByteWriter _encoded = new();
    private readonly List<Hash> _hashes = [];
    private readonly Dictionary<string, long> _longBytes = [];

    public ReadOnlyMemory<byte> Encoded => _encoded.WrittenMemory;

    public Hash Root => Merkle.Root(CollectionsMarshal.AsSpan(_hashes));

    public static List<StoredLeaf> Decode(ReadOnlyMemory<byte> encoded)
    {
        var leaves = new List<StoredLeaf>();
        for (var reader = new ByteReader(encoded); reader.Remaining > 0;)
        {
            var data = reader.Bytes();
            leaves.Add(new StoredLeaf(data, data.IsEmpty ? reader.Hash() : Merkle.Leaf(data.Span)));
        }

        return leaves;
    }

    /// <param name="next">The header that holds the root of these results.</param>
    /// <returns>Null if the results have no such leaf.</returns>
    public static ResultProof? Prove(ReadOnlyMemory<byte> encoded, ReceiptId id, SignedHeader next)
    {
        var leaves = Decode(encoded);
        var position = leaves.FindIndex(leaf => !leaf.Data.IsEmpty && ResultLeaf.IdOf(leaf.Data.Span) == (id.Index, id.Ticket));
        return position < 0 ? null : new ResultProof(leaves[position].Data.ToArray(), Merkle.Path([.. leaves.Select(leaf => leaf.Hash)], position), next);
    }

    /// <summary>The log index of the first own result that differs from the agreed ones; null if that leaf is absent or was not kept.</summary>
    public static long? FirstDifference(ReadOnlyMemory<byte> encoded, IReadOnlyList<Hash> agreed) =>
        Decode(encoded).SkipWhile((leaf, position) => position < agreed.Count && leaf.Hash == agreed[position]).FirstOrDefault() is { Data.IsEmpty: false } own
            ? ResultLeaf.IdOf(own.Data.Span)?.Index
            : null;

    public void Add(string member, byte[] leaf)
    {
        _hashes.Add(Merkle.Leaf(leaf));
        var isKept = leaf.Length <= MaxShortLeafBytes || (_longBytes[member] = _longBytes.GetValueOrDefault(member) + leaf.Length) <= MaxLongBytesPerMember;
        _ = isKept ? _encoded.Bytes(leaf) : _encoded.Bytes([]).Hash(_hashes[^1]);
    }
}
