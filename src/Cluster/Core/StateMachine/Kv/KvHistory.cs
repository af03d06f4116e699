using System.Runtime.CompilerServices;

namespace Quorate.Core.StateMachine.Kv;

/// <summary>What a write made of a key.</summary>
public enum KvChange : byte
{
    Put = 1,
    Deleted = 2,
    Expired = 3,
}

/// <summary>One state that a key was in.</summary>
/// <param name="Revision">Log index of the write.</param>
/// <param name="Until">Log index of the next write, which ended this state; for an end of the key, its own. 0 for what the key holds now.</param>
/// <param name="Value">UTF-8 JSON; empty unless it was put.</param>
/// <param name="Version">Writes since the key was created, from 1; 0 for an end of the key.</param>
/// <param name="Reason">Why, as the writer said.</param>
public sealed record KvRevision(
    long Revision, long Until, KvChange Change, HlcTimestamp At, ReadOnlyMemory<byte> Value, long Version, string? Reason)
{
    /// <summary>Bytes that an earlier revision counts with, beside its value: its metadata and the link to it.</summary>
    public const int Overhead = 128;

    /// <summary>Whether the value had neither a TTL nor a session. Null for an end of the key, and for a value replaced before log format 8.</summary>
    public bool? IsPermanent { get; init; }
}

/// <summary>A past revision: a value that was replaced, or the deletion or expiry of the key.</summary>
internal readonly record struct KvPast(long Until, KvChange Change, KvRecord Record, bool? IsPermanent = null)
{
    public KvRevision ToRevision() =>
        new(Record.Revision, Until, Change, Record.ModifiedAt, Record.OwnedValue, Record.Version, Record.Reason) { IsPermanent = IsPermanent };
}

/// <summary>The past revisions of one key, oldest first, as their sequence numbers in the <see cref="KvRevisionLog"/>.</summary>
internal struct KvHistory
{
    public const int Capacity = KvTable.KeptRevisions - 1;

    private Numbers _numbers;

    public int Count { get; private set; }

    public readonly long this[int position] => _numbers[position];

    /// <param name="first">The first sequence number that has not been evicted. Earlier ones are left out.</param>
    public static KvHistory Of(long[] numbers, long first)
    {
        var history = default(KvHistory);
        foreach (var number in numbers)
        {
            if (number >= first)
            {
                history.Add(number);
            }
        }

        return history;
    }

    /// <summary>Replaces the content with what <see cref="Write"/> wrote.</summary>
    /// <param name="first">As in <see cref="Of"/>.</param>
    public void Read(ref ByteReader reader, long first)
    {
        Count = 0;
        var number = 0L;
        for (int left = reader.Byte(); left > 0; left--)
        {
            number += reader.VarInt();
            if (number >= first)
            {
                Add(number);
            }
        }
    }

    public readonly void Write(ByteWriter writer)
    {
        writer.Byte((byte)Count);
        for (var i = 0; i < Count; i++)
        {
            writer.VarInt(_numbers[i] - (i == 0 ? 0 : _numbers[i - 1]));
        }
    }

    public readonly long[] ToArray() => _numbers[..Count].ToArray();

    public void Add(long number) => _numbers[Count++] = number;

    public long TakeNewest() => _numbers[--Count];

    public long TakeOldest()
    {
        var oldest = _numbers[0];
        _numbers[1..Count].CopyTo(_numbers);
        Count--;
        return oldest;
    }

    [InlineArray(Capacity)]
    private struct Numbers
    {
        private long _first;
    }
}
