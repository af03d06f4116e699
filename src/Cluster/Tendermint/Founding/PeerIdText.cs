using System.Numerics;
using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint;

/// <summary>Writes an Ed25519 key as its libp2p peer id, the form in which users see and exchange keys.</summary>
public static class PeerIdText
{
    private const string Base58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    private const int Length = 52;

    /// <summary>The multihash length and the protobuf fields before the key. A zero byte precedes them, which Base58 writes as the leading 1.</summary>
    private static ReadOnlySpan<byte> Prefix => [0x24, 0x08, 0x01, 0x12, 0x20];

    public static string Of(PublicKey key)
    {
        var rest = new BigInteger([.. Prefix, .. key.ToArray()], isUnsigned: true, isBigEndian: true);
        var digits = new char[Length];
        for (var i = Length - 1; i >= 0; i--, rest /= Base58.Length)
        {
            digits[i] = Base58[(int)(rest % Base58.Length)];
        }

        return new string(digits);
    }

    /// <returns>Null if the text is not the peer id of an Ed25519 key.</returns>
    public static PublicKey? KeyOf(string text)
    {
        if (text.Length != Length || !text.All(Base58.Contains))
        {
            return null;
        }

        var number = text.Aggregate(BigInteger.Zero, (sum, digit) => (sum * Base58.Length) + Base58.IndexOf(digit));
        var bytes = number.ToByteArray(isUnsigned: true, isBigEndian: true).AsSpan();
        return bytes.Length == Prefix.Length + Hash.Length && bytes.StartsWith(Prefix) ? new PublicKey(bytes[Prefix.Length..]) : null;
    }
}
