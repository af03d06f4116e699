using System.Numerics;
using Quorate.Tendermint.Chain;
using static Quorate.Peers.Keys.PeerIdFormat;

namespace Quorate.Tendermint.Founding;

/// <summary>Writes an Ed25519 key as its libp2p peer id, the form in which users see and exchange keys.</summary>
public static class PeerIdText
{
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

    /// <returns>Null if the text is not the peer id of an Ed25519 key, as a multihash or a CID.</returns>
    public static PublicKey? KeyOf(string text) => Peers.Keys.PeerIdFormat.KeyOf(text) is { } key ? new PublicKey(key) : null;
}
