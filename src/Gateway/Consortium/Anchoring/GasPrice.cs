using System.Numerics;

namespace Quorate.Gateway.Consortium.Anchoring;

/// <summary>What the gateway offers for a unit of gas, in wei.</summary>
internal static class GasPrice
{
    /// <summary>Limits the price of a stuck transaction, as a multiple of the endpoint's price. A chain can also be stuck for other reasons.</summary>
    private const int MaxMultiple = 4;

    public static BigInteger WithMargin(BigInteger number) => number * 5 / 4;

    /// <param name="market">The endpoint's price.</param>
    /// <param name="pending">The price of the transaction that the chain holds for this nonce; null if it holds none.</param>
    /// <returns>The price of the transaction to send, or null to send none, and whether the ceiling prevents one.</returns>
    public static (BigInteger? Price, bool IsAtCeiling) Offer(BigInteger market, BigInteger? pending, bool isStuck, long? ceiling)
    {
        // Nodes accept a replacement only at a price that is at least 10% higher.
        var least = BigInteger.Max(market, (pending * 11 / 10) + 1 ?? 0);
        var wanted = pending is { } held ? BigInteger.Max(WithMargin(BigInteger.Max(market, held)), least) : WithMargin(market);
        return pending >= market && (!isStuck || wanted > market * MaxMultiple) ? (null, false)
            : least > ceiling ? (null, true)
            : (BigInteger.Min(wanted, ceiling ?? wanted), false);
    }
}
