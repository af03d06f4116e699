using System.Text.Json;

namespace Quorate.Contracts;

/// <summary>How failed jobs are grouped.</summary>
public static class JobGroupings
{
    /// <summary>By the first line of the error.</summary>
    public const string Error = "error";

    /// <summary>By the first line of the error, ignoring numbers, ids and addresses.</summary>
    public const string Pattern = "pattern";
}

/// <summary>The states of a worker.</summary>
public static class JobWorkerStates
{
    public const string Idle = "idle";
    public const string Busy = "busy";

    /// <summary>The worker finishes its jobs and takes no new ones: a quiet Sidekiq process, or a suspended RQ worker.</summary>
    public const string Quiet = "quiet";

    /// <summary>The queue has active jobs, and the library does not record whether this worker runs one of them.</summary>
    public const string Unknown = "unknown";
}

/// <summary>Data of a job.</summary>
/// <param name="Value">JSON is returned as JSON, text as a string, and other data, such as pickle, as base64.</param>
/// <param name="Encoding">One of <c>json</c>, <c>text</c>, <c>base64</c>.</param>
/// <param name="Bytes">The size of the complete data in bytes.</param>
/// <param name="IsTruncated">Whether the value is cut: at 1 KiB in a list, and at 256 KiB for one job.</param>
public sealed record JobValue(JsonElement Value, string Encoding, long Bytes, bool IsTruncated);

/// <summary>One element of a job's keys, as Redis stores it.</summary>
/// <param name="Key">The Redis key.</param>
/// <param name="Type">The Redis type of the key.</param>
/// <param name="Name">
/// The field of a hash, the score in a sorted set, or a stream entry's id, a space and its field; otherwise null.
/// </param>
/// <param name="Value">The complete value or member.</param>
/// <param name="Encoding">One of <c>text</c>, <c>base64</c>.</param>
public sealed record JobRecordItem(string Key, string Type, string? Name, string Value, string Encoding);

/// <summary>A failed attempt of a job.</summary>
/// <param name="At">When the attempt failed; null if it is not recorded.</param>
/// <param name="StackTrace">Null if it is not recorded.</param>
public sealed record JobAttempt(DateTimeOffset? At, string Error, string? StackTrace);

/// <summary>A reference to a job.</summary>
/// <param name="Queue">The name of the queue's row; null if the job no longer exists, or its queue is not recorded.</param>
public sealed record JobLink(string? Queue, string Id)
{
    /// <summary>The job's name, class, task or method; null if it is not known.</summary>
    public string? Name { get; init; }

    /// <summary>One of <see cref="JobStates"/>. Null if it is not known.</summary>
    public string? State { get; init; }

    /// <summary>When an active job started; otherwise null.</summary>
    public DateTimeOffset? StartedAt { get; init; }
}

/// <summary>A job scheduler of BullMQ, a repeatable job of Bull, or a recurring job of Hangfire.</summary>
/// <param name="Queue">The name of the queue's row.</param>
/// <param name="Id">The library's id of the schedule.</param>
/// <param name="Name">The name or method of its jobs; null if they have none.</param>
/// <param name="NextRunAt">When the next job is due; null if the schedule has no next job.</param>
/// <param name="LastRunAt">When the last job ran; null if none has run, or the library has kept no record of it.</param>
public sealed record JobSchedule(string Queue, string Id, string? Name, DateTimeOffset? NextRunAt, DateTimeOffset? LastRunAt)
{
    /// <summary>One of <see cref="JobLibraries"/>.</summary>
    public string? Library { get; init; }

    /// <summary>The cron expression; null for a fixed interval.</summary>
    public string? Cron { get; init; }

    /// <summary>The fixed interval in milliseconds; null for a cron expression.</summary>
    public long? EveryMs { get; init; }

    /// <summary>The time zone of the cron expression; null if none is set.</summary>
    public string? TimeZone { get; init; }

    /// <summary>The job of the last run; null if the library has not kept it.</summary>
    public JobLink? LastJob { get; init; }

    /// <summary>Why Hangfire cannot schedule the job; otherwise null.</summary>
    public string? Error { get; init; }
}

/// <summary>The workers of job queues.</summary>
/// <param name="Items">Ordered by host.</param>
/// <param name="Unassigned">
/// Active jobs whose worker is not recorded or is gone. BullMQ records a worker only by its optional name.
/// </param>
/// <param name="Gaps">What is missing from the lists, and why.</param>
public sealed record JobWorkers(IReadOnlyList<JobWorker> Items, IReadOnlyList<JobLink> Unassigned, IReadOnlyList<SystemGap> Gaps);

/// <summary>A worker of BullMQ, Bull or RQ, a Sidekiq process, or a Hangfire server.</summary>
/// <param name="Library">One of <see cref="JobLibraries"/>.</param>
/// <param name="Id">The library's id of the worker. For BullMQ and Bull, the address of its connection.</param>
/// <param name="Host">The host name. For BullMQ and Bull, the IP address that Redis sees.</param>
/// <param name="State">One of <see cref="JobWorkerStates"/>.</param>
/// <param name="Queues">The names of the rows of its queues.</param>
public sealed record JobWorker(string Library, string Id, string Host, string State, IReadOnlyList<string> Queues)
{
    /// <summary>The name of a BullMQ worker, or the tag of a Sidekiq process; otherwise null.</summary>
    public string? Name { get; init; }

    /// <summary>The number of jobs that it can run concurrently; null if it is not recorded.</summary>
    public int? Concurrency { get; init; }

    /// <summary>When the worker started or connected; null if it is not recorded.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>The last heartbeat; null if it is not recorded.</summary>
    public DateTimeOffset? HeartbeatAt { get; init; }

    /// <summary>The jobs that it is running.</summary>
    public IReadOnlyList<JobLink> Jobs { get; init; } = [];
}
