using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>Adds an observation of a reader to the track of its lag.</summary>
internal static class ReaderTrend
{
    /// <summary>
    /// A reader's patience is twice its usual interval. A pause of up to a quarter more is still usual.
    /// </summary>
    private const double UsualShare = 1.25 / 2;

    /// <param name="state">The state that the reader has without a trend.</param>
    /// <param name="oldest">The partition with the oldest record; null without a backlog.</param>
    public static TrendTrack After(
        ReaderMemory memory, ReaderObservation reader, string state, PartitionWait? oldest, ReaderContext context)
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
        var isDeserted = reader.IsGroup && !memory.IsCommitting && oldest is not null;

        // Before Redis 7, a group's position is no counter.
        var isUncounted = source is { Counts.Type: "stream", Appended: null };

        // An operator can reset a stuck reader, which is no consumption.
        var isStill = state == SystemStates.Stopped || (isStuck && reader.Parts.Count == 1);
        return memory.Track.With(at, new TrendReading(reader.Behind, appended, isUncounted ? null : consumed)
        {
            Basis = isStill ? ~(consumed ?? 0) : reader.Parts.Count,
            Generation = source?.Generation ?? 0,
            Parts = reader is { Parts.Count: > 1, Behind: > 0 } ? BacklogsOf(reader) : null,
            UsualPause = isStuck || oldest is null ? 0 : UsualPauseOf(oldest),
            IsStuck = isStuck || isDeserted,
        });
    }

    /// <summary>A slow poll reads the ends of a topic long after it began.</summary>
    public static DateTimeOffset ReadAt(ReaderObservation reader, ReaderContext context)
    {
        var readAt = reader.ReadAt ?? context.Source?.Counts.ReadAt ?? context.Now;
        return readAt == context.Now && context.Source?.AppendedAt > readAt ? context.Source.AppendedAt.Value : readAt;
    }

    private static double UsualPauseOf(PartitionWait wait) =>
        Math.Max(wait.Patience.TotalSeconds * UsualShare, wait.BatchTime.TotalSeconds);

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
