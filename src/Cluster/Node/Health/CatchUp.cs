namespace Quorate.Node.Health;

/// <summary>Decides whether a late node gains on the leader. It exists while the node is late and in contact.</summary>
internal sealed record CatchUp
{
    /// <summary>The lag is compared with its value of one to two such intervals ago, which outlasts short bursts.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>Longer than a node needs to verify and load a snapshot of a usual size.</summary>
    private static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(15);

    /// <summary>A node that needs more snapshots in a row receives them more slowly than the leader takes them.</summary>
    private const int MaxSnapshots = 2;

    private long Position { get; init; }

    private (long Position, long? SnapshotBytes, int PartialBytes) Movement { get; init; }

    private TimeSpan MovedAt { get; init; }

    private Backlog Older { get; init; }

    private Backlog Newer { get; init; }

    private bool IsShrinking { get; init; }

    /// <summary>The size identifies the snapshot in transfer; null if there is none, or if no byte has arrived.</summary>
    private long? SnapshotBytes { get; init; }

    private int Snapshots { get; init; }

    /// <param name="hasReturned">Whether the backlog stems from an absence. A node that slips is not gaining.</param>
    public static CatchUp Begin(ReplicationLag lag, Backlog backlog, bool hasReturned) => new()
    {
        Position = lag.Position ?? 0,
        MovedAt = backlog.At,
        Older = backlog,
        Newer = backlog,
        IsShrinking = hasReturned,
    };

    public bool IsGaining(TimeSpan now) => IsShrinking && Snapshots <= MaxSnapshots && now - MovedAt < StallLimit;

    /// <param name="partialBytes">What has arrived of the leader's next message.</param>
    public CatchUp Next(ReplicationLag lag, Backlog backlog, int partialBytes)
    {
        var movement = (lag.Position ?? 0, lag.Snapshot?.ReceivedBytes, partialBytes);
        var next = this with { Movement = movement, MovedAt = movement == Movement ? MovedAt : backlog.At };
        if (lag.Snapshot is not null)
        {
            return next.DuringSnapshot(lag, backlog);
        }

        // The lag rises between two acknowledgements, so only its values at acknowledgements are comparable.
        return lag.Position > Position ? next.AfterAcknowledgement(lag, backlog) : next;
    }

    private CatchUp DuringSnapshot(ReplicationLag lag, Backlog backlog)
    {
        var bytes = lag.Snapshot!.ReceivedBytes > 0 ? lag.Snapshot.TotalBytes : SnapshotBytes;
        return this with
        {
            IsShrinking = true,
            Older = backlog,
            Newer = backlog,
            SnapshotBytes = bytes,
            Snapshots = bytes == SnapshotBytes ? Snapshots : Snapshots + 1,
        };
    }

    private CatchUp AfterAcknowledgement(ReplicationLag lag, Backlog backlog)
    {
        var isShrinking = backlog.HasShrunkSince(Older);
        var next = this with { Position = lag.Position ?? 0, IsShrinking = isShrinking, SnapshotBytes = null };
        if (backlog.At - Newer.At < Interval)
        {
            return next;
        }

        return next with { Older = Newer, Newer = backlog };
    }
}
