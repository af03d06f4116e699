using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Adapters.Observed;

/// <summary>What one poll read of a topic, stream, list or job queue.</summary>
/// <param name="Counts">The public members that the poll has measured. It has neither a trend nor rates.</param>
internal sealed record QueueObservation(SystemQueue Counts)
{
    /// <summary>
    /// The messages ever added to the queue; null if the system does not count them. Bull and BullMQ also count the
    /// duplicates that they discard.
    /// </summary>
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

    /// <summary>When a poll first found the oldest job that a Celery worker has reserved; null without one.</summary>
    public DateTimeOffset? ReservedSince { get; init; }

    /// <summary>When a long job last reported progress or ended while others waited; null if none was seen to.</summary>
    public DateTimeOffset? ProgressedAt { get; init; }

    /// <summary>The queues that the workers serve before this one; null unless each worker has such a queue.</summary>
    public IReadOnlyList<string>? UrgentQueues { get; init; }

    /// <summary>The newest failed jobs; null unless the queue has expected errors, and until they are read.</summary>
    public ErrorObservation? Errors { get; init; }

    public string Name => Counts.Name;

    public bool IsUnread => Counts.State == SystemStates.Unknown;

    public QueueObservation AsUnread() => IsUnread ? this : this with { Counts = Reading.AsUnknown(Counts) };
}

/// <summary>The jobs of one queue that have failed, and wait for a retry or are running one.</summary>
/// <param name="IsSample">Whether the queue can have further such jobs.</param>
internal sealed record RetryObservation(DateTimeOffset At, IReadOnlyList<FailingJob> Jobs, bool IsSample)
{
    /// <summary>Whether the library has confirmed the end of each job that only the previous observation has.</summary>
    public bool HasConfirmedEnds { get; init; }

    /// <summary>Null if the library does not show the successes of this queue, and while no job keeps failing.</summary>
    public Successes? Successes { get; init; }
}

/// <summary>The jobs that a library shows to have succeeded since some time.</summary>
internal sealed record Successes(DateTimeOffset Since, int Count);

/// <summary>The newest jobs of one queue that have failed with no retries left.</summary>
/// <param name="IsSample">Whether the queue can have older ones.</param>
internal sealed record ErrorObservation(IReadOnlyList<FailedJob> Jobs, bool IsSample);

/// <param name="At">Null if it is not recorded.</param>
/// <param name="Error">The first line. It is a payload.</param>
internal sealed record FailedJob(string Id, DateTimeOffset? At, string Error);
