using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>
/// Assesses the consumer groups and replicas of attached systems. All methods are pure. Each partition first follows
/// its new position (<see cref="PartitionProgress"/>). Each partition that is behind then gets a reason
/// (<see cref="PartitionWait"/>). Those reasons give the <see cref="ReaderEvidence"/>, and the evidence gives the state.
/// </summary>
internal static class ReaderAssessor
{
    /// <summary>A stream's last read dates a stop that precedes the first poll by less than this.</summary>
    private static readonly TimeSpan RecentStop = TimeSpan.FromMinutes(10);

    /// <summary>A trend can reach back this far.</summary>
    private static readonly TimeSpan RecentRebalance = TimeSpan.FromSeconds(TrendTrack.KeptSeconds);

    /// <summary>
    /// The table "Consumer lag" in docs/operations/external-systems.md. The first matching row applies.
    /// </summary>
    public static string StateOf(ReaderEvidence evidence) => evidence switch
    {
        { IsUnread: true } => SystemStates.Unknown,
        { IsDown: true } or { IsAbandoned: true } => SystemStates.Stopped,
        { IsOverdue: true } or { HasLost: true, HasBacklog: false } => SystemStates.Stalled,
        { HasLost: true } => SystemStates.Slow,
        { IsInDoubt: true, IsLate: false } => SystemStates.Unknown,
        { IsLate: false } and ({ ExceedsInterval: false } or { Growth: null }) => SystemStates.Ok,
        { Growth: >= 0, DrainsAsAGroup: false } => SystemStates.Slow,
        _ => SystemStates.CatchingUp,
    };

    /// <summary>Assesses one group in all of its sources, because a consumer's partitions wait for each other.</summary>
    /// <returns>The new memory for each source. Its <see cref="ReaderMemory.Last"/> is the assessment.</returns>
    public static List<ReaderMemory> Assess(
        IReadOnlyList<(ReaderMemory Memory, ReaderObservation Reader, ReaderContext Context)> sources)
    {
        var followed = sources.Select(each => Follow(each.Memory, each.Reader, each.Context)).ToList();
        var work = ConsumerWork.Of(sources.Select(each => each.Reader.Reads).Zip(followed));

        // A source that is new to the group has no memory of it yet.
        var group = followed.Select(memory => memory.Group).MaxBy(each => each.TopicRates.Count)!;
        var readAt = sources.Max(each => ReaderTrend.ReadAt(each.Reader, each.Context));
        group = group.After([.. sources.Select(each => each.Reader)], work.Values, readAt);
        followed = followed.ConvertAll(memory => memory with { Group = group });
        return [.. sources.Zip(followed, (source, memory) => Assess(memory, source.Reader, work, source.Context))];
    }

    /// <summary>A backend repeats the observation of a reader that waits for its turn to be polled.</summary>
    private static bool IsRepeated(ReaderMemory memory, ReaderObservation reader) =>
        ReferenceEquals(memory.Last?.Reader, reader);

    private static ReaderMemory Follow(ReaderMemory memory, ReaderObservation reader, ReaderContext context)
    {
        memory = memory with { ListedAt = context.Now };
        return reader.IsUnread || IsRepeated(memory, reader) ? memory : memory.After(reader, context);
    }

    private static ConsumerWork ConsumerOf(PartitionProgress part, Dictionary<string, ConsumerWork> work) =>
        part.Last.Consumer is { } member ? work[member] : ConsumerWork.None;

    private static ReaderMemory Assess(
        ReaderMemory memory, ReaderObservation reader, Dictionary<string, ConsumerWork> work, ReaderContext context)
    {
        if (IsRepeated(memory, reader))
        {
            return memory with { Last = memory.Last! with { Stall = context.Stall } };
        }

        if (reader.IsUnread)
        {
            return Unread(memory, reader, context);
        }

        var waits = memory.Parts.Where(part => part.Last.Behind > 0 && !ReaderEvidence.IsUnverified(part.Last))
            .Select(part => PartitionWait.Of(part, memory, reader.Members, ConsumerOf(part, work), context)).ToList();
        var oldest = waits.MinBy(wait => wait.Part.Arrivals.At);
        var evidence = ReaderEvidence.Of(reader, memory, waits, context.Now);

        // The trend only separates the last rows of the table. It needs to know whether an earlier row applies.
        var track = ReaderTrend.After(memory, reader, StateOf(evidence), oldest, context);
        evidence = evidence with { Growth = track.Trend?.GrowthPerSecond };
        var assessment = new ReaderAssessment(reader, evidence, StateOf(evidence))
        {
            Parts = [.. memory.Parts.Select(part => part.Last)],
            Age = new(0, IsAtLeast: reader.Parts.Any(ReaderEvidence.HasUnknownAge)),
            Activity = memory.Activity!.Describe(reader, memory.Longest.Length),
            Trend = track.Trend,
            MayDrain = evidence.DrainsAsAGroup || MayDrain(memory, reader, track),
            ReadsTopic = context.Source?.Counts.Type == "topic",
        };
        if (oldest is null)
        {
            return memory with { Track = track, Last = assessment };
        }

        return memory with
        {
            Parts = WithVerdicts(memory.Parts, waits, evidence.IsAbandoned),
            MovedAt = evidence.IsAbandoned ? null : memory.MovedAt,
            Track = track,
            Last = WithBacklog(assessment, waits, oldest, context),
        };
    }

    private static bool MayDrain(ReaderMemory memory, ReaderObservation reader, TrendTrack track)
    {
        if (reader.IsCountCapped)
        {
            return memory.Parts.All(part => part.HasCaughtUpSome);
        }

        // A rebalance moves backlogs between the members, so the trend has no end for each of them.
        var wasRebalanced = memory.Parts.Any(part => memory.ListedAt - part.AssignedAt < RecentRebalance);
        return track.MayDrain || (wasRebalanced && track.Trend?.GrowthPerSecond < 0);
    }

    /// <summary>A position that could not be read again is no evidence of anything.</summary>
    private static ReaderMemory Unread(ReaderMemory memory, ReaderObservation reader, ReaderContext context)
    {
        var last = memory.Last;
        var evidence = new ReaderEvidence { IsUnread = true };
        var track = memory.Track.With(context.Now, null);
        var assessment = new ReaderAssessment(reader, evidence, StateOf(evidence))
        {
            LastState = last?.State == SystemStates.Unknown ? last.LastState : last?.State,
            Age = new(last?.Age.Value ?? 0, IsAtLeast: true),
            Stall = context.Stall,
            Trend = track.Trend,
        };
        return memory with { Track = track, Last = assessment };
    }

    private static List<PartitionProgress> WithVerdicts(
        IReadOnlyList<PartitionProgress> parts, List<PartitionWait> waits, bool isAbandoned)
    {
        var assessed = waits.Select(
            wait => isAbandoned || wait.Kind == WaitKind.Overdue ? wait.Part with { IsStuck = true } : wait.Part);
        var byPartition = assessed.ToLookup(part => part.Last.Partition);
        return [.. parts.Select(part => byPartition[part.Last.Partition].FirstOrDefault(part))];
    }

    private static ReaderAssessment WithBacklog(
        ReaderAssessment assessment, List<PartitionWait> waits, PartitionWait oldest, ReaderContext context)
    {
        var now = context.Now;
        var isBound = assessment.Age.IsAtLeast || waits.Exists(wait => wait.Part.Arrivals.IsBound);
        var overdue = waits.Where(wait => wait.Kind == WaitKind.Overdue).MinBy(wait => wait.Part.StillSince)?.Part;
        var isUntested = waits.Exists(wait => wait is { Kind: WaitKind.Usual, Part.IsUnchanged: true });
        return assessment with
        {
            Age = new(Math.Max(oldest.Part.AgeAt(now).TotalSeconds, 0), isBound),
            UnreadSince = isBound ? null : oldest.Part.Arrivals.At,
            IsAgeUnverified = oldest.Part.Arrivals.PredatesPolls,
            FirstSeenAt = oldest.Part.FirstAt,
            HasPace = oldest.Part.HasMovedTwice && now - oldest.Part.FirstAt >= Pace.MinPatience,
            StillFor = now - waits.Min(wait => wait.Part.StillSince),
            IsUndecided = overdue is null && (assessment.Evidence.IsAbandoned || isUntested),
            StoppedAt = overdue is null ? null : StopOf(overdue, assessment.Reader.LastReadAt),
            Stall = overdue is null ? null : ReaderStall.Of(overdue),
        };
    }

    /// <summary>
    /// A poll sees the last move late. A stream has its time, and the wait begins with the next record.
    /// </summary>
    private static DateTimeOffset? StopOf(PartitionProgress part, DateTimeOffset? lastReadAt)
    {
        var arrival = part.Arrivals.At;
        if (part.IsUnchanged && part.FirstAt - lastReadAt < RecentStop)
        {
            return new[] { lastReadAt, arrival }.Max();
        }

        if (!part.WasWorking)
        {
            return null;
        }

        var seenAt = part.StillSince;
        var earliest = seenAt - Pace.MinPatience;
        var lastMove = lastReadAt ?? (arrival > earliest ? arrival : seenAt);
        var stop = new[] { lastMove, arrival, earliest }.Max();
        return stop < seenAt ? stop : seenAt;
    }
}
