using System.Diagnostics.CodeAnalysis;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>What must hold for every honest process. docs/internals/simulation.md describes each.</summary>
public enum Invariant
{
    NoFork,
    CommitIsProved,
    RecordsAreAuthentic,
    NoDoubleSigning,
    PrecommitFollowsPrevotes,
    LockIsKept,
    RoundFollowsPrecommits,
    SameResults,
    LeasesLast,
    WallTimeIsHonest,
    DataIsProtected,
    CreditIsConserved,
    SlashedOnce,
    HonestAreNotSlashed,
    VoteIsForOneChange,
    ResourcesAreOwn,
    Progress,
    NoException,
}

internal sealed class SimulationFailure(Invariant invariant, string detail) : Exception($"{invariant}: {detail}")
{
    public Invariant Invariant => invariant;

    public static void Unless([DoesNotReturnIf(false)] bool condition, Invariant invariant, string detail)
    {
        if (!condition)
        {
            throw new SimulationFailure(invariant, detail);
        }
    }
}
