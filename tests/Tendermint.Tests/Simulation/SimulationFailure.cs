using System.Diagnostics.CodeAnalysis;

namespace Quorate.Tendermint.Tests.Simulation;

/// <summary>What must hold for every honest process.</summary>
public enum Invariant
{
    /// <summary>Each height has one block.</summary>
    NoFork,

    /// <summary>A quorum of that height's members precommitted the block.</summary>
    CommitIsProved,

    /// <summary>An admitted key signed every decided record.</summary>
    RecordsAreAuthentic,

    /// <summary>The process sends no conflicting votes, even across crashes, and no evidence names it.</summary>
    NoDoubleSigning,

    /// <summary>Each precommit for a block is justified by the prevotes of a quorum.</summary>
    PrecommitFollowsPrevotes,

    /// <summary>A locked process prevotes for another block only if the prevotes of a quorum justify it.</summary>
    LockIsKept,

    /// <summary>Each change of round is justified by votes that a quorum has signed.</summary>
    RoundFollowsPrecommits,

    /// <summary>Each height has the same results, members and state everywhere.</summary>
    SameResults,

    /// <summary>Between two entries, lease time grows by at most virtual time plus the slack. No lock ends before its TTL.</summary>
    LeasesLast,

    /// <summary>No entry's time is ahead of the honest clocks by more than the slack.</summary>
    WallTimeIsHonest,

    /// <summary>Protected keys, the quota and the honest members are unchanged.</summary>
    DataIsProtected,

    /// <summary>Balances sum to the issued credit, bonds match the commands, and unbonding lasts.</summary>
    CreditIsConserved,

    /// <summary>A slashed member loses its seat and all of its stake, once.</summary>
    SlashedOnce,

    /// <summary>No honest member is slashed.</summary>
    HonestAreNotSlashed,

    /// <summary>No motion overwrites a value that is newer than the motion, and a retried addition is applied once.</summary>
    VoteIsForOneChange,

    /// <summary>A retried transfer is paid once, and a member's charge rises only through its own command or vote.</summary>
    ResourcesAreOwn,

    /// <summary>Within 30 seconds after healing, the process completes a write, lease time advances, and the members change.</summary>
    Progress,

    /// <summary>Nothing throws.</summary>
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
