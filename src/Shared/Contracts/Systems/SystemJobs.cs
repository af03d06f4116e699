using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The job libraries that the gateway recognises in an attached Redis. Later versions can add libraries.</summary>
public static class JobLibraries
{
    public const string BullMq = "bullmq";
    public const string Bull = "bull";
    public const string Sidekiq = "sidekiq";
    public const string Celery = "celery";
    public const string Rq = "rq";
    public const string Hangfire = "hangfire";
}

/// <summary>The states of a job. Each library has some of them.</summary>
public static class JobStates
{
    /// <summary>The job waits for a worker, or for its queue to be resumed.</summary>
    public const string Ready = "ready";

    /// <summary>The job is scheduled for a later time.</summary>
    public const string Delayed = "delayed";

    /// <summary>The job has failed, and Sidekiq will retry it. Other libraries count such a job as delayed.</summary>
    public const string Retrying = "retrying";

    /// <summary>The job waits for other jobs.</summary>
    public const string Blocked = "blocked";

    /// <summary>A Celery worker has received the job and has not acknowledged it.</summary>
    public const string Reserved = "reserved";

    public const string Active = "active";

    /// <summary>The job has failed, and the library will not retry it.</summary>
    public const string Failed = "failed";

    public const string Completed = "completed";

    /// <summary>Celery has stored that the task was revoked, or has expired. Only a request by id returns it.</summary>
    public const string Revoked = "revoked";

    /// <summary>A failed Celery task was sent again as its only child. Only a request by id returns it.</summary>
    public const string Retried = "retried";

    /// <summary>The failure of a Celery task was dismissed. Only a request by id returns it.</summary>
    public const string Dismissed = "dismissed";
}

/// <summary>The job counts of a library's queue. A null value is not available: the library does not record it, or the row has a caveat.</summary>
/// <param name="Library">One of <see cref="JobLibraries"/>.</param>
/// <param name="Queue">The queue's name in its library. Routes and actions take the name of the row instead.</param>
/// <param name="Ready">The jobs that wait for a worker, including prioritized jobs and those in a paused queue.</param>
/// <param name="Delayed">The jobs that are scheduled for a later time.</param>
/// <param name="Active">The jobs that are running.</param>
/// <param name="Failed">The failed jobs that the library keeps and will not retry.</param>
/// <param name="IsPaused">Whether the queue is paused.</param>
/// <param name="Workers">The workers or worker processes that serve the queue.</param>
public sealed record JobQueueView(string Library, string Queue, long? Ready, long? Delayed, long? Active, long? Failed, bool? IsPaused, int? Workers)
{
    /// <summary>The failed jobs that Sidekiq will retry.</summary>
    public long? Retrying { get; init; }

    /// <summary>The jobs that wait for other jobs.</summary>
    public long? Blocked { get; init; }

    /// <summary>The jobs without a delay that Celery workers have received and not acknowledged.</summary>
    public long? Reserved { get; init; }

    /// <summary>The completed jobs that the library keeps.</summary>
    public long? Completed { get; init; }

    /// <summary>
    /// The delayed, repeating and retrying jobs that were due more than 30 seconds ago, and are not ready yet. They also
    /// count in their state, which for Celery is <c>reserved</c>. Absent if it is not known.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Overdue { get; init; }

    /// <summary>
    /// When the job that has been overdue longest was due. Absent without overdue jobs.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? OldestOverdueAt { get; init; }

    /// <summary>
    /// The jobs that may start within <c>rateLimitDurationMs</c>. Absent unless the queue has a global rate limit of
    /// BullMQ. Redis does not have the limit of a worker's option <c>limiter</c>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RateLimitMax { get; init; }

    /// <summary>
    /// The period of the global rate limit in milliseconds. Absent without such a limit.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? RateLimitDurationMs { get; init; }

    /// <summary>
    /// Until when a rate limit keeps waiting jobs from starting. Absent unless the queue is throttled now.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ThrottledUntil { get; init; }

    /// <summary>
    /// The jobs that may run concurrently on all workers. Absent unless the queue has a global concurrency of BullMQ.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? GlobalConcurrency { get; init; }

    /// <summary>
    /// What the workers visibly make progress on while jobs wait: <c>long_jobs</c> or <c>urgent_queue</c>. Otherwise absent.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? WorkersBusyWith { get; init; }

    /// <summary>The states whose jobs can be listed.</summary>
    public IReadOnlyList<string> States { get; init; } = [];

    /// <summary>The actions that the queue supports; empty if it is read-only. The connection string must also allow them.</summary>
    public IReadOnlyList<string> Actions { get; init; } = [];

    /// <summary>The library's version; absent if it is not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Version { get; init; }

    /// <summary>Why the gateway does not change this queue, such as an unknown version; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ReadOnlyReason { get; init; }

    /// <summary>
    /// When the newest of the failed jobs failed. Absent without failed jobs, and if it is not known.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? LastFailedAt { get; init; }

    /// <summary>Returns the number of jobs in one of <see cref="JobStates"/>; null if it is not available.</summary>
    public long? CountOf(string state) => state switch
    {
        JobStates.Ready => Ready,
        JobStates.Delayed => Delayed,
        JobStates.Retrying => Retrying,
        JobStates.Blocked => Blocked,
        JobStates.Reserved => Reserved,
        JobStates.Active => Active,
        JobStates.Failed => Failed,
        JobStates.Completed => Completed,
        _ => null,
    };
}

/// <summary>A job in a library's queue.</summary>
/// <param name="Id">The library's id of the job.</param>
/// <param name="State">One of <see cref="JobStates"/>.</param>
/// <param name="Name">The job's name, class, task or method; null if it has none.</param>
/// <param name="Arguments">The job's data. JSON is returned as JSON, text as a string, and other data, such as pickle, as base64.</param>
/// <param name="Encoding">One of <c>json</c>, <c>text</c>, <c>base64</c>.</param>
/// <param name="Bytes">The size of the complete arguments in bytes.</param>
public sealed record JobView(string Id, string State, string? Name, JsonElement Arguments, string Encoding, long Bytes)
{
    /// <summary>Whether the arguments, the error or the stack trace are cut: at 1 KiB in a list, and at 256 KiB for one job.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>One of <see cref="PayloadPolicies"/>: the setting that hides the arguments, the error and the details from the caller. Absent if nothing is hidden.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PayloadsHidden { get; init; }

    /// <summary>The number of attempts so far; null if it is not recorded.</summary>
    public int? Attempts { get; init; }

    /// <summary>The number of attempts after which the library gives up; null if it is not recorded.</summary>
    public int? MaxAttempts { get; init; }

    /// <summary>When the job was created; null if it is not recorded.</summary>
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>When a delayed or retrying job is due, or the ETA of a reserved job; otherwise null.</summary>
    public DateTimeOffset? RunAt { get; init; }

    /// <summary>When the last attempt started; null if it is not recorded.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the job last failed or completed; null if it is not recorded.</summary>
    public DateTimeOffset? FinishedAt { get; init; }

    /// <summary>The error of the last failed attempt; null if there is none.</summary>
    public string? Error { get; init; }

    /// <summary>The id of the job's error group; null if the job has not failed.</summary>
    public string? ErrorGroup { get; init; }

    /// <summary>The stack trace of the last failed attempt; null in a list, or if it is not recorded.</summary>
    public string? StackTrace { get; init; }

    /// <summary>In a download of Sidekiq or Celery jobs: the complete entry as Redis stores it; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Entry { get; init; }

    /// <summary>Further fields in the library's own terms, such as the priority, the parent or the worker.</summary>
    public IReadOnlyDictionary<string, string> Details { get; init; } = new Dictionary<string, string>();

    /// <summary>The actions that the library has for this job. The connection string must also allow them.</summary>
    public IReadOnlyList<string> Actions { get; init; } = [];

    /// <summary>The name of the queue's row. Only a list across queues, and a child in a download, have it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Queue { get; init; }

    /// <summary>The arguments of an ActiveJob without their envelope; absent for other jobs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobValue? UnwrappedArguments { get; init; }

    /// <summary>The value that the job returned; absent in a list, or if it is not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobValue? Result { get; init; }

    /// <summary>The last 1,000 lines of the job's log, oldest first; absent in a list, or if the library has no logs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Logs { get; init; }

    /// <summary>The failed attempts that the library has kept, oldest first; absent in a list.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<JobAttempt>? FailedAttempts { get; init; }

    /// <summary>
    /// The parent in a flow, the jobs that an RQ job depends on, or the job that a continuation follows; absent in a list.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<JobLink>? Parents { get; init; }

    /// <summary>Up to 200 jobs whose parent is this job; absent in a list.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<JobLink>? Children { get; init; }

    /// <summary>The parts of the job that are incomplete, and why; absent if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SystemGap>? Gaps { get; init; }

    /// <summary>
    /// In a download: every element of the keys that the deletion removes, such as options, logs and results; otherwise
    /// absent.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<JobRecordItem>? Record { get; init; }
}

/// <summary>A page of the jobs in one state.</summary>
/// <param name="NextCursor">The cursor of the next page; null at the end. A search can return a page with few or no jobs before the end.</param>
/// <param name="Scanned">The number of jobs that were read to produce this page.</param>
/// <param name="Actions">The actions that apply to all jobs in this state at once, with <c>all</c> or <c>errorGroup</c>.</param>
public sealed record JobPage(IReadOnlyList<JobView> Items, string? NextCursor, int Scanned, IReadOnlyList<string> Actions)
{
    /// <summary>Across all queues: why some queues can be missing, such as an unreachable shard. Absent if all were read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SystemGap>? Gaps { get; init; }

    /// <summary>One of <see cref="PayloadPolicies"/>: the setting that hides the data of the jobs from the caller. Absent if nothing is hidden.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PayloadsHidden { get; init; }
}

/// <summary>The failed jobs of a queue, grouped by error.</summary>
/// <param name="Groups">The 200 largest groups, largest first.</param>
/// <param name="Others">The jobs in further groups.</param>
/// <param name="Scanned">The entries that have been read.</param>
/// <param name="Total">The entries to read. Sidekiq and Hangfire keep the failed jobs of all queues together.</param>
/// <param name="IsComplete">If false, the counts are lower bounds. Repeat the request to continue the count.</param>
public sealed record JobFailures(IReadOnlyList<JobErrorGroup> Groups, long Others, long Scanned, long Total, bool IsComplete)
{
    /// <summary>Across all queues: why some queues can be missing, such as an unreachable shard. Absent if all were read.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<SystemGap>? Gaps { get; init; }

    /// <summary>One of <see cref="PayloadPolicies"/>: the setting that hides the errors and the ids of their groups from the caller. Absent if nothing is hidden.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? PayloadsHidden { get; init; }
}

/// <summary>The jobs whose errors have the same first line, or the same pattern in that line.</summary>
/// <param name="Id">The value of <c>errorGroup</c> in lists and actions.</param>
/// <param name="Error">The first line of the example job's error, up to 300 characters. Empty if no error is recorded.</param>
/// <param name="FirstAt">The earliest failure; null if it is not recorded.</param>
/// <param name="LastAt">The latest failure; null if it is not recorded.</param>
/// <param name="ExampleJob">The id of one job in the group.</param>
public sealed record JobErrorGroup(
    string Id, string Error, long Count, DateTimeOffset? FirstAt, DateTimeOffset? LastAt, string ExampleJob)
{
    /// <summary>
    /// The first line with <c>&lt;*&gt;</c> for the numbers, ids and addresses that differ between the jobs; absent if none do.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Pattern { get; init; }

    /// <summary>
    /// The number of jobs in each of up to 100 queues, by the name of its row. Only a count across queues has it.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, long>? Queues { get; init; }
}

/// <summary>The jobs that the preview of an action has counted.</summary>
/// <param name="Selected">The jobs that the action changes, unless they leave their state first. It changes no others.</param>
/// <param name="Skipped">The matching jobs that the action leaves unchanged.</param>
/// <param name="Scanned">The entries that have been examined.</param>
/// <param name="Total">The entries to examine.</param>
/// <param name="IsComplete">If false, repeat the request to follow the count.</param>
public sealed record JobPreviewCount(long Selected, long Skipped, long Scanned, long Total, bool IsComplete)
{
    /// <summary>
    /// The selected jobs that have never failed and are scheduled for later. Absent if there are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long NotYetDue { get; init; }
}

/// <summary>The progress of an action on jobs.</summary>
/// <param name="Action">One of <c>retry-jobs</c>, <c>run-jobs</c>, <c>delete-jobs</c>.</param>
/// <param name="Queue">The name of the queue's row.</param>
/// <param name="State">One of <c>running</c>, <c>done</c>, <c>failed</c>.</param>
/// <param name="Total">The entries to examine.</param>
/// <param name="Scanned">The entries that have been examined.</param>
/// <param name="Changed">The jobs that have been retried, run or deleted.</param>
/// <param name="Skipped">The selected jobs that were left unchanged.</param>
/// <param name="EndedAt">When the operation ended; null while it runs.</param>
public sealed record JobOperation(
    string Id, string Action, string Queue, string State, long Total, long Scanned, long Changed, long Skipped, DateTimeOffset StartedAt,
    DateTimeOffset? EndedAt)
{
    public const string Running = "running";
    public const string Done = "done";
    public const string Failed = "failed";

    /// <summary>The error group that the operation covers; otherwise null.</summary>
    public string? ErrorGroup { get; init; }

    /// <summary>The jobs that may or may not have been changed, because Redis stopped responding. They are not in <c>changed</c>.</summary>
    public long Unconfirmed { get; init; }

    /// <summary>The number of skipped jobs for each reason.</summary>
    public IReadOnlyDictionary<string, long> SkipReasons { get; init; } = new Dictionary<string, long>();

    /// <summary>The new ids of the first 100 retried Celery tasks, by their old ids; otherwise absent.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? RetryIds { get; init; }

    /// <summary>Why the operation failed; otherwise null. The jobs that it has changed stay changed.</summary>
    public string? Error { get; init; }
}
