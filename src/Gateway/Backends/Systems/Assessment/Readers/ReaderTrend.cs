using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>Adds an observation of a reader to the track of its lag.</summary>
internal static class ReaderTrend
{
    /// <summary>A pause of up to a quarter more than the last ones is still usual.</summary>
    private const double Margin = 1.25;

    /// <summary>
    /// The whole backlog of a group; empty unless a member reads several topics. The backlog of one topic grows while such
    /// a member reads another, so only their sum shows whether the group catches up.
    /// </summary>
    public static TrendTrack OfGroup(List<(ReaderMemory Memory, ReaderObservation Reader, ReaderContext Context)> sources)
    {
        var members = sources.SelectMany(each => each.Reader.Parts.Select(part => part.Consumer).OfType<string>().Distinct());
        if (sources.Count < 2 || members.CountBy(member => member).All(each => each.Value < 2))
        {
            return TrendTrack.Empty;
        }

        // Kafka Streams reads each record of its input a second time, from a repartition topic.
        var topics = sources.ConvertAll(each => each.Reader);
        var inputWeight = topics.Exists(IsRepartition) ? 2 : 1;
        var backlog = topics.Sum(topic => IsRepartition(topic) ? topic.Behind : inputWeight * topic.Behind);
        var pause = sources.Max(each => UsualPauseOf(each.Memory, each.Context));

        // A source that is new to the group has no track of it yet.
        var track = sources.Select(each => each.Memory.GroupTrack).MaxBy(each => each.Points.Length)!;
        return track.With(sources.Max(each => ReadAt(each.Reader, each.Context)), new TrendReading(backlog) { UsualPause = pause });
    }

    /// <param name="state">The state that the reader has without a trend.</param>
    /// <param name="oldest">The partition with the oldest record; null without a backlog.</param>
    public static TrendTrack After(
        ReaderMemory memory, ReaderObservation reader, string state, PartitionProgress? oldest, ReaderContext context)
    {
        var at = ReadAt(reader, context);
        if (state == SystemStates.Unknown || reader.IsCountCapped)
        {
            return memory.Track.With(at, null);
        }

        var source = context.Source;
        var appended = reader.IsGroup ? source?.Appended : reader.Parts.Sum(part => part.End);
        var consumed = ConsumedBy(reader);
        var isStuck = state is SystemStates.Stopped or SystemStates.Stalled;
        var isDeserted = reader.IsGroup && memory.HadMembers && (reader.ConsumerCount ?? reader.Members) == 0 && oldest is not null;

        // Before Redis 7, a group's position is no counter.
        var isUncounted = source is { Counts.Type: "stream", Appended: null };

        // An operator can reset a stuck reader, which is no consumption.
        var isStill = state == SystemStates.Stopped || (isStuck && reader.Parts.Count == 1);
        return memory.Track.With(at, new TrendReading(reader.Behind, appended, isUncounted ? null : consumed)
        {
            Basis = isStill ? ~(consumed ?? 0) : reader.Parts.Count,
            Generation = source?.Generation ?? 0,
            Parts = reader is { Parts.Count: > 1, Behind: > 0 } ? BacklogsOf(reader) : null,
            UsualPause = isStuck || oldest is null ? 0 : UsualPauseOf(memory, context),
            IsStuck = isStuck || isDeserted,
        });
    }

    /// <summary>A slow poll reads the ends of a topic long after it began.</summary>
    private static DateTimeOffset ReadAt(ReaderObservation reader, ReaderContext context)
    {
        var readAt = reader.ReadAt ?? context.Source?.Counts.ReadAt ?? context.Now;
        return readAt == context.Now && context.Source?.AppendedAt > readAt ? context.Source.AppendedAt.Value : readAt;
    }

    /// <summary>A reader that has not advanced yet, or that pauses under a raised patience, may use all of it.</summary>
    private static double UsualPauseOf(ReaderMemory memory, ReaderContext context)
    {
        var isAdvancing = context.Now - memory.MovedAt < Pauses.Long;
        var hasPaused = memory.Parts.Any(part => part.Pauses.Longest >= Pauses.Long);
        if (context.Patience > ObjectSettings.DefaultPatience && (hasPaused || !isAdvancing))
        {
            return context.Patience.TotalSeconds;
        }

        var pause = memory.MovedAt is null ? context.Patience / 2 : memory.Parts.Max(part => part.Pauses.Longest);
        return Math.Min(Margin * pause.TotalSeconds, context.Patience.TotalSeconds);
    }

    private static bool IsRepartition(ReaderObservation topic) =>
        topic.Reads.StartsWith($"{topic.Name}-", StringComparison.Ordinal)
        && topic.Reads.EndsWith("-repartition", StringComparison.Ordinal);

    /// <summary>
    /// The partitions of one consumer take turns, so only their sum has a pace. Its first partition holds it.
    /// </summary>
    private static float[] BacklogsOf(ReaderObservation reader)
    {
        var backlogs = new float[reader.Parts.Count];
        Dictionary<string, int> first = [];
        foreach (var (index, part) in reader.Parts.Index())
        {
            var slot = index;
            if (part.Consumer is { } consumer && !first.TryAdd(consumer, index))
            {
                slot = first[consumer];
            }

            backlogs[slot] += part.Behind;
        }

        return backlogs;
    }

    /// <summary>Unlike a Kafka group's commit, a position also moves when unread records are deleted.</summary>
    private static long? ConsumedBy(ReaderObservation reader)
    {
        var sum = 0L;
        foreach (var part in reader.Parts)
        {
            var isCommit = long.TryParse(part.Cursor, CultureInfo.InvariantCulture, out var commit);
            if (!isCommit && part.Lost > 0)
            {
                return null;
            }

            sum = unchecked(sum + (isCommit ? commit : part.Position));
        }

        return sum;
    }
}
