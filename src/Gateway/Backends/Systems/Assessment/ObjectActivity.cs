namespace Quorate.Gateway.Backends.Systems.Assessment;

/// <summary>What a gateway knows about the last use of a job queue or a consumer group.</summary>
/// <param name="FirstSeenAt">When this gateway first read the object.</param>
/// <param name="Mark">A position or a count that changes with activity, also while no gateway runs.</param>
internal sealed record ObjectActivity(DateTimeOffset FirstSeenAt, long Mark)
{
    /// <summary>The time after which the system's own times show no activity; null if it has none.</summary>
    public DateTimeOffset? RecordedAt { get; init; }

    /// <summary>When this gateway last observed activity; null if it has not.</summary>
    public DateTimeOffset? ObservedAt { get; init; }

    /// <summary>When the oldest work that waits arrived; null if that is not known.</summary>
    public DateTimeOffset? WaitingSince { get; init; }

    /// <summary>The latest time at which there can have been any activity.</summary>
    public DateTimeOffset IdleSince => new[] { RecordedAt, ObservedAt }.Max() ?? FirstSeenAt;
}
