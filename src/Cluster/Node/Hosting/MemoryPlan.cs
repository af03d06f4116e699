namespace Quorate.Node.Hosting;

/// <summary>
/// How a node uses the memory that it has. A state within its quota fits twice, which is what a snapshot from the leader takes while it replaces
/// what there was, beside the log since the last snapshot, which a restart loads.
/// </summary>
/// <param name="Bytes">Memory that the node may use altogether.</param>
public sealed record MemoryPlan(long Bytes)
{
    /// <summary>Smallest quota that can be set: less would be full with what a cluster keeps of itself.</summary>
    public const long LeastQuota = 1 << 20;

    /// <summary>The log holds this many snapshot intervals.</summary>
    internal const int IntervalsInLog = 4;

    /// <summary>Small enough that the garbage collector finds an entry dead before it reaches the oldest generation.</summary>
    private const int CachedLogBytes = 1 << 20;

    private const int LogPart = 6;
    private const int LeastLog = 16 << 20;
    private const int MostLog = 128 << 20;

    /// <summary>The replicated state that the node can hold.</summary>
    public long Quota => Math.Max(Bytes / 10 * 3, LeastQuota);

    /// <summary>The most log while the state is small. With a large state it grows to a sixth of the memory.</summary>
    private int Log => (int)Math.Clamp(Bytes / LogPart, LeastLog, MostLog);

    /// <summary>The memory there is: the limit of the container, or of the garbage collector's heap, where there is one.</summary>
    /// <param name="copies">Copies of the state in this process: each node has one, and a gateway's mirror.</param>
    public static MemoryPlan Of(int copies) => new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / copies);

    internal RaftConfig Fit(RaftConfig raft) => raft with
    {
        MaxLogBytes = Math.Min(raft.MaxLogBytes, Log),
        CachedLogBytes = Math.Min(raft.CachedLogBytes, CachedLogBytes),
        MaxUncommittedBytes = Math.Min(raft.MaxUncommittedBytes, Log / 2),
        MaxInflightBytes = Math.Min(raft.MaxInflightBytes, Log / 8),
    };

    /// <summary>Several snapshots fit into the time that it takes to fill the log.</summary>
    internal SnapshotPolicy Fit(SnapshotPolicy snapshots) => snapshots with
    {
        EveryBytes = Math.Min(snapshots.EveryBytes, Log / IntervalsInLog),
        MaxBytes = Math.Min(snapshots.MaxBytes, Bytes / LogPart / IntervalsInLog),
        KeepBytes = Math.Min(snapshots.KeepBytes, Log / 8),
    };
}
