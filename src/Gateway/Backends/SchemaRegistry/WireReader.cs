using System.Text;
using System.Text.Unicode;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Reads the primitives that Avro and Protobuf share. It checks each length against the data, and throws <see cref="InvalidDataException"/>.</summary>
internal sealed class WireReader(ReadOnlyMemory<byte> data)
{
    public int Position { get; private set; }

    public int Left => data.Length - Position;

    public static string TextOf(ReadOnlyMemory<byte> bytes) =>
        Utf8.IsValid(bytes.Span) ? Encoding.UTF8.GetString(bytes.Span) : throw new InvalidDataException("A string is not valid UTF-8.");

    public static long Unzigzag(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);

    public ReadOnlyMemory<byte> Take(long count) => count >= 0 && count <= Left
        ? data[Position..(Position += (int)count)]
        : throw new InvalidDataException("The data ends too early, or contains a length that is not valid.");

    public ulong Varint()
    {
        var value = 0UL;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var next = Take(1).Span[0];
            value |= (next & 0x7FUL) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        throw new InvalidDataException("An integer is longer than 10 bytes.");
    }

    public long Zigzag() => Unzigzag(Varint());
}
