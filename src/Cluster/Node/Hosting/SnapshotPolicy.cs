namespace Quorate.Node.Hosting;

/// <summary>
/// When snapshots are taken. The interval grows with the state: a snapshot waits until the log has at least half the size of the last one, so that the
/// cost of snapshots per write does not depend on the size of the state.
/// </summary>
public sealed record SnapshotPolicy
{
    private const int DiskShare = 16;
    private const long LeastBytes = 1 << 20;

    /// <summary>A restart replays this much log in a few seconds. Up to this bound, a medium state waits for the whole size of its snapshot.</summary>
    private const long QuickReplayBytes = 64 << 20;

    /// <summary>A byte of log takes several times as long to replay as a byte of snapshot takes to load.</summary>
    private const int EarlyShare = 16;

    /// <summary>The memory that an entry takes beyond its <see cref="Entry.Size"/>.</summary>
    private const int EntryOverhead = 72;

    /// <summary>For a small state: after this many applied entries; at least 1.</summary>
    public int EveryEntries { get; init; } = 50_000;

    /// <summary>Or after this many bytes of entries; at least 1.</summary>
    public long EveryBytes { get; init; } = 32 << 20;

    /// <summary>The most bytes of entries that a large state waits for.</summary>
    public long MaxBytes { get; init; } = 1 << 30;

    /// <summary>Entries before a snapshot that stay in memory, so that a follower slightly behind needs no snapshot; at least 0.</summary>
    public int KeepEntries { get; init; } = 5_000;

    /// <summary>Fewer, when they would take more than these bytes; at least 0.</summary>
    public long KeepBytes { get; init; } = 16 << 20;

    /// <summary>
    /// Whether a member is being sent a snapshot. The next snapshot is postponed meanwhile, for at most twice the interval: it would delete the file and
    /// the entries after it, and a member with a new disk might never catch up.
    /// </summary>
    public static bool IsSent(IEnumerable<MemberProgress> members) => members.Any(member => member is { State: ProgressState.Snapshot, RecentlyActive: true });

    /// <summary>The policy for a disk with this much free space: snapshots come sooner if little log fits between them.</summary>
    public SnapshotPolicy On(long freeBytes)
    {
        var limit = Math.Max(freeBytes / DiskShare, LeastBytes);
        return this with { EveryBytes = Math.Min(EveryBytes, limit), MaxBytes = Math.Min(MaxBytes, limit) };
    }

    /// <summary>Whether a snapshot is due after this much log.</summary>
    /// <param name="bytes">The sum of <see cref="Entry.Size"/>.</param>
    /// <param name="snapshotBytes">The size of the last snapshot; 0 if there is none.</param>
    public bool IsDueAfter(int entries, long bytes, long snapshotBytes) =>
        (entries >= EveryEntries || bytes >= EveryBytes) && bytes + ((long)entries * EntryOverhead) >= ProportionalBytes(snapshotBytes);

    /// <summary>Whether an idle or stopping node takes a snapshot before it is due, because this much log would noticeably lengthen its next start.</summary>
    internal static bool ShortensRestart(int entries, long bytes, long snapshotBytes) =>
        bytes + ((long)entries * EntryOverhead) >= Math.Max(LeastBytes, snapshotBytes / EarlyShare);

    /// <summary>The bytes of log after which a snapshot is due, however few entries they are.</summary>
    internal long IntervalBytes(long snapshotBytes) => Math.Max(EveryBytes, ProportionalBytes(snapshotBytes));

    /// <summary>The bytes of log that must fit into memory, so that writes do not wait for a snapshot of a large state.</summary>
    internal long LogBytes(long snapshotBytes) => MemoryPlan.IntervalsInLog * ProportionalBytes(snapshotBytes);

    private long ProportionalBytes(long snapshotBytes) =>
        Math.Min(Math.Max(snapshotBytes / 2, snapshotBytes > QuickReplayBytes / 2 ? Math.Min(snapshotBytes, QuickReplayBytes) : 0), MaxBytes);
}
