using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Quorate.Tendermint.Chain;

/// <summary>A SHA-256 digest. The default value is all zeros, which stands for no block.</summary>
public readonly record struct Hash
{
    public const int Length = 32;

    private readonly long _a, _b, _c, _d;

    /// <exception cref="FormatException">The length is not <see cref="Length"/>.</exception>
    public Hash(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length)
        {
            throw new FormatException($"expected {Length} bytes, found {bytes.Length}");
        }

        _a = BinaryPrimitives.ReadInt64LittleEndian(bytes);
        _b = BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]);
        _c = BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]);
        _d = BinaryPrimitives.ReadInt64LittleEndian(bytes[24..]);
    }

    private Hash(long a, long b, long c, long d) => (_a, _b, _c, _d) = (a, b, c, d);

    public bool IsZero => (_a | _b | _c | _d) == 0;

    internal byte FirstByte => (byte)_a;

    public static Hash Of(ReadOnlySpan<byte> data)
    {
        Span<byte> digest = stackalloc byte[Length];
        SHA256.HashData(data, digest);
        return new Hash(digest);
    }

    /// <exception cref="FormatException">The string is not 64 hexadecimal digits.</exception>
    public static Hash Parse(string hex) => new(Convert.FromHexString(hex));

    public static void Write(ByteWriter writer, Hash it) => writer.Int64(it._a).Int64(it._b).Int64(it._c).Int64(it._d);

    public static Hash Read(ref ByteReader reader) => new(reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64());

    public void CopyTo(Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64LittleEndian(bytes, _a);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], _b);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[16..], _c);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[24..], _d);
    }

    public byte[] ToArray()
    {
        var bytes = new byte[Length];
        CopyTo(bytes);
        return bytes;
    }

    public override string ToString() => Convert.ToHexStringLower(ToArray());
}
