using System.Buffers.Binary;

namespace Quorate.Tendermint.Tests;

/// <summary>A checksum in place of Ed25519. It has no secret, so a test that plays an attacker must sign only with the attacker's own keys.</summary>
internal sealed class FakeSigner(int number) : ISigner
{
    public PublicKey Key { get; } = new(Hash.Of(BitConverter.GetBytes(number)).ToArray());

    /// <summary>Receives the content of every vote that is signed, whether or not it is sent.</summary>
    public Action<Vote>? Signing { get; init; }

    public byte[] Sign(ReadOnlySpan<byte> message)
    {
        if (Signing is not null && message[1..].StartsWith("quorate/vote/"u8))
        {
            var reader = new ByteReader(message[(1 + message[0] + Hash.Length)..].ToArray());
            Signing(new Vote((VoteKind)reader.Byte(), reader.VarInt(), (int)reader.VarInt(), reader.Hash(), Key));
        }

        return BitConverter.GetBytes(FakeVerifier.Checksum(Key, message));
    }
}

internal sealed class FakeVerifier : IVerifier
{
    public int Checks { get; private set; }

    public bool Verify(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        Checks++;
        return signature.Length == sizeof(ulong) && BitConverter.ToUInt64(signature) == Checksum(key, message);
    }

    public static ulong Checksum(PublicKey key, ReadOnlySpan<byte> message)
    {
        Span<byte> bytes = stackalloc byte[Hash.Length];
        key.CopyTo(bytes);
        var sum = BinaryPrimitives.ReadUInt64LittleEndian(bytes);
        for (; message.Length >= sizeof(ulong); message = message[sizeof(ulong)..])
        {
            sum = Mix(sum ^ BinaryPrimitives.ReadUInt64LittleEndian(message));
        }

        foreach (var each in message)
        {
            sum = Mix(sum ^ each);
        }

        return sum;
    }

    private static ulong Mix(ulong value) => ulong.RotateLeft(value * 0x9E3779B97F4A7C15, 29) + 1;
}
