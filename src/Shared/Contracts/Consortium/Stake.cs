using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string Stake = Consortium + "/stake";
    public const string StakeBond = Stake + "/bond";
    public const string StakeUnbond = Stake + "/unbond";
    public const string StakeEvidence = Stake + "/evidence";
}

/// <summary>The bonds, fees and slashings of a cluster with proof of stake.</summary>
/// <param name="EvidenceMs">Milliseconds during which two conflicting votes can be punished.</param>
/// <param name="UnbondingMs">Milliseconds during which unbonded credit stays locked and can be burned.</param>
/// <param name="FeeAccount">The ledger account whose income is split among the members by weight.</param>
/// <param name="WeightCap">The limit that keeps each weight below a third; null if no bond exceeds it. It is 1 with fewer than four members.</param>
/// <param name="Members">The members, and the former members that still have unbonding credit, ordered by name.</param>
/// <param name="Slashings">Every slashing, oldest first.</param>
public sealed record StakeView(
    long EvidenceMs, long UnbondingMs, string FeeAccount, long? WeightCap, IReadOnlyList<MemberStakeView> Members, IReadOnlyList<SlashingView> Slashings);

/// <param name="Stake">The bonded credit.</param>
/// <param name="Weight">The voting weight: the stake, but at least 1 and at most the cap. It is 0 for a former member.</param>
/// <param name="Unbonding">The credit that waits for the end of its unbonding period.</param>
/// <param name="Unbondings">The parts of that credit, oldest first.</param>
/// <param name="Fees">All fees that the member has earned.</param>
/// <param name="Account">The ledger account that pays for bonds, and receives fees and unbonded credit.</param>
public sealed record MemberStakeView(string Name, long Stake, long Weight, long Unbonding, IReadOnlyList<UnbondingView> Unbondings, long Fees, string Account)
{
    /// <summary>The credit that the member can still bond. Only the stake route returns it, and only to a caller who may read the account.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Available { get; init; }
}

/// <param name="ReleaseAt">The earliest time at which the credit returns to the member's account.</param>
public sealed record UnbondingView(long Amount, DateTimeOffset ReleaseAt);

/// <summary>The punishment of a member that signed two conflicting votes.</summary>
/// <param name="Key">The key that signed both votes, as a libp2p peer id.</param>
/// <param name="Height">The height of the votes.</param>
/// <param name="Burned">The bonded and unbonding credit that the member lost.</param>
/// <param name="Reporter">The member that submitted the evidence.</param>
/// <param name="Revision">The log index of the evidence, which is also the id of its receipt.</param>
public sealed record SlashingView(string Member, string Key, long Height, long Burned, string Reporter, long Revision, DateTimeOffset At);

/// <param name="Amount">The credit to bond or to unbond: at least 1.</param>
/// <param name="Member">The member whose bond changes. Default: the gateway's own. Another member must run in the gateway's process.</param>
/// <example>{ "amount": 100 }</example>
public sealed record BondRequest(long Amount, string? Member = null)
{
    /// <summary>Proceeds even if the healthy members would not be a quorum after the change. Default false.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Force { get; init; }
}

/// <summary>A member's stake after a change.</summary>
/// <param name="Stake">The bonded credit.</param>
/// <param name="Weight">The voting weight, which applies two blocks later. It is less than the stake if the cap applies.</param>
/// <param name="Unbonding">The credit that waits for the end of its unbonding period.</param>
public sealed record BondResponse(string Member, long Stake, long Weight, long Unbonding);

/// <param name="Proof">Two conflicting signed votes, in Base64: the <c>proof</c> of an item of <c>evidence</c> in the state of consensus.</param>
/// <param name="Member">The submitting member. Default: the gateway's own. Another member must run in the gateway's process.</param>
/// <example>{ "proof": "AgEA" }</example>
public sealed record EvidenceRequest(string Proof, string? Member = null);

/// <param name="Member">The member that was slashed.</param>
/// <param name="Burned">The bonded and unbonding credit that the member lost.</param>
public sealed record EvidenceResponse(string Member, long Burned);
