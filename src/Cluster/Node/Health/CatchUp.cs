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

    private long OlderEntries { get; init; }

    private (long Entries, TimeSpan At) Newer { get; init; }

    private bool IsShrinking { get; init; }

    /// <summary>The size identifies the snapshot in transfer; null if there is none, or if no byte has arrived.</summary>
    private long? SnapshotBytes { get; init; }

    private int Snapshots { get; init; }

    /// <param name="hasReturned">Whether the backlog stems from an absence. A node that slips is not gaining.</param>
    public static CatchUp Begin(ReplicationLag lag, bool hasReturned, TimeSpan now) => new()
    {
        Position = lag.Position ?? 0,
        MovedAt = now,
        OlderEntries = lag.Entries ?? 0,
        Newer = (lag.Entries ?? 0, now),
        IsShrinking = hasReturned,
    };

    public bool IsGaining(TimeSpan now) => IsShrinking && Snapshots <= MaxSnapshots && now - MovedAt < StallLimit;

    /// <param name="partialBytes">What has arrived of the leader's next message.</param>
    public CatchUp Next(ReplicationLag lag, int partialBytes, TimeSpan now)
    {
        var movement = (lag.Position ?? 0, lag.Snapshot?.ReceivedBytes, partialBytes);

        // A leader of 0.8.0 does not report how far a snapshot has come.
        var hasMoved = movement != Movement || lag.Snapshot is { TotalBytes: null };
        var next = this with { Movement = movement, MovedAt = hasMoved ? now : MovedAt };
        if (lag.Snapshot is not null)
        {
            return next.DuringSnapshot(lag, now);
        }

        // The lag rises between two acknowledgements, so only its values at acknowledgements are comparable.
        return lag.Position > Position ? next.AfterAcknowledgement(lag, now) : next;
    }

    private CatchUp DuringSnapshot(ReplicationLag lag, TimeSpan now)
    {
        var bytes = lag.Snapshot!.ReceivedBytes > 0 ? lag.Snapshot.TotalBytes : SnapshotBytes;
        return this with
        {
            IsShrinking = true,
            OlderEntries = lag.Entries ?? 0,
            Newer = (lag.Entries ?? 0, now),
            SnapshotBytes = bytes,
            Snapshots = bytes == SnapshotBytes ? Snapshots : Snapshots + 1,
        };
    }

    private CatchUp AfterAcknowledgement(ReplicationLag lag, TimeSpan now)
    {
        var entries = lag.Entries ?? 0;
        var next = this with { Position = lag.Position ?? 0, IsShrinking = entries < OlderEntries, SnapshotBytes = null };
        if (now - Newer.At < Interval)
        {
            return next;
        }

        return next with { OlderEntries = Newer.Entries, Newer = (entries, now) };
    }
}
