using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>The state of a reader after one poll, and what the rules and its row need to know.</summary>
/// <param name="Reader">The observation that was assessed.</param>
/// <param name="State">One of <see cref="SystemStates"/>. It follows from the evidence alone.</param>
internal sealed record ReaderAssessment(ReaderObservation Reader, ReaderEvidence Evidence, string State)
{
    /// <summary>The observed positions, with the best known bound in place of a capped count.</summary>
    public IReadOnlyList<PartitionObservation> Parts { get; init; } = Reader.Parts;

    /// <summary>The last known state of a reader that could not be read.</summary>
    public string? LastState { get; init; }

    /// <summary>How long the oldest unread record has waited, in seconds.</summary>
    public Estimate Age { get; init; }

    /// <summary>The partition of that record; null without a backlog.</summary>
    public PartitionProgress? Oldest { get; init; }

    /// <summary>The partition whose wait has counted longest; null without a backlog.</summary>
    public PartitionProgress? Stillest { get; init; }

    /// <inheritdoc cref="ReaderMemory.MovedAt"/>
    public DateTimeOffset? MovedAt { get; init; }

    /// <summary>What the other gateways must know; null unless a partition has stood still for long.</summary>
    public ReaderStall? Stall { get; init; }

    /// <summary>Null while a group has a consumer, and for a replica.</summary>
    public ObjectActivity? Activity { get; init; }

    public RowTrend? Trend { get; init; }

    /// <summary>Whether the backlog may be gone within an hour.</summary>
    public bool MayDrain { get; init; }

    /// <summary>Whether the source is a Kafka topic.</summary>
    public bool ReadsTopic { get; init; }

    public long Behind => Parts.Sum(part => part.Behind);

    public bool IsStuck => State is SystemStates.Stopped or SystemStates.Stalled;

    public bool IsBehind => State is SystemStates.Slow or SystemStates.CatchingUp or SystemStates.Behind
        || (State == SystemStates.Ok && Evidence.HasLag);

    /// <summary>When the oldest unread record arrived; null unless that is measured.</summary>
    public DateTimeOffset? UnreadSince => Age.IsAtLeast ? null : Oldest?.Arrivals.At;
}
