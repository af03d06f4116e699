using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <summary>Timeouts of a <see cref="TendermintNode"/>. They affect progress, never safety.</summary>
public sealed record TendermintConfig
{
    /// <summary>How long a member waits for the proposal in round 0.</summary>
    public int ProposeTimeoutMs { get; init; } = 500;

    /// <summary>How long a member waits for more votes in round 0, after a quorum has voted without agreeing.</summary>
    public int VoteTimeoutMs { get; init; } = 200;

    /// <summary>What each further round adds to both timeouts.</summary>
    public int TimeoutStepMs { get; init; } = 100;

    /// <summary>A height that takes longer has stalled, and peers then relay what the others lack.</summary>
    public int RepairMs { get; init; } = 100;

    /// <summary>The longest interval between two status messages.</summary>
    public int HeartbeatMs { get; init; } = 500;

    /// <summary>A peer that sends nothing for this long is treated as disconnected.</summary>
    public int SilenceMs { get; init; } = 1500;

    /// <summary>Whether the saved state may be an older copy. The node then signs nothing until it has caught up with a quorum.</summary>
    public bool CatchesUpBeforeSigning { get; init; }

    /// <summary>For fault injection: the node omits matching records from its proposals.</summary>
    public Func<SignedRecord, bool>? Censors { get; init; }

    internal SafetyRules Rules { get; init; } = SafetyRules.Right;

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(ProposeTimeoutMs);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(VoteTimeoutMs);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(TimeoutStepMs);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(RepairMs);
        ArgumentOutOfRangeException.ThrowIfLessThan(HeartbeatMs, RepairMs);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(SilenceMs, HeartbeatMs);
    }
}
