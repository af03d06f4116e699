using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Timing;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>One queue of a job library, as of the last poll.</summary>
internal sealed record JobQueue(IJobLibrary Library, JobStore Store, JobLayout Layout, SystemQueue Row)
{
    public string Name => Layout.Name;

    /// <summary>The queue's lists and streams as if no library owned them.</summary>
    public IReadOnlyList<SystemQueue> RawRows { get; init; } = [];

    /// <summary>When the newest job became ready. Null unless it is known, and the queue is unattended.</summary>
    public DateTimeOffset? LastReadyAt { get; init; }

    /// <summary>The earliest <see cref="Job.ReturnedSince"/> of the next ready jobs.</summary>
    public DateTimeOffset? ReturnedSince { get; init; }

    /// <summary>The parts of this reading that have failed.</summary>
    public IReadOnlyList<SystemGap> Gaps { get; init; } = [];

    /// <inheritdoc cref="QueueObservation.Appended"/>
    public long? Appended { get; init; }

    /// <inheritdoc cref="QueueObservation.SucceededInAllQueues"/>
    public long? SucceededInAllQueues { get; init; }

    /// <inheritdoc cref="QueueObservation.FailureTimes"/>
    public FailureTimes? FailureTimes { get; init; }

    /// <inheritdoc cref="QueueObservation.FailuresReadAt"/>
    public DateTimeOffset? FailuresReadAt { get; init; }

    /// <inheritdoc cref="QueueObservation.LastActiveAt"/>
    public DateTimeOffset? LastActiveAt { get; init; }

    /// <inheritdoc cref="QueueObservation.ReservedSince"/>
    public DateTimeOffset? ReservedSince { get; init; }

    public QueuePast Past { get; init; } = new();

    public QueueObservation Observation => new(Row)
    {
        Appended = Appended,
        SucceededInAllQueues = SucceededInAllQueues,
        FailureTimes = FailureTimes,
        FailuresReadAt = FailuresReadAt,
        LastActiveAt = LastActiveAt,
        Retries = Past.Retries.Latest,
        QuietWorkers = Layout.QuietWorkers,
        ReservedSince = ReservedSince,
        ProgressedAt = Past.Progress.ProgressedAt,
        UrgentQueues = Layout.UrgentQueues,
        Errors = Past.Errors,
    };

    public JobReader Reader => new(Store, Library);

    public string? ReadOnlyReason => Row.Jobs!.ReadOnlyReason;

    public IEnumerable<string> States => Row.Jobs!.States;

    public JobQueue With(JobQueueView jobs) => this with { Row = Row with { Jobs = jobs } };

    /// <summary>Why the list of a state can lack jobs; null if no limit has left any out.</summary>
    public SystemGap[]? GapsOf(string state)
    {
        if (state != JobStates.Failed || Row.Caveats is not { } caveats)
        {
            return null;
        }

        if (caveats.Contains(SystemCaveats.FailuresOmitted))
        {
            return Because("has reached its memory budget in Redis, or Redis has exceeded 80% of maxmemory");
        }

        if (caveats.Contains(SystemCaveats.ResultsPolled) || caveats.Contains(SystemCaveats.ScanningResults))
        {
            return Because("finds them by scanning the stored results, and may not have reached them yet");
        }

        return null;

        static SystemGap[] Because(string why) =>
            [new("Listing failed tasks", $"Failed tasks can be missing, because the gateway {why}.")];
    }

    public string[] ActionsOf(string state) =>
        ReadOnlyReason is null ? [.. Library.ActionsOf(state).Except(Layout.LackingActions)] : [];

    /// <exception cref="InvalidArgumentException">The library does not record this state.</exception>
    public JobSet[] SetsOf(string state) => States.Contains(state) ? Array.FindAll(Layout.Sets, set => set.State == state)
        : throw new InvalidArgumentException("state", $"'state' must be one of {string.Join(", ", States)}. {Library.Title} does not record {state} jobs.");

    /// <summary>Whether a job from one of the queue's sets is in this queue, and in the state of that set.</summary>
    public bool Has(Job job) => !job.Entry.Set.IsShared || (job.Queue == Layout.Queue && job.State == job.Entry.Set.State);

    /// <param name="since">Null selects every job.</param>
    public bool HasFailedSince(Job job, DateTimeOffset? since)
    {
        if (since?.ToUnixTimeSeconds() is not { } second)
        {
            return true;
        }

        if (job.State == JobStates.Failed)
        {
            return FailureTime.Of(job, Store.Time.GetUtcNow()) >= second;
        }

        // A wave consists of the jobs whose first failure is in it. Some libraries record only the last, or neither.
        // The start of the failed attempt is the closest time then.
        var startedAt = job.State == JobStates.Active ? null : job.StartedAt;
        return job.Failing is { } failing && !((failing.FirstAt ?? failing.LastAt ?? startedAt)?.ToUnixTimeSeconds() < second);
    }

    /// <summary>Whether a job waits for a time that its application chose, and not for a retry.</summary>
    public bool IsNotYetDue(Job job) =>
        job is { State: JobStates.Delayed, Failing: null, Error: null, Attempts: null or 0 }
        && !(job.RunAt <= Store.Time.GetUtcNow());

    public bool Matches(Job job, JobFilter filter) => HasFailedSince(job, filter.FailedSince) && job.Matches(filter);
}
