using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Quorate.Core.StateMachine.Markers;

/// <summary>Records that an id was used: 96 bits of the id's SHA-256, and 32 bits that identify the request.</summary>
/// <remarks>The hash is cryptographic, so that no account can construct an id that blocks another account's.</remarks>
internal readonly record struct Marker(ulong High, uint Low, uint Fingerprint)
{
    public const int Length = 16;

    private const int StackBytes = 512;

    public static Marker Of(string id, uint fingerprint)
    {
        scoped Span<byte> text = stackalloc byte[StackBytes];
        if (Encoding.UTF8.TryGetBytes(id, text, out var length))
        {
            text = text[..length];
        }
        else
        {
            text = Encoding.UTF8.GetBytes(id);
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text, hash);
        return Read(hash) with { Fingerprint = fingerprint };
    }

    public static Marker Read(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadUInt64LittleEndian(bytes),
        BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]),
        BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]));

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, High);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[8..], Low);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[12..], Fingerprint);
    }

    public bool HasIdOf(Marker other) => High == other.High && Low == other.Low;
}
