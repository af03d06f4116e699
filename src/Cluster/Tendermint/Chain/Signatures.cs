namespace Quorate.Tendermint.Chain;

/// <summary>A public key of 32 bytes. It identifies one process of a member.</summary>
public readonly record struct PublicKey
{
    private readonly Hash _bytes;

    /// <exception cref="FormatException">The length is not 32.</exception>
    public PublicKey(ReadOnlySpan<byte> bytes) => _bytes = new Hash(bytes);

    private PublicKey(Hash bytes) => _bytes = bytes;

    public static void Write(ByteWriter writer, PublicKey it) => Hash.Write(writer, it._bytes);

    public static PublicKey Read(ref ByteReader reader) => new(Hash.Read(ref reader));

    public void CopyTo(Span<byte> bytes) => _bytes.CopyTo(bytes);

    public byte[] ToArray() => _bytes.ToArray();

    public override string ToString() => _bytes.ToString();
}

/// <summary>Holds the private key of this process.</summary>
public interface ISigner
{
    PublicKey Key { get; }

    /// <returns>At most 64 bytes.</returns>
    byte[] Sign(ReadOnlySpan<byte> message);
}

/// <summary>Checks signatures. All members must use the same implementation, because Ed25519 libraries disagree on edge cases.</summary>
public interface IVerifier
{
    /// <summary>Never throws, even for a malformed key or signature.</summary>
    bool Verify(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature);
}
