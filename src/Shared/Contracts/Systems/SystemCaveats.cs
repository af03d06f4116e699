namespace Quorate.Contracts;

/// <summary>Why the values of a row are uncertain or incomplete. Later versions can add reasons.</summary>
public static class SystemCaveats
{
    /// <summary>The group has no committed offset in some or all partitions. Their lag counts from the start of the log.</summary>
    public const string NoCommit = "no_commit";

    /// <summary>The group has members, but the topic is assigned to none of them.</summary>
    public const string NotAssigned = "not_assigned";

    /// <summary>A committed offset is beyond the end of the log. Consumers may skip records until it is reset.</summary>
    public const string CommitBeyondEnd = "commit_beyond_end";

    /// <summary>The unread offsets of a partition have not been fetched, and may be transaction markers or aborted records.</summary>
    public const string MayBeMarker = "may_be_marker";

    /// <summary>Entries of a Redis stream may have been trimmed before the group read them. Redis has not counted the group's reads.</summary>
    public const string MayBeTrimmed = "may_be_trimmed";

    /// <summary>The gateway cannot reach this replica. Its state and lag are the primary's report.</summary>
    public const string ReportedByPrimary = "reported_by_primary";

    /// <summary>Kafka lists the broker, but it does not respond. Possibly only the gateway is cut off.</summary>
    public const string NoResponse = "no_response";

    /// <summary>The gateway cannot read the lag of this type of group, such as a share group.</summary>
    public const string UnsupportedGroup = "unsupported_group";

    /// <summary>The gateway is still counting the queue's jobs in a large set that all queues share. Those counts are null or from the last pass.</summary>
    public const string Counting = "counting";

    /// <summary>The gateway may not run CLIENT LIST, which shows the workers of BullMQ and Bull, or Redis has over 10,000 clients.</summary>
    public const string WorkersUnknown = "workers_unknown";

    /// <summary>A worker of BullMQ or Bull serves the queue without naming its connection, so the workers cannot be counted.</summary>
    public const string WorkersUnnamed = "workers_unnamed";

    /// <summary>
    /// A Celery worker that may serve this queue does not reply, so its active jobs are null.
    /// </summary>
    public const string WorkersSilent = "workers_silent";

    /// <summary>The gateway is scanning Celery's results, so failed tasks can be missing.</summary>
    public const string ScanningResults = "scanning_results";

    /// <summary>The database of the option <c>results</c> has no result of Celery.</summary>
    public const string NoResults = "no_results";

    /// <summary>Some results of Celery are not JSON. The gateway never decodes them.</summary>
    public const string ResultsNotJson = "results_not_json";

    /// <summary>Celery's results lack the name, arguments and queue that <c>result_extended</c> adds.</summary>
    public const string ResultsNotExtended = "results_not_extended";

    /// <summary>
    /// A worker of the Celery queue has sent no task event, so a failed task with <c>ignore_result</c> can be missing.
    /// </summary>
    public const string NoTaskEvents = "no_task_events";

    /// <summary>The row lists the failed Celery tasks whose queue is not recorded.</summary>
    public const string QueueNotRecorded = "queue_not_recorded";

    /// <summary>The Celery queue has the most failed tasks that are listed. Further ones are not counted.</summary>
    public const string FailuresCapped = "failures_capped";

    /// <summary>Failed Celery tasks can be missing, because the gateway has left the memory of Redis free.</summary>
    public const string FailuresOmitted = "failures_omitted";

    /// <summary>Redis is too small for a subscription to Celery's results. Events and scans find failures.</summary>
    public const string ResultsPolled = "results_polled";

    /// <summary>The gateway may not read this topic. Timestamps are unknown, and transaction markers and aborted records count as lag.</summary>
    public const string ReadDenied = "read_denied";

    /// <summary>No known consumer group reads this topic, so its messages do not count as backlog.</summary>
    public const string NoGroup = "no_group";

    /// <summary>The topic's min.insync.replicas could not be read, so the partition may reject writes.</summary>
    public const string MinInSyncUnknown = "min_in_sync_unknown";
}
