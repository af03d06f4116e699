using System.Buffers.Binary;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Writes the primitives that Avro and Protobuf share.</summary>
internal sealed class WireWriter
{
    private readonly List<byte> _bytes = [];

    public int Length => _bytes.Count;

    public static ulong ZigzagOf(long value) => (ulong)((value << 1) ^ (value >> 63));

    public void Raw(ReadOnlySpan<byte> bytes) => _bytes.AddRange(bytes);

    public void Varint(ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            _bytes.Add((byte)(value | 0x80));
        }

        _bytes.Add((byte)value);
    }

    public void Zigzag(long value) => Varint(ZigzagOf(value));

    /// <summary>Writes the lowest bytes of a number, in little-endian order.</summary>
    public void Fixed(ulong bits, int size)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, bits);
        Raw(bytes[..size]);
    }

    public byte[] ToArray() => [.. _bytes];
}
