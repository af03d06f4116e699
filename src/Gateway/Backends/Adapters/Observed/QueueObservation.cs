using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Adapters.Observed;

/// <summary>What one poll read of a topic, stream, list or job queue.</summary>
/// <param name="Counts">The public members that the poll has measured. It has neither a trend nor rates.</param>
internal sealed record QueueObservation(SystemQueue Counts)
{
    /// <summary>The messages ever added to the queue; null if the system does not count them.</summary>
    public long? Appended { get; init; }

    /// <summary>When the ends of a Kafka topic were read. Thousands of topics are read in turns.</summary>
    public DateTimeOffset? AppendedAt { get; init; }

    /// <summary>Changes when the polls find that a topic was recreated.</summary>
    public int Generation { get; init; }

    /// <summary>Null without failed jobs, and if their times are not known.</summary>
    public FailureTimes? FailureTimes { get; init; }

    /// <summary>When the failure times were last read, if a later read has failed.</summary>
    public DateTimeOffset? FailuresReadAt { get; init; }

    /// <summary>
    /// The latest time that the library has recorded for adding, taking or finishing a job. Null unless jobs are ready,
    /// the newest of them has a time, and the queue is paused or has no known worker.
    /// </summary>
    public DateTimeOffset? LastActiveAt { get; init; }

    /// <summary>Null before the first such reading. It is repeated until a poll reads the jobs again.</summary>
    public RetryObservation? Retries { get; init; }

    /// <summary>The successful attempts of all queues of the library; null unless it counts them.</summary>
    public long? SucceededInAllQueues { get; init; }

    /// <summary>The workers that are registered, but have been told to take no more jobs.</summary>
    public int QuietWorkers { get; init; }

    public string Name => Counts.Name;

    public bool IsUnread => Counts.State == SystemStates.Unknown;

    public QueueObservation AsUnread() => IsUnread ? this : this with { Counts = Reading.AsUnknown(Counts) };
}

/// <summary>The jobs of one queue that wait for a retry, and can have begun to fail recently.</summary>
/// <param name="IsSample">Whether the queue can have further such jobs.</param>
internal sealed record RetryObservation(DateTimeOffset At, IReadOnlyList<FailingJob> Jobs, bool IsSample);
