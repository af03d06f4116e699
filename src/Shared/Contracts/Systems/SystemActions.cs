using static Quorate.Contracts.ActionEffect;
using static Quorate.Contracts.ActionPreview;
using static Quorate.Contracts.AllowGroup;

namespace Quorate.Contracts;

/// <summary>What can be done to a system. Each is off until the option <c>allow</c> of its connection string names it.</summary>
public static class SystemActions
{
    private const ContentDestination Nowhere = ContentDestination.None;

    private const string JobSelectors = "jobs errorGroup all";
    private const string JobFilters = "state text reportsCount";
    private const string AuditedSelection = "errorGroup all state text";
    private const string FailureFilters = JobFilters + " failedSince";
    private const string AuditedFailures = AuditedSelection + " failedSince";

    /// <summary>Moves a Kafka consumer group that has no members, or the group of a Redis stream.</summary>
    [Action(ActionObject.ConsumerGroup, Redis = RepairStreams, Kafka = RepairGroups,
        Requires = "topic to", Accepts = "partition newGroup", Audits = "to partition",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys,
        Repairs = RepairCondition.KafkaLag, IsInRowPanel = true)]
    public const string ResetOffsets = "reset-offsets";

    /// <summary>Of Redis, while its owner is the one of the preview.</summary>
    [Action(ActionObject.Lock, Redis = ReleaseLocks,
        Shows = Payloads, MovesTo = Nowhere, Effect = Destroys,
        Repairs = RepairCondition.HeldLock, IsInRowPanel = true)]
    public const string ReleaseLock = "release-lock";

    /// <summary>Dead letters from one topic, stream or list into another.</summary>
    [Action(ActionObject.Queue, Redis = RepairStreams, Kafka = RepairGroups,
        Requires = "to", Accepts = "count keepSource filter strict",
        Audits = "count keepSource filter",
        Shows = Names, MovesTo = ContentDestination.Queue, Effect = Destroys,
        Repairs = RepairCondition.Backlog, IsInRowPanel = true)]
    public const string Replay = "replay";

    [Action(ActionObject.Queue, Redis = RepairStreams, Kafka = ServeRecords,
        Requires = "value", Accepts = "key partition strict",
        Shows = Payloads, MovesTo = Nowhere, Effect = Appends, IsInRowPanel = true)]
    public const string Publish = "publish";

    /// <summary>A primary that Sentinel watches.</summary>
    [Action(ActionObject.Primary, Redis = FailOver,
        Shows = Names, MovesTo = Nowhere, Effect = Destroys, Verb = "failOver", IsInRowPanel = true)]
    public const string Failover = "failover";

    /// <summary>Creates a Kafka topic.</summary>
    [Action(ActionObject.Topic, Kafka = ChangeTopics,
        Accepts = "partitions replicationFactor retentionMs retentionBytes settings",
        Shows = Names, MovesTo = Nowhere, Effect = Creates)]
    public const string CreateTopic = "create-topic";

    /// <summary>Raises the number of partitions of a Kafka topic.</summary>
    [Action(ActionObject.Topic, Kafka = ChangeTopics, Requires = "partitions",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string AddPartitions = "add-partitions";

    /// <summary>Changes how long, or up to what size, a Kafka topic keeps records.</summary>
    [Action(ActionObject.Topic, Kafka = ChangeTopics, RequiresAny = "retentionMs retentionBytes",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string SetRetention = "set-retention";

    /// <summary>Deletes a Kafka consumer group that has no members, with its offsets.</summary>
    [Action(ActionObject.ConsumerGroup, Kafka = DeleteGroups,
        Shows = Names, MovesTo = Nowhere, Effect = Destroys, CleansUp = "group")]
    public const string DeleteGroup = "delete-group";

    /// <summary>Makes failed jobs of a library's queue ready again.</summary>
    [Action(ActionObject.JobQueue, Redis = RepairJobs,
        RequiresAny = JobSelectors, Accepts = FailureFilters, Audits = AuditedFailures,
        Shows = Names, MovesTo = ContentDestination.ReadyJobs, Effect = Changes,
        Repairs = RepairCondition.FailedJobs, RepairsFailing = JobStates.Retrying, ExpectedIn = JobStates.Failed,
        CleansUp = "failed")]
    public const string RetryJobs = "retry-jobs";

    /// <summary>Makes delayed jobs ready now.</summary>
    [Action(ActionObject.JobQueue, Redis = RepairJobs,
        RequiresAny = JobSelectors, Accepts = FailureFilters, Audits = AuditedFailures,
        Shows = Names, MovesTo = ContentDestination.ReadyJobs, Effect = Changes, ExpectedIn = JobStates.Delayed,
        RepairsFailing = JobStates.Delayed)]
    public const string RunJobs = "run-jobs";

    [Action(ActionObject.JobQueue, Redis = ChangeJobs,
        RequiresAny = JobSelectors, Accepts = FailureFilters, Audits = AuditedFailures,
        Shows = Names, MovesTo = Nowhere, Effect = Destroys, ExpectedIn = "*", HasDownload = true,
        CleansUp = "failed ready")]
    public const string DeleteJobs = "delete-jobs";

    [Action(ActionObject.JobQueue, Redis = RepairJobs, Shows = Names, MovesTo = Nowhere, Effect = Changes)]
    public const string PauseQueue = "pause-queue";

    [Action(ActionObject.JobQueue, Redis = RepairJobs,
        Shows = Names, MovesTo = Nowhere, Effect = Changes, Repairs = RepairCondition.PausedQueue)]
    public const string ResumeQueue = "resume-queue";

    /// <summary>Makes completed jobs ready again.</summary>
    [Action(ActionObject.JobQueue, Redis = ChangeJobs, RequiresAny = JobSelectors, Accepts = JobFilters, Audits = AuditedSelection,
        Shows = Names, MovesTo = ContentDestination.ReadyJobs, Effect = Changes)]
    public const string RerunJobs = "rerun-jobs";

    /// <summary>Adds a ready job to a library's queue.</summary>
    [Action(ActionObject.JobQueue, Redis = ChangeJobs, Requires = "value", Accepts = "jobs jobName state",
        Shows = Payloads, MovesTo = ContentDestination.ReadyJobs, Effect = Changes)]
    public const string AddJob = "add-job";

    /// <summary>Replaces the data of one failed job, and makes the job ready again.</summary>
    [Action(ActionObject.JobQueue, Redis = ChangeJobs, Requires = "jobs value", Accepts = "state", States = "failed retrying",
        Shows = Payloads, MovesTo = ContentDestination.ReadyJobs, Effect = Changes)]
    public const string EditJob = "edit-job";

    /// <summary>Changes a Redis string, or one element of a collection.</summary>
    [Action(ActionObject.Key, Redis = ChangeKeys, Accepts = "key version element value encoding score remove",
        Shows = Payloads, MovesTo = Nowhere, Effect = Destroys)]
    public const string EditKey = "edit-key";

    /// <summary>Sets or removes the expiry of a Redis key.</summary>
    [Action(ActionObject.Key, Redis = ChangeKeys, RequiresAny = "ttlMs remove", Accepts = "key version",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys, Verb = "setKeyExpiry")]
    public const string ExpireKey = "expire-key";

    [Action(ActionObject.Key, Redis = ChangeKeys, Accepts = "key version",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string DeleteKey = "delete-key";

    /// <summary>Moves pending entries of a stream's group to another consumer.</summary>
    [Action(ActionObject.PendingEntries, Redis = RepairStreams,
        Requires = "group to", RequiresAny = "ids count", Accepts = "consumer", Audits = "to count consumer",
        Shows = Names, MovesTo = Nowhere, Effect = Changes, Repairs = RepairCondition.PendingEntries)]
    public const string ClaimEntries = "claim-entries";

    /// <summary>Acknowledges pending entries of a stream's group.</summary>
    [Action(ActionObject.PendingEntries, Redis = RepairStreams,
        Requires = "group", RequiresAny = "ids count", Accepts = "consumer", Audits = "count consumer",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys, Repairs = RepairCondition.PendingEntries, Verb = "acknowledgeEntries")]
    public const string AckEntries = "ack-entries";

    /// <summary>Deletes the offsets of a Kafka consumer group in one topic.</summary>
    [Action(ActionObject.ConsumerGroup, Kafka = DeleteGroups, Requires = "topic",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string DeleteOffsets = "delete-offsets";

    /// <summary>Creates a Redis key that does not exist.</summary>
    [Action(ActionObject.Key, Redis = ChangeKeys,
        Requires = "keyType", Accepts = "key element value encoding score ttlMs",
        Shows = Payloads, MovesTo = Nowhere, Effect = Creates)]
    public const string CreateKey = "create-key";

    /// <summary>Gives a Redis key a name that is not in use.</summary>
    [Action(ActionObject.Key, Redis = ChangeKeys, Requires = "to", Accepts = "key version", Audits = "to",
        Shows = Names, MovesTo = ContentDestination.Key, Effect = Changes)]
    public const string RenameKey = "rename-key";

    /// <summary>Changes some settings of a Kafka topic, or returns them to their defaults.</summary>
    [Action(ActionObject.Topic, Kafka = ConfigureTopics,
        RequiresAny = "settings defaults", Audits = "settings defaults",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string ConfigureTopic = "configure-topic";

    /// <summary>Deletes the records of a Kafka topic before an offset or a time, or all of them.</summary>
    [Action(ActionObject.Topic, Kafka = DeleteTopics, Requires = "to", Accepts = "partition", Audits = "to partition",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string DeleteRecords = "delete-records";

    /// <summary>Deletes a Kafka topic with its records.</summary>
    [Action(ActionObject.Topic, Kafka = DeleteTopics, Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string DeleteTopic = "delete-topic";

    /// <summary>Makes a Sidekiq process take no new jobs until it is restarted.</summary>
    [Action(ActionObject.JobQueue, Redis = QuietWorkers, Requires = "worker", Audits = "worker",
        Shows = Names, MovesTo = Nowhere, Effect = Changes)]
    public const string QuietWorker = "quiet-worker";

    /// <summary>Removes a job scheduler of BullMQ, and its next delayed job.</summary>
    [Action(ActionObject.JobQueue, Redis = RemoveSchedules, Requires = "schedule", Audits = "schedule",
        Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string RemoveSchedule = "remove-schedule";

    /// <summary>Tells Celery's workers to discard unfinished tasks, and removes those that are ready.</summary>
    [Action(ActionObject.JobQueue, Redis = RevokeTasks, Requires = "jobs", Accepts = "state",
        States = "ready delayed reserved active", Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string RevokeJobs = "revoke-jobs";

    /// <summary>Moves Sidekiq's retrying jobs to its dead set.</summary>
    [Action(ActionObject.JobQueue, Redis = StopRetries,
        RequiresAny = JobSelectors, Accepts = FailureFilters, States = JobStates.Retrying, Audits = AuditedFailures,
        Shows = Names, MovesTo = ContentDestination.DeadJobs, Effect = Changes, RepairsFailing = JobStates.Retrying)]
    public const string KillJobs = "kill-jobs";

    /// <summary>Removes a library's queue that has no jobs, workers or schedules.</summary>
    [Action(ActionObject.JobQueue, Redis = RemoveQueues, Shows = Names, MovesTo = Nowhere, Effect = Destroys)]
    public const string RemoveQueue = "remove-queue";

    public static readonly IReadOnlyList<string> All =
        [.. typeof(SystemActions).GetFields().Where(each => each.IsLiteral).Select(each => (string)each.GetRawConstantValue()!)];
}
