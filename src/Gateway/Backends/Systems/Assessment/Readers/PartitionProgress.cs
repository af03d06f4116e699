using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>
/// What the polls have shown of one reader in one partition: when it moves, and how often it usually does.
/// </summary>
/// <param name="Last">The position at the last poll.</param>
/// <param name="FirstAt">When this gateway first read it.</param>
internal sealed record PartitionProgress(PartitionObservation Last, DateTimeOffset FirstAt)
{
    /// <summary>Acknowledgements before this many polls in a row come from a consumer, and not from a repair.</summary>
    private const int SteadyMoves = 3;

    /// <summary>Half of the 5 minutes that Kafka allows a consumer between two polls.</summary>
    private static readonly TimeSpan AssumedCommitInterval = TimeSpan.FromSeconds(150);

    public Arrivals Arrivals { get; private init; } = Arrivals.None;

    /// <summary>Since when it has been behind without progress.</summary>
    public DateTimeOffset StillSince { get; init; } = FirstAt;

    /// <summary>When its consumer last moved it forward; null if no poll has seen that.</summary>
    public DateTimeOffset? MovedAt { get; private init; }

    /// <summary>How long the next record had waited before that move, or after it if that is longer.</summary>
    public TimeSpan AgeAtMove { get; private init; }

    /// <summary>The move before that one.</summary>
    public DateTimeOffset? MovedBefore { get; private init; }

    /// <summary>The records by which it last moved.</summary>
    public long Step { get; private init; }

    /// <summary>
    /// The most records that were there at once: at its consumer's last move, or new in one poll since.
    /// </summary>
    public long Burst { get; private init; }

    /// <summary>Whether its last move was one in a backlog. Unknown members can also just commit at different times.</summary>
    public bool HasMovedInBacklog => AgeAtMove >= Pace.MinPatience
        && (Last.Consumer != PartitionObservation.AnyConsumer || AgeAtMove >= 2 * Commits.Interval.Length);

    /// <summary>
    /// When it got another member, which begins a new batch. Only the first change since its last move counts, so
    /// that a consumer that keeps crashing is found.
    /// </summary>
    public DateTimeOffset? AssignedAt { get; private init; }

    /// <summary>Whether its member was known, and is not now. The member of a Streams group is never known.</summary>
    public bool IsRebalancing { get; private init; }

    /// <summary>Whether it has been assessed as stopped or stalled since its last progress.</summary>
    public bool IsStuck { get; init; }

    /// <summary>Whether it has waited for its turn since its last progress.</summary>
    public bool HasWaitedItsTurn { get; init; }

    /// <summary>Whether its consumer has left it stuck while keeping up in another partition.</summary>
    public bool WasSkipped { get; init; }

    /// <summary>Whether entries of a stuck stream group were acknowledged, but none was read since.</summary>
    public bool WasOnlyAcknowledged { get; private init; }

    /// <summary>
    /// Whether it moved before the last poll while nothing was appended. That needs no count of its backlog.
    /// </summary>
    public bool HasCaughtUpSome { get; private init; }

    /// <summary>Whether it has been behind without progress for as long as this gateway has seen it.</summary>
    public bool IsUnchanged => StillSince <= FirstAt;

    /// <summary>
    /// Whether this gateway saw it working before it stood still. One move after a stall is not enough.
    /// </summary>
    public bool WasWorking => !IsUnchanged && StillSince > ResumedAt;

    public bool HasMovedTwice => Commits.Moves >= 2;

    /// <summary>Its longest recent interval, and when that ended.</summary>
    public Schedule Longest => Commits.Interval.Length > Reads.Interval.Length ? Commits.Interval : Reads.Interval;

    private Pace Commits { get; init; } = new(AssumedCommitInterval);

    private Pace Reads { get; init; } = new(TimeSpan.Zero);

    private DateTimeOffset LastAt { get; init; } = FirstAt;

    private DateTimeOffset ResumedAt { get; init; }

    private int MovesInARow { get; init; }

    private bool HasMovedWhileStuck { get; init; }

    /// <param name="isCommitting">Whether the position advances only with a periodic commit.</param>
    public TimeSpan PatienceOf(bool isCommitting) => isCommitting ? Commits.Patience : Reads.Patience;

    /// <summary>How long its next record has waited; zero if it has read everything.</summary>
    public TimeSpan AgeAt(DateTimeOffset now) => Last.Behind > 0 ? now - Arrivals.At : TimeSpan.Zero;

    /// <summary>Takes over an interval that another gateway, or an earlier run of this one, has observed.</summary>
    public PartitionProgress With(Schedule stored)
    {
        if (stored.Length <= ScheduleStore.Short && stored.At < FirstAt)
        {
            // A short interval is stored rarely. With its stored time, the next burst of work would replace it.
            stored = stored with { At = FirstAt };
        }

        // The reader may have counted as stuck only because its schedule was not known.
        var isStuck = IsStuck && stored.Length <= Longest.Length;
        return this with { IsStuck = isStuck, Commits = Commits.With(stored), Reads = Reads.With(stored) };
    }

    /// <summary>Notes that its consumer has advanced in a backlog elsewhere. That pause is not its interval.</summary>
    public PartitionProgress WaitingBehind(PartitionProgress other)
    {
        // A partition that waits cannot show its interval, but a consumer commits all of its partitions together.
        var takesOver = other.Commits.IsKnown && !Commits.IsKnown;
        return this with
        {
            HasWaitedItsTurn = true,
            Commits = takesOver ? other.Commits.With(Commits.Interval) : Commits,
            Burst = other.MovedAt == LastAt ? Last.Behind : Burst,
        };
    }

    /// <param name="isReset">Whether an operator has set this position.</param>
    public PartitionProgress After(
        ReaderObservation reader, PartitionObservation part, DateTimeOffset now, Func<PartitionObservation, bool> isReset)
    {
        var hasMoved = part.Cursor is null ? part.Position != Last.Position : part.Cursor != Last.Cursor;
        var hasRead = reader.Pending is null || part.Delivered != Last.Delivered;
        var movesInARow = hasMoved ? Math.Min(MovesInARow + 1, SteadyMoves) : 0;

        // Any tool can acknowledge entries or move an offset, so a stuck reader must prove that its consumer is back.
        var isWorking = hasRead || movesInARow == SteadyMoves;
        var isOwnMove = hasMoved && (!IsStuck || (isWorking && !isReset(part) && Resumes(reader, part)));
        var staysStill = !isOwnMove && part.Behind > 0;
        var staysStuck = IsStuck && staysStill;
        var hasNewMember = part.Consumer != Last.Consumer && part.Consumer is not (null or PartitionObservation.AnyConsumer);
        var next = this with
        {
            IsRebalancing = part.Consumer == PartitionObservation.AnyConsumer && (IsRebalancing || part.Consumer != Last.Consumer),
            AssignedAt = hasNewMember && (isOwnMove || !(AssignedAt > StillSince)) ? now : AssignedAt,
            Last = part,
            LastAt = now,
            Arrivals = Arrivals.After(part, Last.Position, now),
            MovesInARow = movesInARow,
            Burst = isOwnMove || part.Behind == 0 ? part.Behind : Math.Max(Burst, part.End - Last.End),
            HasCaughtUpSome = isOwnMove && part.End == Last.End,
            StillSince = isOwnMove || Last.Behind == 0 ? now : StillSince,
            ResumedAt = IsStuck && isOwnMove ? now : ResumedAt,
            IsStuck = staysStuck,
            HasMovedWhileStuck = staysStuck && (HasMovedWhileStuck || hasMoved),
            WasOnlyAcknowledged = staysStuck && (hasMoved ? !hasRead : WasOnlyAcknowledged),
            HasWaitedItsTurn = staysStill && HasWaitedItsTurn,
            WasSkipped = staysStill && WasSkipped,
        };
        return isOwnMove && part.Position >= Last.Position ? Learn(next, now) : next;
    }

    /// <summary>Adds a move forward to the progress that follows this one.</summary>
    private PartitionProgress Learn(PartitionProgress next, DateTimeOffset now)
    {
        next = next with
        {
            MovedAt = now,
            AgeAtMove = new[] { AgeAt(LastAt), next.AgeAt(now) }.Max(),
            MovedBefore = MovedAt,
            Step = next.Last.Position - Last.Position,
        };
        if (HasWaitedItsTurn)
        {
            return next with { Commits = Commits.After(now), Reads = Reads.After(now) };
        }

        var waited = Last.Behind == 0 ? TimeSpan.Zero : now - StillSince;
        var atMost = waited;
        if (IsUnchanged && Last.Behind > 0)
        {
            // A pause that began before the first observation is a lower bound. The next record's age limits it.
            atMost = now - Arrivals.Stamp ?? TimeSpan.MaxValue;
        }

        return next with { Commits = Commits.After(now, waited, atMost), Reads = Reads.After(now, waited, atMost) };
    }

    private bool Resumes(ReaderObservation reader, PartitionObservation part)
    {
        var keepsAdvancing = part.Position > Last.Position && (HasMovedWhileStuck || part.Position >= Last.End);
        return reader.Members != 0 || reader.LastContactAt > LastAt || keepsAdvancing;
    }
}
