namespace Quorate.Common.Figures;

/// <summary>The figures by which the overview ranks and describes a row.</summary>
internal static class RowFigures
{
    /// <summary>A lock's waiters, a queue's waiting messages or a reader's lag in seconds; null if unknown.</summary>
    public static double? SizeOf(SystemRow row) => row switch
    {
        SystemLock held => held.Waiters,
        SystemQueue queue => queue.Waiting,
        SystemLag { IsAtLeast: true, BehindSeconds: <= 0 } => null,
        SystemLag lag => Math.Round(lag.BehindSeconds, 3),
        _ => null,
    };

    /// <summary>When a lock was acquired, a conflict was detected or an election's leader changed.</summary>
    public static DateTimeOffset? SinceOf(SystemRow row) => row switch
    {
        SystemLock { Lock.Holders: [var first, ..] } => first.AcquiredAt,
        SystemConflict conflict => conflict.DetectedAt,
        SystemLeader { IsElection: true } election => election.LastChange?.At,
        _ => null,
    };

    /// <summary>A queue's dead letters or failed jobs.</summary>
    public static long? FailuresOf(SystemRow row) =>
        row is SystemQueue queue ? queue.Queue?.Dead ?? queue.Jobs?.Failed : null;
}
