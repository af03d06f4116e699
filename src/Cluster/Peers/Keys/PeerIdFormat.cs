using System.Numerics;

namespace Quorate.Peers.Keys;

/// <summary>Parses the text forms of a libp2p peer id. Tendermint compiles this file too, because neither project may use the other.</summary>
internal static class PeerIdFormat
{
    public const string Base58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    public const int Length = 52;

    private const string Base32 = "abcdefghijklmnopqrstuvwxyz234567";
    private const string Base36 = "0123456789abcdefghijklmnopqrstuvwxyz";
    private const int KeyBytes = 32;

    /// <summary>The multihash length and the protobuf fields before the key. A zero byte precedes them, which Base58 writes as the leading 1.</summary>
    public static ReadOnlySpan<byte> Prefix => [0x24, 0x08, 0x01, 0x12, KeyBytes];

    /// <summary>CID version 1, the codec libp2p-key, and the identity multihash.</summary>
    private static byte[] CidPrefix => [0x01, 0x72, 0x00, .. Prefix];

    /// <summary>Accepts a multihash in Base58, or a CID in Base32, Base36, Base58 or hexadecimal.</summary>
    /// <returns>Null if the text is not the peer id of an Ed25519 key.</returns>
    public static byte[]? KeyOf(string? text) => text switch
    {
        { Length: Length } => Decode(text, Base58, Prefix),
        ['b' or 'B', .. { Length: 64 } digits] => Decode(digits.ToLowerInvariant(), Base32, CidPrefix),
        ['k' or 'K', .. { Length: 61 } digits] => Decode(digits.ToLowerInvariant(), Base36, CidPrefix),
        ['f' or 'F', .. { Length: 80 } digits] => Decode(digits.ToLowerInvariant(), Base36[..16], CidPrefix),
        ['z', .. { Length: 54 } digits] => Decode(digits, Base58, CidPrefix),
        _ => null,
    };

    // A CID has 320 bits, so its Base32 form has no padding bits and is a plain number too.
    private static byte[]? Decode(string digits, string alphabet, ReadOnlySpan<byte> prefix)
    {
        if (!digits.All(alphabet.Contains))
        {
            return null;
        }

        var number = digits.Aggregate(BigInteger.Zero, (sum, digit) => (sum * alphabet.Length) + alphabet.IndexOf(digit));
        var bytes = number.ToByteArray(isUnsigned: true, isBigEndian: true);
        return bytes.Length == prefix.Length + KeyBytes && bytes.AsSpan().StartsWith(prefix) ? bytes[prefix.Length..] : null;
    }
}
