using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>What the polls have shown of one reader in one partition.</summary>
/// <param name="Last">The position at the last poll.</param>
/// <param name="FirstAt">When this gateway first read it.</param>
internal sealed record PartitionProgress(PartitionObservation Last, DateTimeOffset FirstAt)
{
    /// <summary>Acknowledgements before this many polls in a row come from a consumer, and not from a repair.</summary>
    private const int SteadyMoves = 3;

    /// <summary>After an outage of the system that lasted this long, consumers get as long to reconnect.</summary>
    private static readonly TimeSpan Reconnection = TimeSpan.FromMinutes(2);

    public Arrivals Arrivals { get; private init; } = Arrivals.None;

    public Pauses Pauses { get; private init; } = Pauses.None;

    /// <summary>Since when it has had unread records without advancing.</summary>
    public DateTimeOffset StillSince { get; private init; } = FirstAt;

    /// <summary>From when its wait counts. That is later than <see cref="StillSince"/> if it has waited for its turn.</summary>
    public DateTimeOffset CountsFrom { get; private init; } = FirstAt;

    /// <summary>When its consumer last moved it forward; null if no poll has seen that.</summary>
    public DateTimeOffset? MovedAt { get; private init; }

    /// <summary>When the first record of that move arrived.</summary>
    public DateTimeOffset MovedFrom { get; private init; }

    public bool IsStuck { get; private init; }

    /// <summary>Whether its member has left it stuck while keeping up in another partition.</summary>
    public bool WasSkipped { get; private init; }

    /// <summary>Whether records are known to wait.</summary>
    public bool HasBacklog => Last.Behind > 0 && !IsUnverified && !MayStartAtEnd;

    /// <summary>
    /// Whether its member may have begun at its end, as librdkafka does by default. Such a member commits only in the
    /// partitions that get a record. The first new record removes the doubt.
    /// </summary>
    public bool MayStartAtEnd { get; private init; }

    /// <summary>Whether the offsets between its position and the end need not be records.</summary>
    public bool IsUnverified => Last.Caveat is SystemCaveats.CommitBeyondEnd or SystemCaveats.MayBeMarker;

    /// <summary>A single offset that may be a transaction marker is no backlog. Any other unverified range has no age.</summary>
    public bool HasUnknownAge => IsUnverified && Last.End - Last.Position != 1;

    /// <summary>Whether it has stood still for as long as this gateway has seen it.</summary>
    public bool IsUnchanged => StillSince <= FirstAt;

    private DateTimeOffset LastAt { get; init; } = FirstAt;

    private long FirstEnd { get; init; } = Last.End;

    private int MovesInARow { get; init; }

    private bool HasMovedWhileStuck { get; init; }

    /// <summary>How long its next record has waited; zero if it has read everything.</summary>
    public TimeSpan AgeAt(DateTimeOffset now) => Last.Behind > 0 ? now - Arrivals.At : TimeSpan.Zero;

    /// <summary>Follows the partition to its new position.</summary>
    /// <param name="wasInterrupted">Whether a poll since the last one could not read it.</param>
    public PartitionProgress After(ReaderObservation reader, PartitionObservation part, ReaderContext context, bool wasInterrupted)
    {
        var now = context.Now;
        var hasMoved = part.Cursor is null ? part.Position != Last.Position : part.Cursor != Last.Cursor;
        var movesInARow = hasMoved ? Math.Min(MovesInARow + 1, SteadyMoves) : 0;

        // Any tool can acknowledge entries or move an offset, so a stuck reader must prove that its consumer is back.
        var isWorking = reader.Pending is null || part.Delivered != Last.Delivered || movesInARow == SteadyMoves;
        var isOwnMove = hasMoved && (!IsStuck || (isWorking && !context.IsReset(part) && Resumes(reader, part)));
        var isUntouched = part.Cursor == PartitionObservation.NoCommit && part.Behind > 0 && part.End == FirstEnd
            && !reader.HasNeverCommitted && context.Stall?.Holds(part) != true;
        var hadNothing = Last.Behind == 0 || MayStartAtEnd || (IsUnverified && !HasUnknownAge && part.End != Last.End);
        var next = this with
        {
            Last = part,
            LastAt = now,
            Arrivals = Arrivals.After(part, Last.Position, now),
            MayStartAtEnd = isUntouched && (MayStartAtEnd || part.Consumer is not null),
            MovesInARow = movesInARow,
            HasMovedWhileStuck = IsStuck && (HasMovedWhileStuck || hasMoved),
        };
        if (isOwnMove && part.Position >= Last.Position)
        {
            var pause = hadNothing || IsUnchanged ? TimeSpan.Zero : now - CountsFrom;
            next = next with { MovedAt = now, MovedFrom = LastAt - AgeAt(LastAt), Pauses = Pauses.After(pause, now) };
        }

        if (isOwnMove || hadNothing || part.Behind == 0)
        {
            next = next with { StillSince = now, CountsFrom = now };
            return next with { IsStuck = false, WasSkipped = false, HasMovedWhileStuck = false };
        }

        var followsOutage = wasInterrupted && !IsStuck && now - LastAt > Reconnection;
        var resumed = now + Reconnection - context.Patience;
        return followsOutage && resumed > CountsFrom && resumed < now ? next with { CountsFrom = resumed } : next;
    }

    /// <summary>Decides whether the partition is stuck, once all partitions of its group have their new positions.</summary>
    /// <param name="member">What its member has done since the last poll; null if it has not advanced anywhere.</param>
    public PartitionProgress Judged(MemberMove? member, ReaderContext context)
    {
        if (!HasBacklog || MovedAt == context.Now)
        {
            return this with { IsStuck = false };
        }

        var part = this;
        if (context.Stall is { } stall && stall.Holds(Last) && CountsFrom == StillSince)
        {
            var since = stall.At < StillSince ? stall.At : StillSince;
            part = part with { StillSince = since, CountsFrom = since, WasSkipped = WasSkipped || stall.Skipped };
        }

        if (!part.WasSkipped && member?.IsInBacklog(part, context) == true)
        {
            return part with { CountsFrom = context.Now, IsStuck = false };
        }

        var isStuck = context.Now - part.CountsFrom >= context.Patience;
        return part with { IsStuck = isStuck, WasSkipped = isStuck && (part.WasSkipped || member is not null) };
    }

    private bool Resumes(ReaderObservation reader, PartitionObservation part)
    {
        var keepsAdvancing = part.Position > Last.Position && (HasMovedWhileStuck || part.Position >= Last.End);
        return reader.Members != 0 || reader.LastContactAt > LastAt || keepsAdvancing;
    }
}
