using Quorate.Core.StateMachine.Ledger;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>The ledger accounts of proof of stake. No command can create, change or delete them.</summary>
public static class StakeAccounts
{
    /// <summary>The issuer of the credit in the genesis.</summary>
    public const string Genesis = LedgerTable.SystemPrefix + "genesis";
    public const string Bonded = LedgerTable.SystemPrefix + "bonded";
    public const string Unbonding = LedgerTable.SystemPrefix + "unbonding";
    public const string Burned = LedgerTable.SystemPrefix + "burned";

    /// <summary>What a meter or a transfer pays into this account is split among the members by weight.</summary>
    public const string Fees = LedgerTable.SystemPrefix + "fees";

    public const string MemberPrefix = "_member.";

    /// <summary>A member's free credit. It pays for bonds, and receives fees and unbonded credit.</summary>
    public static string Of(string member) => MemberPrefix + member;
}

/// <param name="LastHeight">The last block that this credit backs. The credit also stays locked while evidence for that block counts.</param>
public sealed record Unbonding(long Amount, LeaseTime ReleaseAt, long LastHeight);

/// <summary>A voting key that was replaced or removed.</summary>
/// <param name="LastHeight">The last block for which it voted.</param>
public sealed record RetiredKey(string Key, long LastHeight);

/// <summary>The stake of a member, or of a former member that can still be slashed. Immutable.</summary>
/// <param name="Unbondings">Oldest first.</param>
public sealed record Staker(string Name, long Bonded, IReadOnlyList<Unbonding> Unbondings, IReadOnlyList<RetiredKey> RetiredKeys)
{
    public long Unbonding => Unbondings.Sum(each => each.Amount);

    /// <summary>All fees that were paid to it.</summary>
    public long Fees { get; init; }

    /// <summary>When the member has its whole burst of changes again.</summary>
    internal LeaseTime RestedAt { get; init; }

    /// <summary>Its fraction of a unit of fees, with the total weight as denominator.</summary>
    internal long FeeCarry { get; init; }
}

/// <param name="Keys">The key that signed twice, then the member's other voting keys. None of them can be admitted again.</param>
/// <param name="Height">The height of the conflicting votes.</param>
/// <param name="Reporter">The member that submitted the evidence.</param>
/// <param name="Index">The log index of the evidence.</param>
public sealed record Slashing(string Member, IReadOnlyList<string> Keys, long Height, long Burned, string Reporter, long Index, HlcTimestamp At);

/// <summary>Derives voting weights from bonds.</summary>
public static class StakeWeights
{
    /// <summary>Fewer members cannot all be below a third, and have equal weights.</summary>
    public const int MinMembers = 4;

    /// <summary>Each bond, at least 1, and at most the highest cap that keeps every member below a third of the sum.</summary>
    public static long[] Of(IReadOnlyList<long> bonds)
    {
        // The sum minus three times the cap is concave and starts at 0, so the valid caps are an interval that begins at 1.
        var (cap, highest) = (1L, bonds.Max());
        while (cap < highest)
        {
            var middle = (cap + highest + 1) / 2;
            var isValid = bonds.Count >= MinMembers && 3 * middle < bonds.Sum(bond => Math.Clamp(bond, 1, middle));
            (cap, highest) = isValid ? (middle, highest) : (cap, middle - 1);
        }

        return [.. bonds.Select(bond => Math.Clamp(bond, 1, cap))];
    }
}
