using System.Diagnostics.CodeAnalysis;
using NSec.Cryptography;
using SimpleBase;

namespace Quorate.Peers.Keys;

/// <summary>An Ed25519 public key. Its text is the libp2p peer id, which contains the whole key.</summary>
public sealed class PeerId : IEquatable<PeerId>, IComparable<PeerId>
{
    public const int KeyLength = 32;
    public const int SignatureLength = 64;

    private const int TextLength = PeerIdFormat.Length;

    private readonly byte[] _key;
    private readonly int _hash;
    private PublicKey? _verifier;
    private string? _text;

    private PeerId(byte[] key)
    {
        var hash = default(HashCode);
        hash.AddBytes(key);
        (_key, _hash) = (key, hash.ToHashCode());
    }

    public ReadOnlySpan<byte> PublicKey => _key;

    /// <summary>The protobuf fields that precede the key: type Ed25519, and 32 bytes of data.</summary>
    private static ReadOnlySpan<byte> ProtobufPrefix => [0x08, 0x01, 0x12, KeyLength];

    /// <summary>The identity multihash of 36 bytes.</summary>
    private static ReadOnlySpan<byte> MultihashPrefix => [0x00, 0x24];

    public static bool operator ==(PeerId? left, PeerId? right) => Equals(left, right);

    public static bool operator !=(PeerId? left, PeerId? right) => !Equals(left, right);

    public static PeerId FromPublicKey(ReadOnlySpan<byte> key) =>
        key.Length == KeyLength ? new(key.ToArray()) : throw new ArgumentException($"An Ed25519 public key has {KeyLength} bytes.", nameof(key));

    public static PeerId Parse(string text) =>
        TryParse(text, out var id) ? id : throw new FormatException($"'{text}' is not an Ed25519 peer id ({TextLength} characters, starting with 12D3KooW).");

    /// <summary>Also accepts the CID form.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out PeerId? id)
    {
        id = PeerIdFormat.KeyOf(text) is { } key ? new(key) : null;
        return id is not null;
    }

    /// <summary>Returns false for a malformed signature or key, too.</summary>
    public bool Verify(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature) => SignatureAlgorithm.Ed25519.Verify(
        _verifier ??= NSec.Cryptography.PublicKey.Import(SignatureAlgorithm.Ed25519, _key, KeyBlobFormat.RawPublicKey), data, signature);

    public bool Equals(PeerId? other) => other is not null && PublicKey.SequenceEqual(other._key);

    public override bool Equals(object? obj) => Equals(obj as PeerId);

    public override int GetHashCode() => _hash;

    public int CompareTo(PeerId? other) => other is null ? 1 : PublicKey.SequenceCompareTo(other._key);

    public override string ToString() => _text ??= Base58.Bitcoin.Encode([.. MultihashPrefix, .. ToProtobuf()]);

    /// <summary>Returns null for any other type of key. The libp2p specification requires this canonical encoding.</summary>
    internal static PeerId? FromProtobuf(ReadOnlySpan<byte> bytes) =>
        bytes.Length == ProtobufPrefix.Length + KeyLength && bytes.StartsWith(ProtobufPrefix) ? FromPublicKey(bytes[ProtobufPrefix.Length..]) : null;

    internal byte[] ToProtobuf() => [.. ProtobufPrefix, .. _key];
}
