namespace Quorate.Node.Storage;

/// <summary>The space of a node's log.</summary>
/// <param name="FreeBytes">Free on the disk, for whoever comes first.</param>
/// <param name="ReservedBytes">Taken by the segments of the log, the next one included.</param>
/// <param name="KeptBytes">Of the free bytes, what the log leaves to the next snapshot.</param>
/// <param name="TotalBytes">The size of the disk; 0: not known.</param>
public readonly record struct DiskSpace(long FreeBytes, long ReservedBytes, long KeptBytes, long TotalBytes = 0)
{
    private const int SegmentShare = 32;
    private const long LeastSegmentBytes = 1 << 20;
    private const int SegmentsLeftWhenLow = 4;

    /// <summary>What a segment may take at most: a small share, so that a few reserved ones never fill a disk.</summary>
    public long SegmentBytes => Math.Max((FreeBytes + ReservedBytes) / SegmentShare, LeastSegmentBytes);

    /// <summary>Whether only a few more segments fit before new entries are refused.</summary>
    public bool IsLow => KeptBytes > 0 && FreeBytes < KeptBytes + (SegmentsLeftWhenLow * Math.Min(SegmentBytes, WalOptions.DefaultSegmentBytes));
}
