namespace Quorate.Node.Storage;

/// <summary>How a <see cref="WriteAheadLog"/> is kept.</summary>
public sealed record WalOptions
{
    public const int MinSegmentBytes = 16 * 1024;
    public const int MaxSegmentBytes = 1 << 30;
    public const int DefaultSegmentBytes = 64 << 20;

    /// <summary>
    /// Most bytes reserved for a segment file; 16 KiB to 1 GiB. On a small disk it is a share of the space there is, see
    /// <see cref="DiskSpace"/>. A larger batch gets a segment of its own size.
    /// </summary>
    public int SegmentBytes { get; init; } = DefaultSegmentBytes;

    public GroupId Group { get; init; } = GroupId.Default;

    /// <summary>Whose log it is: a directory that another node wrote is refused. <see cref="NodeId.None"/> takes any.</summary>
    public NodeId Node { get; init; } = NodeId.None;

    /// <summary>
    /// Bytes that have to stay free when space is reserved for more entries: those of the next snapshot, without which the log could never
    /// be shortened again. Called on the thread that flushes.
    /// </summary>
    public Func<long> KeepFree { get; init; } = () => 0;

    /// <summary>
    /// Recovery verifies the entries before this index but does not load them, because a snapshot covers them. If that snapshot is corrupt,
    /// <see cref="WriteAheadLog.RecoverFrom"/> loads them.
    /// </summary>
    internal LogIndex LoadFrom { get; init; }

    /// <summary>Tells when a full disk is asked again.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Hears how long each write with its fsync took. Called on the thread that flushes; must return at once.</summary>
    public Action<TimeSpan>? Flushed { get; init; }

    /// <exception cref="ArgumentException">A value is out of its range.</exception>
    public void Validate()
    {
        if (SegmentBytes is < MinSegmentBytes or > MaxSegmentBytes)
        {
            throw new ArgumentException($"SegmentBytes is {SegmentBytes}; it must be from {MinSegmentBytes} to {MaxSegmentBytes}");
        }
    }
}
