namespace Quorate.Core.Collections;

/// <summary>
/// Searches a sorted array of strings without reading most of them. It stores their common prefix once, and the next four characters of each as a number.
/// In a large tree, each string that a search reads is a cache miss.
/// </summary>
internal sealed class KeyHeads
{
    private const int HeadChars = 4;

    private readonly string _prefix;
    private readonly ulong[] _heads;

    /// <param name="keys">At least one, in ordinal order.</param>
    public KeyHeads(ReadOnlySpan<string> keys)
    {
        _prefix = new string(keys[0].AsSpan(0, keys[0].AsSpan().CommonPrefixLength(keys[^1])));
        _heads = new ulong[keys.Length];
        for (var i = 0; i < keys.Length; i++)
        {
            _heads[i] = HeadOf(keys[i]);
        }
    }

    /// <summary>The position of the last key that is not after <paramref name="key"/>; -1 if there is none.</summary>
    /// <param name="keys">The keys that this instance was created from.</param>
    public int Floor(string[] keys, string key)
    {
        if (!key.StartsWith(_prefix, StringComparison.Ordinal))
        {
            return string.CompareOrdinal(key, _prefix) < 0 ? -1 : _heads.Length - 1;
        }

        // A linear count has no unpredictable branch.
        var (head, low, high) = (HeadOf(key), 0, 0);
        foreach (var other in _heads)
        {
            low += other < head ? 1 : 0;
            high += other <= head ? 1 : 0;
        }

        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = string.CompareOrdinal(keys[middle], key) <= 0 ? (middle + 1, high) : (low, middle);
        }

        return low - 1;
    }

    private ulong HeadOf(string key)
    {
        var head = 0UL;
        for (var i = _prefix.Length; i < _prefix.Length + HeadChars; i++)
        {
            head = (head << 16) | (i < key.Length ? key[i] : 0u);
        }

        return head;
    }
}
