using System.Numerics;
using System.Runtime.CompilerServices;

namespace Quorate.Core.Collections;

/// <summary>
/// Searches a sorted array of strings without reading most of them. It stores their common prefix once, and the next four characters of each as a number.
/// In a large tree, each string that a search reads is a cache miss.
/// </summary>
internal sealed class KeyHeads
{
    private const int HeadChars = 4;

    /// <summary>A multiple of the length of <see cref="Vector{T}"/> on every processor.</summary>
    private const int MaxLanes = 8;

    private readonly string _prefix;
    private readonly int _count;

    // Padded with the highest number.
    private readonly ulong[] _heads;

    /// <param name="keys">At least one, in ordinal order.</param>
    public KeyHeads(ReadOnlySpan<string> keys)
    {
        _prefix = new string(keys[0].AsSpan(0, keys[0].AsSpan().CommonPrefixLength(keys[^1])));
        _count = keys.Length;
        _heads = new ulong[(keys.Length + MaxLanes - 1) / MaxLanes * MaxLanes];
        _heads.AsSpan(keys.Length).Fill(ulong.MaxValue);
        for (var i = 0; i < keys.Length; i++)
        {
            _heads[i] = HeadOf(keys[i]);
        }
    }

    /// <summary>The position of the last key that is not after <paramref name="key"/>; -1 if there is none.</summary>
    /// <param name="keys">The keys that this instance was created from.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)] // Code with Vector<T> is not precompiled.
    public int Floor(string[] keys, string key)
    {
        if (!key.StartsWith(_prefix, StringComparison.Ordinal))
        {
            return string.CompareOrdinal(key, _prefix) < 0 ? -1 : _count - 1;
        }

        // A linear count has no unpredictable branch. A comparison yields -1 in each lane where it holds.
        var (head, below, notAbove) = (new Vector<ulong>(HeadOf(key)), Vector<ulong>.Zero, Vector<ulong>.Zero);
        for (var i = 0; i < _heads.Length; i += Vector<ulong>.Count)
        {
            var others = new Vector<ulong>(_heads, i);
            below -= Vector.LessThan(others, head);
            notAbove -= Vector.LessThanOrEqual(others, head);
        }

        var (low, high) = ((int)Vector.Sum(below), Math.Min((int)Vector.Sum(notAbove), _count));
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = string.CompareOrdinal(keys[middle], key) <= 0 ? (middle + 1, high) : (low, middle);
        }

        return low - 1;
    }

    /// <summary>Reads the memory that <see cref="Floor"/> needs. Returns a number without meaning.</summary>
    public int Prefetch() =>
        _prefix.Length + (int)(_heads[0] + _heads[_heads.Length / 4] + _heads[_heads.Length / 2] + _heads[_heads.Length * 3 / 4] + _heads[^1]);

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
