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

    /// <summary>Each source of a group has the same.</summary>
    public GroupMemory Group { get; init; } = GroupMemory.Empty;

    /// <summary>
    /// When it last made progress in any partition; null if it has not since it was assessed as stopped.
    /// </summary>
    public DateTimeOffset? MovedAt { get; init; }

    /// <summary>
    /// Whether the position advances only with a periodic commit or acknowledgement. That is not so for a replica, nor
    /// for a group whose members have all left. A consumer of a stream has no session, so an idle one has not left.
    /// </summary>
    public bool IsCommitting { get; private init; }

    /// <summary>Null before the first observation that could be read.</summary>
    public ReaderActivity? Activity { get; private init; }

    /// <summary>Null before the first observation.</summary>
    public ReaderAssessment? Last { get; init; }

    /// <summary>When a poll last listed the reader.</summary>
    public DateTimeOffset ListedAt { get; init; }

    public Schedule Longest => Parts.Select(part => part.Longest).DefaultIfEmpty().MaxBy(each => each.Length);

    private bool HadMembers { get; init; }

    private Schedule? Adopted { get; init; }

    /// <summary>Follows each partition to its new position.</summary>
    public ReaderMemory After(ReaderObservation reader, ReaderContext context)
    {
        var earlier = Parts.DistinctBy(part => part.Last.Partition).ToDictionary(part => part.Last.Partition);
        var adopted = context.Schedule == Adopted ? null : context.Schedule;
        var parts = new List<PartitionProgress>(reader.Parts.Count);
        var hasChanged = false;
        foreach (var observed in reader.Parts)
        {
            var part = earlier.GetValueOrDefault(observed.Partition) ?? new(observed, context.Now);
            if (adopted is { } schedule)
            {
                part = part.With(schedule);
            }

            hasChanged |= observed.Cursor != part.Last.Cursor;
            parts.Add(part.After(reader, CappedCounts.WithBestBound(observed, part.Last), context.Now, context.IsReset));
        }

        var members = reader.ConsumerCount ?? reader.Members;
        var hadMembers = HadMembers || members > 0;
        return this with
        {
            Parts = parts,
            MovedAt = parts.Exists(part => part.MovedAt == context.Now) ? context.Now : MovedAt ?? adopted?.At,
            HadMembers = hadMembers,
            IsCommitting = reader.IsGroup && !(hadMembers && members == 0),
            Activity = (Activity ?? new(context.Now, null, null)).After(reader, hasChanged, context.Now),
            Adopted = context.Schedule,
        };
    }
}

/// <summary>What the assessment of a reader needs beside its own memory and observation.</summary>
internal sealed record ReaderContext(DateTimeOffset Now)
{
    /// <summary>The topic or stream; null for a replica, and if the poll lacks it.</summary>
    public QueueObservation? Source { get; init; }

    /// <summary>The interval that any gateway has stored for the reader.</summary>
    public Schedule? Schedule { get; init; }

    /// <summary>The stall that any gateway has stored. A new observation confirms, replaces or ends it.</summary>
    public ReaderStall? Stall { get; init; }

    /// <summary>Whether an operator has set a position.</summary>
    public Func<PartitionObservation, bool> IsReset { get; init; } = _ => false;
}
