using System.Security.Cryptography;
using System.Text;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>Binds the receipt of a batch to the account that consumed it.</summary>
/// <remarks>
/// A receipt begins with a nonce: random digits, and a hash of them and the account. The batch's lease covers the whole nonce, so a receipt
/// with another hash acknowledges nothing. Gateways without authentication issue nonces without a hash.
/// </remarks>
internal static class Receipts
{
    private const int Digits = 16;

    public static string NewNonce(Owner? owner)
    {
        var random = RandomNumberGenerator.GetHexString(Digits, lowercase: true);
        return owner is null ? random : random + HashOf(random, owner);
    }

    public static bool BelongsToAnother(string receipt, Owner? owner)
    {
        var nonce = string.Concat(receipt.TakeWhile(char.IsAsciiHexDigit));
        return owner is not null && nonce.Length == 2 * Digits && nonce[Digits..] != HashOf(nonce[..Digits], owner);
    }

    private static string HashOf(string random, Owner owner) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(random + owner.Suffix)), 0, Digits / 2);
}
