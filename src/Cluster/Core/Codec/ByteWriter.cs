using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Text;

namespace Quorate.Core.Codec;

/// <summary>
/// Writes the formats of log, wire and snapshot: little-endian numbers, LEB128 variable-length integers, length-prefixed bytes. Each method answers the writer, so that what
/// belongs together is one expression, in the order in which <see cref="ByteReader"/> reads it.
/// </summary>
public sealed class ByteWriter(int capacity = 256) : IBufferWriter<byte>
{
    private byte[] _buffer = new byte[capacity];
    private long _omitted;

    public int Length { get; private set; }

    /// <summary>Whether the bytes are only hashed, never read, so that JSON is written in its canonical form.</summary>
    internal bool IsCanonical { get; init; }

    /// <summary>Whether only the length is wanted, so that values are counted and not copied.</summary>
    internal bool IsMeasuring { get; init; }

    /// <summary>The length with the values that a measuring writer has left out.</summary>
    internal long MeasuredLength => Length + _omitted;

    public ReadOnlySpan<byte> WrittenSpan => _buffer.AsSpan(0, Length);

    public ReadOnlyMemory<byte> WrittenMemory => _buffer.AsMemory(0, Length);

    /// <summary>Forgets what was written and keeps the buffer.</summary>
    public void Clear()
    {
        Length = 0;
        _omitted = 0;
    }

    public byte[] ToArray() => WrittenSpan.ToArray();

    public ByteWriter Byte(byte value)
    {
        Reserve(1);
        _buffer[Length++] = value;
        return this;
    }

    public ByteWriter Bool(bool value) => Byte(value ? (byte)1 : (byte)0);

    public ByteWriter UInt32(uint value)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(Take(4), value);
        return this;
    }

    public ByteWriter Int64(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(Take(8), value);
        return this;
    }

    /// <summary>1 to 10 bytes; small non-negative numbers are short. Negative numbers take ten bytes.</summary>
    public ByteWriter VarInt(long value)
    {
        var rest = (ulong)value;
        Reserve((BitOperations.Log2(rest) / 7) + 1);
        var (buffer, length) = (_buffer, Length);
        for (; rest >= 0x80; rest >>= 7)
        {
            buffer[length++] = (byte)(rest | 0x80);
        }

        buffer[length] = (byte)rest;
        Length = length + 1;
        return this;
    }

    public ByteWriter Bytes(ReadOnlySpan<byte> value) => VarInt(value.Length).Raw(value);

    /// <summary>As <see cref="Bytes"/>, for a JSON value in a command. A retry may format that value differently.</summary>
    internal ByteWriter Json(ReadOnlySpan<byte> value) => IsCanonical ? JsonValues.WriteCanonical(this, value) : Bytes(value);

    internal ByteWriter OptionalJson(ReadOnlyMemory<byte>? value) => value is { } json ? Bool(true).Json(json.Span) : Bool(false);

    /// <summary>Without a length.</summary>
    internal ByteWriter Raw(ReadOnlySpan<byte> value)
    {
        if (IsMeasuring)
        {
            _omitted += value.Length;
            return this;
        }

        value.CopyTo(Take(value.Length));
        return this;
    }

    internal ByteWriter Truncate(int length)
    {
        Length = length;
        return this;
    }

    /// <summary>UTF-8 with its length in bytes before it.</summary>
    public ByteWriter String(string value)
    {
        var length = Encoding.UTF8.GetByteCount(value);
        VarInt(length);
        Encoding.UTF8.GetBytes(value, Take(length));
        return this;
    }

    /// <summary>A flag byte, then the string when there is one.</summary>
    public ByteWriter OptionalString(string? value) => value is null ? Bool(false) : Bool(true).String(value);

    public ByteWriter OptionalInt64(long? value) => value is { } number ? Bool(true).VarInt(number) : Bool(false);

    public ByteWriter OptionalBytes(ReadOnlyMemory<byte>? value) => value is { } bytes ? Bool(true).Bytes(bytes.Span) : Bool(false);

    /// <summary>A flag byte, then the item when there is one.</summary>
    public ByteWriter Optional<T>(T? value, Action<ByteWriter, T> write)
        where T : class => value is null ? Bool(false) : Bool(true).Item(value, write);

    /// <summary>Something that has a way of its own to be written.</summary>
    public ByteWriter Item<T>(T value, Action<ByteWriter, T> write)
    {
        write(this, value);
        return this;
    }

    /// <summary>A count, then each item.</summary>
    public ByteWriter List<T>(IReadOnlyList<T> items, Action<ByteWriter, T> write)
    {
        VarInt(items.Count);
        for (var i = 0; i < items.Count; i++)
        {
            write(this, items[i]);
        }

        return this;
    }

    /// <summary>Overwrites four bytes written earlier, such as a length that was not known then.</summary>
    public void PatchUInt32(int offset, uint value) => BinaryPrimitives.WriteUInt32LittleEndian(_buffer.AsSpan(offset, 4), value);

    void IBufferWriter<byte>.Advance(int count) => Length += count;

    Memory<byte> IBufferWriter<byte>.GetMemory(int sizeHint)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _buffer.AsMemory(Length);
    }

    Span<byte> IBufferWriter<byte>.GetSpan(int sizeHint)
    {
        Reserve(Math.Max(sizeHint, 1));
        return _buffer.AsSpan(Length);
    }

    private Span<byte> Take(int count)
    {
        Reserve(count);
        var span = _buffer.AsSpan(Length, count);
        Length += count;
        return span;
    }

    private void Reserve(int count)
    {
        if (_buffer.Length - Length < count)
        {
            Grow(count);
        }
    }

    private void Grow(int count) => Array.Resize(ref _buffer, Math.Max(_buffer.Length * 2, Length + count));
}
