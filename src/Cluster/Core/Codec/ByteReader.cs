using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Quorate.Core.Codec;

/// <summary>Reads an item.</summary>
/// <exception cref="FormatException">The bytes are no such item.</exception>
public delegate T Reader<out T>(ref ByteReader reader);

/// <summary>Reads what <see cref="ByteWriter"/> wrote. Whatever the bytes are, it answers or throws <see cref="FormatException"/>.</summary>
public ref struct ByteReader(ReadOnlyMemory<byte> source)
{
    /// <summary>A value may keep its source alive if the rest of the source is at most 1/8 of the value's length.</summary>
    private const int SlackDivisor = 8;

    private readonly ReadOnlyMemory<byte> _source = source;
    private readonly ReadOnlySpan<byte> _span = source.Span;

    /// <summary>Whether the source is never overwritten, which allows <see cref="OwnedBytes()"/> to avoid a copy.</summary>
    public bool IsSourceImmutable { get; init; }

    public int Position { get; private set; }

    public readonly int Remaining => _span.Length - Position;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte Byte() => Remaining > 0 ? _span[Position++] : throw Truncated(1);

    /// <summary>The byte that comes next; it stays to be read.</summary>
    public readonly byte Peek() => Remaining > 0 ? _span[Position] : throw new FormatException($"a byte needed at {Position}, none left");

    /// <exception cref="FormatException">The byte is neither 0 nor 1.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Bool() => Byte() is var flag && flag <= 1 ? flag == 1 : throw NotAFlag(flag);

    /// <summary>A value of an enumeration of one byte.</summary>
    /// <exception cref="FormatException">The enumeration has no such value.</exception>
    public T OneOf<T>()
        where T : struct, Enum
    {
        var value = Unsafe.BitCast<byte, T>(Byte());
        return Enum.IsDefined(value) ? value : throw new FormatException($"{value} at {Position - 1} is no {typeof(T).Name}");
    }

    public uint UInt32() => BinaryPrimitives.ReadUInt32LittleEndian(Take(4));

    public long Int64() => BinaryPrimitives.ReadInt64LittleEndian(Take(8));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long VarInt() => Byte() is var first && first < 0x80 ? first : VarIntAfter(first);

    /// <summary>A count of things that each take at least one byte, so that a damaged count cannot ask for endless memory.</summary>
    public int Count() => VarInt() is var count && count >= 0 && count <= Remaining ? (int)count : throw TooMany(count);

    /// <summary>A slice of the source; copy it when the source is used again.</summary>
    public ReadOnlyMemory<byte> Bytes()
    {
        var length = Count();
        var slice = _source.Slice(Position, length);
        Position += length;
        return slice;
    }

    /// <summary>Bytes that may be retained: they keep little more memory alive than their own length. Every value in a command is read with this.</summary>
    public ReadOnlyMemory<byte> OwnedBytes() => OwnedBytes(copiedLength: 0);

    /// <summary>As <see cref="OwnedBytes()"/>, for a table that copies short values anyway. Such a value may keep a small source alive.</summary>
    /// <param name="copiedLength">The longest value that the table copies.</param>
    internal ReadOnlyMemory<byte> OwnedBytes(int copiedLength)
    {
        var slice = Bytes();
        var slack = slice.Length <= copiedLength ? copiedLength : slice.Length / SlackDivisor;
        return IsSourceImmutable && MemoryMarshal.TryGetArray(slice, out var segment) && segment.Array!.Length - slice.Length <= slack
            ? slice
            : slice.ToArray();
    }

    /// <summary>Passes over texts, and answers the slice of the source that holds them.</summary>
    public ReadOnlyMemory<byte> Skip(int texts)
    {
        var start = Position;
        for (var i = 0; i < texts; i++)
        {
            Take(Count());
        }

        return _source[start..Position];
    }

    public string String() => Encoding.UTF8.GetString(Bytes().Span);

    /// <summary>The same string when it is the one expected: what a thousand items have in common is in memory once.</summary>
    public string String(string? expected)
    {
        var bytes = Bytes().Span;
        return expected is not null && Ascii.Equals(bytes, expected) ? expected : Encoding.UTF8.GetString(bytes);
    }

    public string? OptionalString() => Bool() ? String() : null;

    public long? OptionalInt64() => Bool() ? VarInt() : null;

    /// <summary>Copies the bytes: what they are read from may be a large buffer.</summary>
    public ReadOnlyMemory<byte>? OptionalCopy() => Bool() ? Bytes().ToArray() : (ReadOnlyMemory<byte>?)null;

    public T? Optional<T>(Reader<T> read)
        where T : class => Bool() ? read(ref this) : null;

    /// <summary>A count, then each item.</summary>
    public T[] List<T>(Reader<T> read)
    {
        var items = new T[Count()];
        for (var i = 0; i < items.Length; i++)
        {
            items[i] = read(ref this);
        }

        return items;
    }

    /// <exception cref="FormatException">Bytes are left.</exception>
    public readonly void End()
    {
        if (Remaining != 0)
        {
            throw new FormatException($"{Remaining} bytes too many after {Position}");
        }
    }

    private long VarIntAfter(byte first)
    {
        var value = (ulong)(first & 0x7F);
        for (var shift = 7; shift < 64; shift += 7)
        {
            var next = Byte();
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return (long)value;
            }
        }

        throw TooLong();
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (Remaining < count)
        {
            throw Truncated(count);
        }

        var span = _span.Slice(Position, count);
        Position += count;
        return span;
    }

    // The messages are built out of line: a method that formats a string clears a large stack frame on every call.
    private readonly FormatException Truncated(int count) => new($"{count} bytes needed at {Position}, {Remaining} left");

    private readonly FormatException NotAFlag(byte value) => new($"{value} at {Position - 1} is not a flag");

    private readonly FormatException TooLong() => new($"number at {Position} is longer than 64 bits");

    private readonly FormatException TooMany(long count) => new($"{count} items at {Position} do not fit into {Remaining} bytes");
}
