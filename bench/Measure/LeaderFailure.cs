namespace Quorate.Bench.Measure;

internal enum LeaderFailure
{
    /// <summary>SIGKILL. The leader's connections close.</summary>
    Killed,

    /// <summary>SIGSTOP in an idle cluster. Only a timeout reveals the failure.</summary>
    Frozen,

    /// <summary>SIGSTOP during a <see cref="WriteLoad"/>.</summary>
    FrozenUnderLoad,

    /// <summary>All packets to and from the leader are dropped during a <see cref="WriteLoad"/>.</summary>
    CutOffUnderLoad,

    /// <summary>All packets are dropped for <see cref="Failover.PartitionTime"/>. The clock starts at the heal.</summary>
    Healed,
}
