namespace Quorate.Byzantine.Network;

/// <summary>Byte strings by their hash. The one that was added longest ago is evicted first. Not thread-safe.</summary>
internal sealed class PayloadCache(int maxBytes, int lifetimeMs)
{
    private readonly LinkedList<Item> _byAge = [];
    private readonly Dictionary<Hash, LinkedListNode<Item>> _byDigest = [];
    private long _bytes;

    /// <returns>Empty if the cache lacks it.</returns>
    public ReadOnlyMemory<byte> Find(Hash digest) => _byDigest.TryGetValue(digest, out var node) ? node.Value.Bytes : default;

    /// <returns>False if the cache already had it. Its lifetime then begins again.</returns>
    public bool Add(Hash digest, ReadOnlyMemory<byte> bytes, long nowMs)
    {
        var isNew = !Remove(digest);
        _byDigest[digest] = _byAge.AddLast(new Item(digest, bytes, nowMs));
        _bytes += SizeOf(bytes);
        Expire(nowMs);
        return isNew;
    }

    public void Expire(long nowMs)
    {
        while (_byAge.First is { Value: var oldest } && (_bytes > maxBytes || nowMs - oldest.AddedAtMs >= lifetimeMs))
        {
            Remove(oldest.Digest);
        }
    }

    private static int SizeOf(ReadOnlyMemory<byte> bytes) => Math.Max(bytes.Length, Outline.MinPayloadBytes);

    private bool Remove(Hash digest)
    {
        if (_byDigest.Remove(digest, out var node))
        {
            _byAge.Remove(node);
            _bytes -= SizeOf(node.Value.Bytes);
        }

        return node is not null;
    }

    private readonly record struct Item(Hash Digest, ReadOnlyMemory<byte> Bytes, long AddedAtMs);
}
