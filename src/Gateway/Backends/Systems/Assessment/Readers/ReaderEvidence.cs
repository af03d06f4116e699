using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>The facts that decide the state of a reader. <see cref="ReaderAssessor.StateOf"/> reads only these.</summary>
internal sealed record ReaderEvidence
{
    /// <summary>
    /// A group whose members cannot be read gets this time to show a commit. Streams commits every 30 s.
    /// </summary>
    private static readonly TimeSpan FirstCommit = TimeSpan.FromMinutes(1);

    /// <summary>The poll could not read the position.</summary>
    public bool IsUnread { get; init; }

    /// <summary>The server of a replica is down.</summary>
    public bool IsDown { get; init; }

    /// <summary>
    /// No consumer is connected, or none is known to be, and the reader is not between two runs either.
    /// </summary>
    public bool IsAbandoned { get; init; }

    /// <summary>A partition has stood still for twice its usual interval, and does not wait for its turn.</summary>
    public bool IsOverdue { get; init; }

    /// <summary>Records were deleted before the reader read them.</summary>
    public bool HasLost { get; init; }

    /// <summary>Records are known to wait.</summary>
    public bool HasBacklog { get; init; }

    /// <summary>A position proves neither a stall nor health. Its caveat has the reason.</summary>
    public bool IsInDoubt { get; init; }

    /// <summary>The oldest unread record has waited for twice the usual interval, or its age is only a bound.</summary>
    public bool IsLate { get; init; }

    /// <summary>
    /// The oldest unread record has waited for twice the longest interval that this gateway has seen. A new gateway
    /// allows for a longer interval, unless a restored trend shows the reader's cycle.
    /// </summary>
    public bool ExceedsInterval { get; init; }

    /// <summary>A member reads several topics in turn, and the sum of their backlogs is draining.</summary>
    public bool DrainsAsAGroup { get; init; }

    /// <summary>The change of the lag per second; null if the trend is not known.</summary>
    public double? Growth { get; init; }

    /// <summary>Collects all evidence except the trend.</summary>
    /// <param name="memory">It has followed the observation.</param>
    public static ReaderEvidence Of(
        ReaderObservation reader, ReaderMemory memory, List<PartitionWait> waits, DateTimeOffset now)
    {
        var evidence = new ReaderEvidence
        {
            IsDown = reader.IsDown,
            HasLost = reader.HasLost,
            IsInDoubt = memory.Parts.Any(part => IsDoubtful(part, reader, memory, now)),
        };
        if (waits.MinBy(wait => wait.Part.Arrivals.At) is not { } oldest)
        {
            return evidence with { IsAbandoned = reader.HasLost && reader.Members is 0 or null };
        }

        var age = oldest.Part.AgeAt(now);
        return evidence with
        {
            HasBacklog = true,
            IsAbandoned = reader.LacksConsumers && !MayBeRunning(reader, memory, waits, oldest, now),
            IsOverdue = waits.Exists(wait => wait.Kind == WaitKind.Overdue),
            IsLate = age >= oldest.Patience || waits.Exists(wait => wait.Part.Arrivals.IsBound),
            ExceedsInterval = oldest.Part.HasMovedTwice && age >= Pace.MinPatience && age >= 2 * memory.Longest.Length,
            DrainsAsAGroup = memory.Group.Track.MayDrain,
        };
    }

    /// <summary>Whether the offsets between a position and the end need not be records.</summary>
    public static bool IsUnverified(PartitionObservation part) =>
        part.Caveat is SystemCaveats.CommitBeyondEnd or SystemCaveats.MayBeMarker;

    /// <summary>
    /// A single offset that may be a transaction marker is no backlog. Any other unverified range has no age.
    /// </summary>
    public static bool HasUnknownAge(PartitionObservation part) => IsUnverified(part) && part.End - part.Position != 1;

    private static bool IsDoubtful(
        PartitionProgress part, ReaderObservation reader, ReaderMemory memory, DateTimeOffset now)
    {
        if (!IsUnverified(part.Last))
        {
            return part.Last.Caveat == SystemCaveats.MayBeTrimmed;
        }

        // A reader that keeps moving gets the benefit of the doubt.
        var isRunning = reader.Members != 0 || now - memory.MovedAt < Pace.MinPatience;
        return HasUnknownAge(part.Last) || !isRunning || now - part.StillSince >= Pace.MinPatience;
    }

    /// <summary>A consumer can commit without joining its group, and a group can run on a schedule.</summary>
    private static bool MayBeRunning(
        ReaderObservation reader, ReaderMemory memory, List<PartitionWait> waits, PartitionWait oldest, DateTimeOffset now)
    {
        if (waits.Exists(wait => wait.Kind == WaitKind.Overdue))
        {
            return now - memory.MovedAt < Pace.MinPatience;
        }

        var silence = now - reader.LastContactAt;
        if (silence < oldest.Patience || waits.Exists(wait => wait.Kind == WaitKind.ForItsTurn))
        {
            return true;
        }

        // A short stored interval does not explain a backlog that has waited for longer than the group ever pauses.
        // No interval explains consumers that have been silent for that long.
        var hasWaited = memory.Longest.Length <= ScheduleStore.Short && oldest.Part.AgeAt(now) >= oldest.Patience;
        var hasMissedARun = (hasWaited || silence is not null) && waits.TrueForAll(wait => wait.Part.IsUnchanged);
        if (reader.Members is null)
        {
            return !hasMissedARun || now - oldest.Part.FirstAt < FirstCommit;
        }

        return memory.MovedAt is not null && !hasMissedARun;
    }
}
