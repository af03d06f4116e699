namespace Quorate.Contracts;

/// <summary>The kinds of health problems, most severe first. Each has a built-in rule of its name.</summary>
public static class ProblemKinds
{
    /// <summary>Writes are refused. Value: voters that can be reached.</summary>
    public const string NoQuorum = "no_quorum";

    /// <summary>A member signed two conflicting messages. Subject: the member. Value: the height. Detail: their kind.</summary>
    public const string DoubleSigning = "double_signing";

    /// <summary>A member was slashed recently. Subject: the member. Value: the credit that was burned.</summary>
    public const string MemberSlashed = "member_slashed";

    /// <summary>A member's state differs from the cluster's. Subject: the member. Value: the log index of the entry.</summary>
    public const string StateDiverged = "state_diverged";

    /// <summary>This member's history lacks a block that is anchored on the EVM chain. Value: the block's height.</summary>
    public const string AnchorConflict = "anchor_conflict";

    /// <summary>The replicated state is full: writes that grow are refused. Value: part of the quota, from 0 to 1.</summary>
    public const string QuotaFull = "quota_full";

    /// <summary>A node's disk has no room for new entries. Value: free bytes.</summary>
    public const string DiskFull = "disk_full";

    /// <summary>A queue that rejects overflow has reached 90% of a limit. Value: percent of the limit.</summary>
    public const string QueueFull = "queue_full";

    /// <summary>Nobody takes the messages of a queue, and they are 100,000 or more. Value: messages that wait.</summary>
    public const string QueueAbandoned = "queue_abandoned";

    /// <summary>An account has break-glass access. Subject: the account. Detail: its reason.</summary>
    public const string GlassBroken = "glass_broken";

    /// <summary>The peer of a link signed conflicting headers. Subject: the link. Value: the height.</summary>
    public const string LinkFrozen = "link_frozen";

    /// <summary>Two primaries, two lock owners or a corrupt member. Subject: the id of its row. Detail: the claims.</summary>
    public const string SystemConflict = "system_conflict";

    /// <summary>A Redis, Kafka or etcd does not answer, or refuses the credentials. Detail: why.</summary>
    public const string SystemAway = "system_away";

    /// <summary>One more failure of a voter can stop writes. Value: voters that are healthy.</summary>
    public const string NoSpareVoter = "no_spare_voter";

    /// <summary>A node does not take part. Detail: one of <see cref="NodeConditions"/>.</summary>
    public const string NodeAway = "node_away";

    /// <summary>A node is in contact with the leader, but stays behind. Value: seconds. Detail: the entries.</summary>
    public const string NodeBehind = "node_behind";

    /// <summary>A connected member does not vote. Subject: the member. Value: consecutive blocks without its vote.</summary>
    public const string MemberMissingVotes = "member_missing_votes";

    /// <summary>With fewer than four members, stake does not change the weights. Value: the number of members.</summary>
    public const string StakeUnweighted = "stake_unweighted";

    /// <summary>Leaders were lost again and again. Value: how many in ten minutes.</summary>
    public const string LeadersLost = "leaders_lost";

    /// <summary>A node's disk is nearly full. Value: free bytes.</summary>
    public const string DiskLow = "disk_low";

    /// <summary>Most of the quota of the replicated state is taken. Value: part of the quota, from 0 to 1.</summary>
    public const string QuotaNear = "quota_near";

    /// <summary>A node has too little memory for the replicated state, and does not become a voter.</summary>
    public const string NodeTooSmall = "node_too_small";

    /// <summary>A node's wall clock is off. Value: milliseconds ahead of a majority's, negative when behind.</summary>
    public const string ClockOff = "clock_off";

    /// <summary>The cluster dates new data in the future, because a clock was ahead. Value: seconds.</summary>
    public const string TimeAhead = "time_ahead";

    /// <summary>Nobody takes the messages of a queue. Value: messages that wait.</summary>
    public const string QueueUnattended = "queue_unattended";

    /// <summary>Messages of a queue have waited for its consumers for five minutes. Value: ready messages.</summary>
    public const string QueueBehind = "queue_behind";

    /// <summary>A queue has not become shorter for ten minutes, and is longer than before.</summary>
    public const string QueueGrowing = "queue_growing";

    /// <summary>A consumer keeps extending a message. Value: the visibility timeouts that the delivery has lasted.</summary>
    public const string MessageStuck = "message_stuck";

    /// <summary>A paused queue has ready messages. Value: the ready messages.</summary>
    public const string QueuePaused = "queue_paused";

    /// <summary>Clients wait for a lock much longer than usual. Value: the waiters. Detail: the holders.</summary>
    public const string LockAwaited = "lock_awaited";

    /// <summary>Messages that could not be processed. Value: how many.</summary>
    public const string DeadLetters = "dead_letters";

    /// <summary>A region has no connection to the coordinator. Value: unsent changes. Detail: the error.</summary>
    public const string RegionAway = "region_away";

    /// <summary>A follower does not ask for changes any more. Value: changes that it lacks.</summary>
    public const string FollowerAway = "follower_away";

    /// <summary>A node has damaged chunks that no other node could replace. Value: how many.</summary>
    public const string ChunksDamaged = "chunks_damaged";

    /// <summary>Redis behind the cache does not answer. Detail: the error.</summary>
    public const string RedisAway = "redis_away";

    /// <summary>A region lacks changes that are over a minute old. Value: how many. Detail: which region made them.</summary>
    public const string RegionBehind = "region_behind";

    /// <summary>A follower lacks changes that are over a minute old. Value: how many.</summary>
    public const string FollowerBehind = "follower_behind";

    /// <summary>Members are down, partitions lack a leader or copies, or writes are rejected. Value: how many.</summary>
    public const string SystemDegraded = "system_degraded";

    /// <summary>The gateway can no longer read a part of a system. Value: the lost parts. Detail: the error.</summary>
    public const string SystemUnreadable = "system_unreadable";

    /// <summary>A group or a replica has stopped, stalled or lost records. Subject: the id of its row. Value: its lag.</summary>
    public const string ReaderStuck = "reader_stuck";

    /// <summary>One that reads is far behind. Subject: the id of its row; value: seconds.</summary>
    public const string ReaderBehind = "reader_behind";

    /// <summary>A job queue has ready jobs and no worker. Subject: the id of its row. Value: the ready jobs.</summary>
    public const string JobsUnattended = "jobs_unattended";

    /// <summary>The ready jobs of a job queue keep increasing. Subject: the id of its row. Value: the ready jobs.</summary>
    public const string JobsGrowing = "jobs_growing";

    /// <summary>The ready jobs of a job queue wait too long. Subject: the id of its row. Value: the ready jobs.</summary>
    public const string JobsBehind = "jobs_behind";

    /// <summary>
    /// A job queue has failed jobs, or jobs that keep failing with retries left. Subject: the id of its row. Value: the
    /// number of those jobs. Detail: their state, if they have retries left.
    /// </summary>
    public const string JobsFailed = "jobs_failed";

    /// <summary>A paused job queue has ready jobs. Subject: the id of its row. Value: the ready jobs.</summary>
    public const string JobsPaused = "jobs_paused";

    /// <summary>The log in an etcd or a Kafka grows, because it cannot be trimmed. Detail: why.</summary>
    public const string LogUntrimmed = "log_untrimmed";

    /// <summary>This gateway cannot post an anchor to the EVM chain, or the anchor is not mined. Detail: why.</summary>
    public const string AnchoringFailed = "anchoring_failed";

    /// <summary>A certificate expires soon. Subject: its file or node. Detail: the date.</summary>
    public const string CertificateEnding = "certificate_ending";

    /// <summary>The cluster cannot raise its log format. Value: the format. Detail: the obstacles.</summary>
    public const string FormatOld = "format_old";

    /// <summary>The last backup is old. Value: hours.</summary>
    public const string BackupOld = "backup_old";

    /// <summary>The archive cannot be written. Detail: the error.</summary>
    public const string ArchiveBehind = "archive_behind";

    /// <summary>A notification failed. Subject: the channel. Detail: the error.</summary>
    public const string ChannelFailing = "channel_failing";

    /// <summary>A monitoring task of this gateway has failed. Subject: the task. Detail: the error.</summary>
    public const string MonitoringFailed = "monitoring_failed";

    /// <summary>This gateway cannot parse a stored record or file, and keeps it. Subject: its name.</summary>
    public const string RecordUnreadable = "record_unreadable";

    /// <summary>A gateway has vanished without an orderly stop. Subject: the gateway.</summary>
    public const string GatewayMissing = "gateway_missing";

    /// <summary>A gateway was paused or starved. Subject: the gateway. Value: seconds.</summary>
    public const string GatewayStalled = "gateway_stalled";

    /// <summary>Only some gateways cannot read a system. Subject: the system, a slash and the gateway. Detail: the error.</summary>
    public const string GatewayPartitioned = "gateway_partitioned";

    /// <summary>Documents reject writes because of a Manual conflict. Subject: the collection. Value: how many.</summary>
    public const string DocumentsBlocked = "documents_blocked";

    /// <summary>Runs of workflows could not undo what they did.</summary>
    public const string RunsStuck = "runs_stuck";

    /// <summary>Runs failed in the last hour, or since the last completed run. Subject: the workflow. Value: how many.</summary>
    public const string RunsFailed = "runs_failed";

    /// <summary>The leader of a client election expired without a successor. Subject: the election. Detail: the leader.</summary>
    public const string ElectionVacant = "election_vacant";

    /// <summary>No worker takes the tasks of a task queue. Subject: the task queue. Value: its backlog.</summary>
    public const string TasksUnattended = "tasks_unattended";

    /// <summary>A ledger account is running out. Subject: the account. Value and detail: its available amount.</summary>
    public const string LedgerAccountLow = "ledger_account_low";

    /// <summary>No proof arrived within a link's trust period. Subject: the link.</summary>
    public const string LinkExpired = "link_expired";

    /// <summary>A link has no working relay, lags or is blocked. Subject: the link. Detail: its state or obstacle.</summary>
    public const string LinkStalled = "link_stalled";

    /// <summary>Requests wait for approval. Value: how many.</summary>
    public const string ApprovalsOpen = "approvals_open";

    /// <summary>Deletions from another region wait for a decision. Value: how many.</summary>
    public const string DeletionsHeld = "deletions_held";

    /// <summary>Regions wrote the same document, and somebody has to decide. Value: how many documents.</summary>
    public const string ConflictsOpen = "conflicts_open";

    /// <summary>A node's disk takes long to make entries durable. Value: 99th percentile, milliseconds.</summary>
    public const string DiskSlow = "disk_slow";

    /// <summary>A node lacks chunks of blobs, and has not got them for a minute. Value: how many.</summary>
    public const string ChunksMissing = "chunks_missing";

    /// <summary>A custom rule matches. Subject: the name of the rule, a space and the series.</summary>
    public const string Custom = "custom";
}
