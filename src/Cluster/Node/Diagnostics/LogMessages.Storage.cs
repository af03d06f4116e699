namespace Quorate.Node.Diagnostics;

/// <summary>Log messages of the storage. Event ids 2000-2099.</summary>
internal static partial class StorageLog
{
    [LoggerMessage(2000, LogLevel.Warning, "Truncated an incomplete write at offset {Offset} of {File}; the log ends at entry {LastIndex}.")]
    public static partial void TornTail(ILogger logger, string file, long offset, long lastIndex);

    [LoggerMessage(2001, LogLevel.Critical, "Writing {File} failed; the log rejects all further writes.")]
    public static partial void WalFailed(ILogger logger, string file, Exception cause);

    [LoggerMessage(2002, LogLevel.Error, "No space on the disk of {Directory} for the next log segment; {Room} bytes are left in the current one. "
        + "New entries are rejected until space is freed.")]
    public static partial void DiskFull(ILogger logger, string directory, long room);

    [LoggerMessage(2003, LogLevel.Information, "The disk of {Directory} has free space again; new entries are accepted.")]
    public static partial void DiskHasSpaceAgain(ILogger logger, string directory);

    [LoggerMessage(2004, LogLevel.Debug, "Deleted {Segments} log segments up to entry {Index}.")]
    public static partial void Compacted(ILogger logger, int segments, long index);

    [LoggerMessage(2005, LogLevel.Warning, "Cannot delete the obsolete file {File}; the next compaction retries.")]
    public static partial void SegmentNotDeleted(ILogger logger, string file, Exception cause);

    [LoggerMessage(2006, LogLevel.Warning,
        "The log in {Directory} records the implausibly high term {Term}, probably from an unauthenticated peer. Continuing from term {Highest}.")]
    public static partial void TermTakenBack(ILogger logger, string directory, long term, long highest);

    [LoggerMessage(2007, LogLevel.Warning, "Cannot write {File}, so the loss of the newest log segment would not be detected.")]
    public static partial void SegmentNotMarked(ILogger logger, string file, Exception cause);

    [LoggerMessage(2008, LogLevel.Error, "The open file limit prevents creating the next log segment in {Directory}; "
        + "{Room} bytes are left in the current one. New entries are rejected until files are closed. Raise the limit (ulimit -n).")]
    public static partial void OutOfFiles(ILogger logger, string directory, long room);

    [LoggerMessage(2010, LogLevel.Error, "Snapshot {File} is corrupt ({Reason}); it was quarantined, and the previous snapshot is used.")]
    public static partial void SnapshotDamaged(ILogger logger, string file, string reason);

    [LoggerMessage(2011, LogLevel.Information, "Snapshot at entry {Index} is complete: {Bytes} bytes.")]
    public static partial void SnapshotCommitted(ILogger logger, long index, long bytes);

    [LoggerMessage(2012, LogLevel.Warning, "The snapshot at entry {Index} received from the leader is corrupt ({Reason}); requesting it again.")]
    public static partial void ReceivedSnapshotDamaged(ILogger logger, long index, string reason);

    [LoggerMessage(2013, LogLevel.Warning, "Cannot delete the obsolete file {File}.")]
    public static partial void SnapshotNotDeleted(ILogger logger, string file, Exception cause);
}
