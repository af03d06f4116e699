namespace Quorate.Core.Raft;

/// <summary>
/// Tolerance for silence during bulk writes. Collector pauses, snapshots and a busy CPU then stall a healthy process for longer than an election timeout,
/// and an election would only add to the load. So a node whose log grows quickly waits longer before it gives up on its leader, or a leader on its quorum.
/// A closed connection still starts an election immediately.
/// </summary>
public sealed partial class RaftNode
{
    /// <summary>The time constant with which <see cref="_recentBytes"/> decays.</summary>
    private const int LoadWindowMs = 10_000;

    /// <summary>With <see cref="LoadWindowMs"/>, a burst of 2 MiB or a sustained 200 KiB per second.</summary>
    private const long BusyBytes = 2 << 20;

    /// <summary>Ends the tolerance within 14 seconds of the last write.</summary>
    private const long MaxRecentBytes = 4 * BusyBytes;

    private long _recentBytes;

    private int GraceTicks => _recentBytes >= BusyBytes ? _config.BusyGraceTicks : 0;

    private void NoteLoad(Entry entry) => _recentBytes = Math.Min(_recentBytes + entry.Size, MaxRecentBytes);

    private void TickLoad() => _recentBytes -= _recentBytes * Math.Min(_config.TickMs, LoadWindowMs) / LoadWindowMs;
}
