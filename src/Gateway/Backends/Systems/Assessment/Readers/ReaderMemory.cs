using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>What the polls have shown of one reader in one source. The value is immutable.</summary>
internal sealed record ReaderMemory
{
    public static readonly ReaderMemory Empty = new();

    /// <summary>In the order of the last observation that could be read.</summary>
    public IReadOnlyList<PartitionProgress> Parts { get; init; } = [];

    public TrendTrack Track { get; init; } = TrendTrack.Empty;

    /// <inheritdoc cref="ReaderTrend.OfGroup"/>
    public TrendTrack GroupTrack { get; init; } = TrendTrack.Empty;

    /// <summary>Null before the first observation that could be read.</summary>
    public ReaderActivity? Activity { get; private init; }

    /// <inheritdoc cref="Activity"/>
    public BacklogSteps? Steps { get; private init; }

    /// <summary>Null before the first observation.</summary>
    public ReaderAssessment? Last { get; init; }

    /// <summary>When a poll last listed the reader.</summary>
    public DateTimeOffset ListedAt { get; init; }

    /// <summary>When a partition last got another member.</summary>
    public DateTimeOffset? RebalancedAt { get; private init; }

    /// <summary>Whether a poll has found a member or a consumer.</summary>
    public bool HadMembers { get; private init; }

    /// <summary>When a poll last saw it advance in any partition.</summary>
    public DateTimeOffset? MovedAt => Parts.Max(part => part.MovedAt);

    /// <summary>Follows each partition to its new position.</summary>
    public ReaderMemory After(ReaderObservation reader, ReaderContext context)
    {
        var earlier = Parts.DistinctBy(part => part.Last.Partition).ToDictionary(part => part.Last.Partition);
        var parts = new List<PartitionProgress>(reader.Parts.Count);
        var hasChanged = false;
        var hasNewMember = false;
        foreach (var observed in reader.Parts)
        {
            var part = earlier.GetValueOrDefault(observed.Partition) ?? new(observed, context.Now);
            hasChanged |= observed.Cursor != part.Last.Cursor;
            hasNewMember |= observed.Consumer != part.Last.Consumer;
            parts.Add(part.After(reader, WithBestBound(observed, part.Last), context, Track.IsInterrupted));
        }

        var steps = Steps ?? new(context.Now, reader.Behind);
        var stillSince = parts.Where(part => part.MovedAt == context.Now)
            .Min(part => earlier.GetValueOrDefault(part.Last.Partition)?.StillSince);
        return this with
        {
            Parts = parts,
            Steps = stillSince is null ? steps : steps.After(context.Now, reader.Behind, stillSince.Value),
            RebalancedAt = hasNewMember ? context.Now : RebalancedAt,
            HadMembers = HadMembers || (reader.ConsumerCount ?? reader.Members) > 0,
            Activity = (Activity ?? new(context.Now, null, null)).After(reader, hasChanged, context.Now),
        };
    }

    /// <summary>
    /// Redis does not report the lag of a group with a deleted entry ahead, and a poll counts only some. A group that has
    /// not moved still lacks what it lacked before, plus the new entries, less at most the deleted ones.
    /// </summary>
    private static PartitionObservation WithBestBound(PartitionObservation now, PartitionObservation before)
    {
        if (!now.IsCountCapped || now.Cursor is null || now.Cursor != before.Cursor || now.End < before.End)
        {
            return now;
        }

        var bound = before.Behind + now.Retained - before.Retained;
        return bound > now.Behind ? now with { Position = now.End - bound } : now;
    }
}

/// <summary>What the assessment of a reader needs beside its own memory and observation.</summary>
internal sealed record ReaderContext(DateTimeOffset Now)
{
    /// <summary>The topic or stream; null for a replica, and if the poll lacks it.</summary>
    public QueueObservation? Source { get; init; }

    /// <inheritdoc cref="ObjectSettings.PatienceOf"/>
    public TimeSpan Patience { get; init; } = ObjectSettings.DefaultPatience;

    /// <summary>The stall that any gateway has stored. A new observation confirms, replaces or ends it.</summary>
    public ReaderStall? Stall { get; init; }

    /// <summary>Whether an operator has set a position.</summary>
    public Func<PartitionObservation, bool> IsReset { get; init; } = _ => false;
}
