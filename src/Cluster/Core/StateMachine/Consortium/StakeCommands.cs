namespace Quorate.Core.StateMachine.Consortium;

/// <summary>The periods of a cluster with proof of stake, in lease time.</summary>
/// <param name="EvidenceMs">How long after its block a double vote is punished.</param>
/// <param name="UnbondingMs">How long unbonded credit stays locked. Longer than <paramref name="EvidenceMs"/>.</param>
public sealed record StakePeriods(long EvidenceMs = StakePeriods.DefaultEvidenceMs, long UnbondingMs = StakePeriods.DefaultUnbondingMs)
{
    // A genesis file may omit these values, so changing one would change the identity of existing clusters.
    public const long DefaultEvidenceMs = 14 * Footprint.DayMs;
    public const long DefaultUnbondingMs = 21 * Footprint.DayMs;

    public const long MinMs = 1000;
    public const long MaxMs = Footprint.YearMs;
}

/// <summary>The credit that the genesis issues to a member.</summary>
public sealed record InitialStake(string Member, long Bonded, long Credit)
{
    public const long MaxCredit = 1L << 53;
}

/// <summary>Enables proof of stake. The sequencer writes it after <see cref="ConsortiumFound"/>, and no member may.</summary>
/// <param name="Members">In the order of the roster.</param>
public sealed record StakeFound(StakePeriods Periods, IReadOnlyList<InitialStake> Members) : Command
{
    internal bool IsValidFor(Roster roster) =>
        Periods is { EvidenceMs: >= StakePeriods.MinMs, UnbondingMs: <= StakePeriods.MaxMs } && Periods.UnbondingMs > Periods.EvidenceMs
        && Members.Select(each => each.Member).SequenceEqual(roster.Members.Select(member => member.Name))
        && Members.All(each => each is { Bonded: >= 0 and <= StakeBond.MaxBonded, Credit: >= 0 and <= InitialStake.MaxCredit });

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Consortium.Apply(this, context);
}

/// <summary>A command that a member issues for itself. It cannot be part of a batch or a motion.</summary>
public abstract record StakeCommand : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state is { Consortium.Stake: { } stake, Actor: { } member }
        ? Apply(stake, member, context)
        : new StakeResult.Refused(StakeRefusal.NotEnabled);

    private protected abstract StakeResult Apply(StakeBook stake, string member, in ApplyContext context);
}

/// <summary>Moves credit from the signer's account (<see cref="StakeAccounts.Of"/>) into its bond.</summary>
public sealed record StakeBond(long Amount) : StakeCommand
{
    public const long MaxBonded = Roster.MaxWeight;

    internal override void Declare(Footprint footprint) => footprint.Alone().Require(Amount > 0, "amount");

    private protected override StakeResult Apply(StakeBook stake, string member, in ApplyContext context) => stake.Change(member, Amount, context);
}

/// <summary>Lowers the signer's bond immediately. The credit returns to the signer's account after the unbonding period.</summary>
public sealed record StakeUnbond(long Amount) : StakeCommand
{
    internal override void Declare(Footprint footprint) => footprint.Alone().Require(Amount > 0, "amount");

    private protected override StakeResult Apply(StakeBook stake, string member, in ApplyContext context) => stake.Change(member, -Amount, context);
}

/// <summary>Burns the bonded and unbonding credit of a member that signed two conflicting votes, and removes that member.</summary>
/// <param name="Evidence">The two votes, as consensus encodes them.</param>
public sealed record StakeSlash(ReadOnlyMemory<byte> Evidence) : StakeCommand
{
    public const int MaxEvidenceBytes = 1024;

    internal override void Declare(Footprint footprint) =>
        footprint.Alone().Range(Evidence.Length, 1, MaxEvidenceBytes, "evidence").Work += 2 * IChainVerifier.SignatureWork;

    private protected override StakeResult Apply(StakeBook stake, string member, in ApplyContext context) => stake.Apply(this, member, context);
}

/// <summary>The values are part of the log's format.</summary>
public enum StakeRefusal : byte
{
    /// <summary>The genesis has no stake.</summary>
    NotEnabled = 1,
    InsufficientCredit = 2,
    InsufficientBond = 3,

    /// <summary>The bond would exceed <see cref="StakeBond.MaxBonded"/>.</summary>
    BondTooLarge = 4,

    /// <summary>See <see cref="StakeBook.ChangeBurst"/>.</summary>
    TooManyChanges = 5,

    /// <summary>The bytes are not two conflicting votes.</summary>
    NotEvidence = 6,

    /// <summary>The votes are forged, or were signed for another cluster. A signature does not reveal which.</summary>
    InvalidSignature = 7,
    EvidenceExpired = 8,

    /// <summary>The key has not been a voting key during the evidence period.</summary>
    UnknownSigner = 9,
    AlreadySlashed = 10,
}

/// <summary>A closed hierarchy; <see cref="StakeFormat"/> encodes every case.</summary>
public abstract record StakeResult : CommandResult
{
    /// <summary>The member's stake after the command.</summary>
    public sealed record Changed(string Member, long Bonded, long Unbonding, long Weight) : StakeResult;

    public sealed record Slashed(string Member, long Burned) : StakeResult;

    /// <summary>Nothing was changed.</summary>
    /// <param name="Limit">The largest amount that was possible. For <see cref="StakeRefusal.TooManyChanges"/>, the milliseconds to wait. Otherwise 0.</param>
    public sealed record Refused(StakeRefusal Reason, long Limit = 0) : StakeResult
    {
        internal override bool IsTransient => true;
    }
}

/// <summary>A member bonded, unbonded, was slashed, or got unbonded credit back.</summary>
public sealed record StakeChanged(string Member) : StateEvent;
