using Quorate.Core.StateMachine.Consortium;
using static System.FormattableString;

namespace Quorate.Gateway.Health;

/// <summary>The health problems of proof of stake. Absence has the same rules as in any Byzantine cluster.</summary>
internal static partial class HealthRules
{
    /// <summary>A slashed member is removed, so <see cref="DoubleSigners"/> no longer finds it. The problem ends early if it returns with a new key.</summary>
    private static IEnumerable<Finding> SlashedMembers(HealthFacts facts) => facts.Topology.Consortium is not { Stake: { } stake } view ? [] :
        from slashing in stake.Slashings.Reverse().DistinctBy(each => each.Member)
        where !view.Members.Any(member => member.Name == slashing.Member && member.Key != slashing.Key)
        select new Finding(
            slashing.Member,
            Invariant($"{slashing.Member} was slashed for signing conflicting votes at height {slashing.Height:N0}, and lost {slashing.Burned:N0} credits."),
            slashing.Burned,
            Measure: (facts.Now - slashing.At).TotalHours);

    private static IEnumerable<Finding> UnweightedStake(HealthFacts facts) =>
        facts.Topology.Consortium is { Stake: not null, Members.Count: < StakeWeights.MinMembers and var count }
            ? [new(null, $"All weights are equal regardless of stake: with {Many(count, "member")}, no weighting keeps each below a third.", count)]
            : [];
}
