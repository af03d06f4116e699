using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>
/// Assesses the consumer groups and replicas of attached systems. A partition with unread records is stuck once it has not
/// advanced for the delay of <c>reader_stuck</c>, unless it waits for its turn. All methods are pure.
/// </summary>
internal static class ReaderAssessor
{
    /// <summary>Assesses one group in all of its sources, because a consumer's partitions wait for each other.</summary>
    /// <returns>The new memory for each source. Its <see cref="ReaderMemory.Last"/> is the assessment.</returns>
    public static List<ReaderMemory> Assess(
        IReadOnlyList<(ReaderMemory Memory, ReaderObservation Reader, ReaderContext Context)> sources)
    {
        var followed = sources.Select(each => each with { Memory = Follow(each.Memory, each.Reader, each.Context) }).ToList();
        var moves = MemberMove.Of(followed.SelectMany(each => each.Memory.Parts), sources[0].Context.Now);
        var track = ReaderTrend.OfGroup(followed);
        return followed.ConvertAll(each => Assess(each.Memory with { GroupTrack = track }, each.Reader, moves, each.Context));
    }

    /// <summary>A backend repeats the observation of a reader that waits for its turn to be polled.</summary>
    private static bool IsRepeated(ReaderMemory memory, ReaderObservation reader) =>
        ReferenceEquals(memory.Last?.Reader, reader);

    private static ReaderMemory Follow(ReaderMemory memory, ReaderObservation reader, ReaderContext context)
    {
        memory = memory with { ListedAt = context.Now };
        return reader.IsUnread || IsRepeated(memory, reader) ? memory : memory.After(reader, context);
    }

    private static ReaderMemory Assess(
        ReaderMemory memory, ReaderObservation reader, Dictionary<string, MemberMove> moves, ReaderContext context)
    {
        if (IsRepeated(memory, reader))
        {
            return memory with { Last = memory.Last! with { Stall = context.Stall } };
        }

        if (reader.IsUnread)
        {
            return Unread(memory, reader, context);
        }

        var judged = memory.Parts.Select(part => part.Judged(moves.GetValueOrDefault(part.Last.Consumer ?? ""), context));
        memory = memory with { Parts = [.. judged] };
        var waiting = memory.Parts.Where(part => part.HasBacklog).ToList();
        var oldest = waiting.MinBy(part => part.Arrivals.At);
        var stillest = waiting.MinBy(part => part.CountsFrom);
        var evidence = ReaderEvidence.Of(reader, memory, oldest, context);

        // The trend only separates the last rows of the table. It needs to know whether an earlier row applies.
        var track = ReaderTrend.After(memory, reader, evidence.State, oldest, context);
        evidence = evidence with { Growth = track.Trend?.GrowthPerSecond };
        var isBound = memory.Parts.Any(part => part.HasUnknownAge) || waiting.Exists(part => part.Arrivals.IsBound);
        var assessment = new ReaderAssessment(reader, evidence, evidence.State)
        {
            Parts = [.. memory.Parts.Select(part => part.Last)],
            Age = new(Math.Max(oldest?.AgeAt(context.Now).TotalSeconds ?? 0, 0), isBound),
            Oldest = oldest,
            Stillest = stillest,
            MovedAt = memory.MovedAt,
            Stall = IsShared(stillest, context) ? ReaderStall.Of(stillest!) : null,
            Activity = memory.Activity!.Describe(reader),
            Trend = track.Trend,
            MayDrain = evidence.DrainsAsAGroup || MayDrain(memory, reader, track),
            ReadsTopic = context.Source?.Counts.Type == "topic",
        };
        return memory with { Track = track, Last = assessment };
    }

    /// <summary>A restart must not begin the wait again. Shorter pauses end too often to be stored.</summary>
    private static bool IsShared(PartitionProgress? part, ReaderContext context) =>
        part is not null && (part.IsStuck || context.Now - part.CountsFrom >= Pauses.Long);

    private static bool MayDrain(ReaderMemory memory, ReaderObservation reader, TrendTrack track)
    {
        if (reader.IsCountCapped)
        {
            // A reader that advances while nothing is appended needs no count of its backlog.
            return memory.MovedAt == memory.ListedAt
                && memory.Last?.Parts.Sum(part => part.End) == reader.Parts.Sum(part => part.End);
        }

        if (memory.Steps is { Drains: true, FollowsPause: true })
        {
            return true;
        }

        // A rebalance moves backlogs between the members, so the trend has no end for each of them.
        var wasRebalanced = memory.ListedAt - memory.RebalancedAt < TimeSpan.FromSeconds(TrendTrack.KeptSeconds);
        return track.MayDrain || (wasRebalanced && track.Trend?.GrowthPerSecond < 0);
    }

    /// <summary>A position that could not be read again is no evidence of anything.</summary>
    private static ReaderMemory Unread(ReaderMemory memory, ReaderObservation reader, ReaderContext context)
    {
        var last = memory.Last;
        var track = memory.Track.With(context.Now, null);
        var assessment = new ReaderAssessment(reader, new() { IsUnread = true }, SystemStates.Unknown)
        {
            LastState = last?.State == SystemStates.Unknown ? last.LastState : last?.State,
            Age = new(last?.Age.Value ?? 0, IsAtLeast: true),
            Stall = context.Stall,
            Trend = track.Trend,
        };
        return memory with { Track = track, Last = assessment };
    }
}
