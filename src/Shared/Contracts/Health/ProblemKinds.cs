using static Quorate.Contracts.ProblemSeverities;

namespace Quorate.Contracts;

/// <summary>The kinds of health problems, most severe first. Each constant declares its built-in rule.</summary>
public static class ProblemKinds
{
    /// <summary>Writes are refused. Value: voters that can be reached.</summary>
    [Rule(ProblemObject.Log, Critical, 5, "not cluster.has_quorum",
        "Start the stopped voters or restore the network to them. The cluster then recovers automatically.",
        Series = "quorate_node_up", IsObserved = true, DetailIsError = true, CauseRank = 1)]
    public const string NoQuorum = "no_quorum";

    /// <summary>A member signed two conflicting messages. Subject: the member. Value: the height. Detail: their kind.</summary>
    [Rule(ProblemObject.Member, Critical, 0, "member.has_signed_twice",
        "Contact the member's organization. Vote to replace its key or to remove it.",
        Series = "quorate_member_double_signed{member}")]
    public const string DoubleSigning = "double_signing";

    /// <summary>A member was slashed recently. Subject: the member. Value: the credit that was burned.</summary>
    [Rule(ProblemObject.Other, Critical, 0, "member.hours_since_slashing < 24",
        "Contact the member's organization. Admit it again only with a new key, after it has found the cause.",
        Facet = SystemFacets.Members, Page = "/stake", Series = "quorate_member_stake{member}")]
    public const string MemberSlashed = "member_slashed";

    /// <summary>A member's state differs from the cluster's. Subject: the member. Value: the log index of the entry.</summary>
    [Rule(ProblemObject.Member, Critical, 0, "member.has_diverged",
        "Have the member check its release and hardware, and rebuild its state. If it diverges again, vote to remove it.",
        Series = "quorate_member_diverged{member}", IsObserved = true)]
    public const string StateDiverged = "state_diverged";

    /// <summary>This member's history lacks a block that is anchored on the EVM chain. Value: the block's height.</summary>
    [Rule(ProblemObject.Other, Critical, 0, "anchoring.has_conflict",
        "The history was rewritten or rolled back. Keep the data directories, and inform the parties that rely on the anchors.",
        Series = "quorate_anchoring_failing", Page = "/consensus")]
    public const string AnchorConflict = "anchor_conflict";

    /// <summary>The replicated state is full: writes that grow are refused. Value: part of the quota, from 0 to 1.</summary>
    [Rule(ProblemObject.Node, Critical, 0, "state.level is full", "Delete unneeded data, or give every node more memory.",
        Series = "quorate_state_bytes")]
    public const string QuotaFull = "quota_full";

    /// <summary>A node's disk has no room for new entries. Value: free bytes.</summary>
    [Rule(ProblemObject.Node, Critical, 0, "node.disk is full",
        "Free up space in the node's data directory. The node then resumes automatically.",
        Series = "quorate_node_disk_free_bytes{node}", IsObserved = true, LowerIsWorse = true)]
    public const string DiskFull = "disk_full";

    /// <summary>A queue that rejects overflow has reached 90% of a limit. Value: percent of the limit.</summary>
    [Rule(ProblemObject.Queue, Critical, 10, "queue.percent_of_limit >= 90",
        "Start more consumers, raise the queue's limits, or purge the queue.", QueueRank = 3)]
    public const string QueueFull = "queue_full";

    /// <summary>Nobody takes the messages of a queue, and they are 100,000 or more. Value: messages that wait.</summary>
    [Rule(ProblemObject.Queue, Critical, 60, "queue.unattended_messages >= 100000",
        "Start a consumer or purge the queue before it exhausts the quota.", QueueRank = 1, NeedsWrites = true,
        IsDiagnosis = true)]
    public const string QueueAbandoned = "queue_abandoned";

    /// <summary>An account has break-glass access. Subject: the account. Detail: its reason.</summary>
    [Rule(ProblemObject.Other, Critical, 0, "account.has_broken_glass",
        "Review the account's actions in the audit log. If there is no emergency, revoke the role.", Page = "/audit")]
    public const string GlassBroken = "glass_broken";

    /// <summary>The peer of a link signed conflicting headers. Subject: the link. Value: the height.</summary>
    [Rule(ProblemObject.Link, Critical, 0, "link.is_frozen",
        "Contact the peer's members. Then vote to resume or close the link.", Series = "quorate_link_frozen{link}")]
    public const string LinkFrozen = "link_frozen";

    /// <summary>Two primaries, two lock owners or a corrupt member. Subject: the id of its row. Detail: the claims.</summary>
    [Rule(ProblemObject.Conflict, Critical, 10, "system.has_conflict",
        "Decide which primary or owner is correct, and stop or demote the other.")]
    public const string SystemConflict = "system_conflict";

    /// <summary>A Redis, Kafka or etcd does not answer, or refuses the credentials. Detail: why.</summary>
    [Rule(ProblemObject.System, Critical, 10, "system.freshness is down or denied",
        "Check the system, its network and the credentials.", Series = "quorate_system_up{system}", DetailIsError = true,
        CauseRank = 3)]
    public const string SystemAway = "system_away";

    /// <summary>One more failure of a voter stops writes. Value: voters that are healthy.</summary>
    [Rule(ProblemObject.Log, Warning, 5, "not cluster.has_spare_voter", "Restore the failed voter, or add another voter.",
        Series = "quorate_node_up", IsObserved = true, CauseRank = 2, LowerIsWorse = true)]
    public const string NoSpareVoter = "no_spare_voter";

    /// <summary>A node does not take part. Detail: one of <see cref="NodeHealths"/>.</summary>
    [Rule(ProblemObject.Node, Warning, 5, "node.health is unreachable, stopped or isolated",
        "Start the node or check its network. If the node is permanently lost, remove it.", Series = "quorate_node_up",
        IsObserved = true)]
    public const string NodeAway = "node_away";

    /// <summary>A node is in contact with the leader, but stays behind. Value: seconds. Detail: the entries.</summary>
    [Rule(ProblemObject.Node, Warning, 30, "node.condition is behind",
        "Check the node's disk and CPU, and the bandwidth from the leader. Do not stop other voters until it has caught up.",
        Series = "quorate_node_lag_entries{node}", ReleasedAs = NodeAway, IsObserved = true, WorsensTo = [NodeAway])]
    public const string NodeBehind = "node_behind";

    /// <summary>A connected member does not vote. Subject: the member. Value: consecutive blocks without its vote.</summary>
    [Rule(ProblemObject.Member, Warning, 5, "member.is_connected_and_not_voting",
        "Have the member check its log, disk and load. If it does not resume, vote to remove it.",
        Series = "quorate_member_missed_votes{member}", IsObserved = true, WorsensTo = [NodeAway])]
    public const string MemberMissingVotes = "member_missing_votes";

    /// <summary>With fewer than four members, stake does not change the weights. Value: the number of members.</summary>
    [Rule(ProblemObject.Other, Warning, 0, "cluster.has_too_few_members_for_stake",
        "Admit members until there are at least four.", Facet = SystemFacets.Members, Page = "/stake", LowerIsWorse = true)]
    public const string StakeUnweighted = "stake_unweighted";

    /// <summary>Leaders were lost again and again. Value: how many in ten minutes.</summary>
    [Rule(ProblemObject.Log, Warning, 0, "cluster.leaders_lost_in_10_minutes >= 3",
        "Check the former leaders for a slow disk, an overloaded machine or an unreliable network.", Page = "/leaders",
        Series = "quorate_node_is_leader")]
    public const string LeadersLost = "leaders_lost";

    /// <summary>A node's disk is nearly full. Value: free bytes.</summary>
    [Rule(ProblemObject.Node, Warning, 0, "node.disk has less than 10 % or four log segments free",
        "Free up space in the node's data directory.", Series = "quorate_node_disk_free_bytes{node}", IsObserved = true,
        LowerIsWorse = true, WorsensTo = [DiskFull])]
    public const string DiskLow = "disk_low";

    /// <summary>Most of the quota of the replicated state is taken. Value: part of the quota, from 0 to 1.</summary>
    [Rule(ProblemObject.Node, Warning, 0, "state.level is near", "Delete unneeded data, or give every node more memory.",
        Series = "quorate_state_bytes", WorsensTo = [QuotaFull])]
    public const string QuotaNear = "quota_near";

    /// <summary>A node has too little memory for the replicated state, and does not become a voter.</summary>
    [Rule(ProblemObject.Node, Warning, 0, "node.is_too_small", "Give the node as much memory as the other nodes.")]
    public const string NodeTooSmall = "node_too_small";

    /// <summary>A node's wall clock is off. Value: milliseconds ahead of a majority's, negative when behind.</summary>
    [Rule(ProblemObject.Node, Warning, 5, "node.clock_off_ms > 1000",
        "Fix time synchronization on the machine. Leases are not affected.", IsObserved = true)]
    public const string ClockOff = "clock_off";

    /// <summary>The cluster dates new data in the future, because a clock was ahead. Value: seconds.</summary>
    [Rule(ProblemObject.Node, Warning, 30, "cluster.time_ahead_seconds > 60",
        "Check this gateway's clock, then follow the runbook. Leases are not affected.", ReleasedAs = ClockOff)]
    public const string TimeAhead = "time_ahead";

    /// <summary>Nobody takes the messages of a queue. Value: messages that wait.</summary>
    [Rule(ProblemObject.Queue, Warning, 60, "queue.unattended_messages < 100000", "Start a consumer or purge the queue.",
        QueueRank = 2, NeedsWrites = true, IsDiagnosis = true, WorsensTo = [QueueAbandoned])]
    public const string QueueUnattended = "queue_unattended";

    /// <summary>Messages of a queue have waited for its consumers for five minutes. Value: ready messages.</summary>
    [Rule(ProblemObject.Queue, Warning, 300, "queue.messages_behind > 0", "Start more consumers, or find out why they are slow.",
        QueueRank = 4, NeedsWrites = true, WorsensTo = [QueueUnattended, QueueAbandoned])]
    public const string QueueBehind = "queue_behind";

    /// <summary>A queue has not become shorter for ten minutes, and is longer than before.</summary>
    [Rule(ProblemObject.Queue, Warning, 600, "queue.messages_while_growing > 0",
        "Start more consumers, or throttle the producers.", QueueRank = 5, NeedsWrites = true,
        WorsensTo = [QueueUnattended, QueueAbandoned])]
    public const string QueueGrowing = "queue_growing";

    /// <summary>Clients wait for a lock much longer than usual. Value: the waiters. Detail: the holders.</summary>
    [Rule(ProblemObject.Lock, Warning, 10, "lock.times_the_usual_hold_or_wait >= 3",
        "Check whether the holder is still working. If it is not, force-release the lock.", Series = "quorate_lock_waiters",
        NeedsWrites = true)]
    public const string LockAwaited = "lock_awaited";

    /// <summary>Messages that could not be processed. Value: how many.</summary>
    [Rule(ProblemObject.Queue, Warning, 0, "queue.dead_letters > 0",
        "Inspect a dead letter, fix the cause, and redrive the messages.", QueueRank = 6)]
    public const string DeadLetters = "dead_letters";

    /// <summary>A region has no connection to the coordinator. Value: unsent changes. Detail: the error.</summary>
    [Rule(ProblemObject.Region, Warning, 5, "region.phase is disconnected",
        "Check the network to the coordinator. Pending changes are sent automatically after the region reconnects.",
        Series = "sync_link_lag_seconds{to}", DetailIsError = true, CauseRank = 4)]
    public const string RegionAway = "region_away";

    /// <summary>A follower does not ask for changes any more. Value: changes that it lacks.</summary>
    [Rule(ProblemObject.Replica, Warning, 5, "follower.lag_seconds_while_away > 10",
        "Start the read replica, or remove it so that the change log can be trimmed.", NeedsWrites = true)]
    public const string FollowerAway = "follower_away";

    /// <summary>A node has damaged chunks that no other node could replace. Value: how many.</summary>
    [Rule(ProblemObject.Other, Warning, 30, "node.damaged_chunks > 0", "Check the node's disk.", Page = "/blobs")]
    public const string ChunksDamaged = "chunks_damaged";

    /// <summary>Redis behind the cache does not answer. Detail: the error.</summary>
    [Rule(ProblemObject.Other, Warning, 5, "redis.state is down", "Check Redis. Missed writes are applied after it recovers.",
        Page = "/cache", IsObserved = true, DetailIsError = true)]
    public const string RedisAway = "redis_away";

    /// <summary>A region lacks changes that are over a minute old. Value: how many. Detail: which region made them.</summary>
    [Rule(ProblemObject.Region, Warning, 120, "region.lag_seconds > 30",
        "Replication catches up automatically. Check the network and the load if the lag persists.",
        Series = "sync_link_lag_seconds{to}", WorsensTo = [RegionAway])]
    public const string RegionBehind = "region_behind";

    /// <summary>A follower lacks changes that are over a minute old. Value: how many.</summary>
    [Rule(ProblemObject.Replica, Warning, 120, "follower.lag_seconds > 30",
        "Replication catches up automatically. Check the network and the load if the lag persists.", NeedsWrites = true,
        WorsensTo = [FollowerAway])]
    public const string FollowerBehind = "follower_behind";

    /// <summary>Members are down, partitions lack a leader or copies, or writes are rejected. Value: how many.</summary>
    [Rule(ProblemObject.System, Warning, 30, "system.troubled_members_and_leaders > 0",
        "Restore the failed broker, server or member.", Facet = SystemFacets.Leaders, Page = "/leaders")]
    public const string SystemDegraded = "system_degraded";

    /// <summary>The gateway can no longer read a part of a system. Value: the lost parts. Detail: the error.</summary>
    [Rule(ProblemObject.System, Warning, 120, "system.unreadable_parts > 0",
        "Restore the permission, or find out why the request fails. If the change is intended, remove the system and "
        + "add it again.", ReleasedAs = SystemDegraded, DetailIsError = true, WorsensTo = [SystemAway])]
    public const string SystemUnreadable = "system_unreadable";

    /// <summary>A group or a replica has stopped, stalled or lost records. Subject: the id of its row. Value: its lag.</summary>
    [Rule(ProblemObject.Reader, Warning, 30, "reader.behind_while_stuck > 0",
        "Start the group's consumers, or inspect the message at its current position.", IsDiagnosis = true)]
    public const string ReaderStuck = "reader_stuck";

    /// <summary>One that reads is far behind. Subject: the id of its row; value: seconds.</summary>
    [Rule(ProblemObject.Reader, Warning, 120, "reader.lag_seconds > 300", "Start more consumers, or find out why they are slow.",
        WorsensTo = [ReaderStuck])]
    public const string ReaderBehind = "reader_behind";

    /// <summary>A job queue has ready jobs and no worker. Subject: the id of its row. Value: the ready jobs.</summary>
    [Rule(ProblemObject.JobQueue, Warning, 60, "job_queue.ready_without_workers > 0", "Start a worker for the queue.",
        ReleasedAs = SystemDegraded, QueueRank = 8, IsDiagnosis = true, WorsensTo = [JobsPaused])]
    public const string JobsUnattended = "jobs_unattended";

    /// <summary>The ready jobs of a job queue keep increasing. Subject: the id of its row. Value: the ready jobs.</summary>
    [Rule(ProblemObject.JobQueue, Warning, 600, "job_queue.ready_while_growing > 0",
        "Resume the queue if it is paused. Otherwise start more workers, or throttle the producers.",
        ReleasedAs = SystemDegraded, QueueRank = 10, WorsensTo = [JobsUnattended])]
    public const string JobsGrowing = "jobs_growing";

    /// <summary>The ready jobs of a job queue wait too long. Subject: the id of its row. Value: the ready jobs.</summary>
    [Rule(ProblemObject.JobQueue, Warning, 120, "job_queue.wait_seconds > 300",
        "Check that workers are running. Start more of them, or find out why they are slow.", ReleasedAs = SystemDegraded,
        QueueRank = 9, WorsensTo = [JobsUnattended, JobsPaused])]
    public const string JobsBehind = "jobs_behind";

    /// <summary>
    /// A job queue has failed jobs, or jobs that keep failing with retries left. Subject: the id of its row. Value: the
    /// number of those jobs. Detail: their state, if they have retries left.
    /// </summary>
    [Rule(ProblemObject.JobQueue, Warning, 0, "job_queue.failed > 0",
        "Inspect the errors, fix their cause, and retry or delete the jobs.", ReleasedAs = SystemDegraded, QueueRank = 11,
        Series = "quorate_system_jobs{system,source,state=failed}")]
    public const string JobsFailed = "jobs_failed";

    /// <summary>A paused job queue has ready jobs. Subject: the id of its row. Value: the ready jobs.</summary>
    [Rule(ProblemObject.JobQueue, Warning, 60, "job_queue.ready_while_paused > 0",
        "Resume the queue, or silence this alert while the pause is intended.", ReleasedAs = SystemDegraded, QueueRank = 7)]
    public const string JobsPaused = "jobs_paused";

    /// <summary>The log in an etcd or a Kafka grows, because it cannot be trimmed. Detail: why.</summary>
    [Rule(ProblemObject.Node, Warning, 60, "not engine.is_trimmed",
        "Allow the gateway to write snapshots and delete records in the log backend.", DetailIsError = true)]
    public const string LogUntrimmed = "log_untrimmed";

    /// <summary>This gateway cannot post an anchor to the EVM chain, or the anchor is not mined. Detail: why.</summary>
    [Rule(ProblemObject.Other, Warning, 5, "anchoring.is_failing",
        "Check the chain's endpoint and the account's balance. Anchoring then resumes automatically.",
        Series = "quorate_anchoring_failing", Page = "/consensus", DetailIsError = true)]
    public const string AnchoringFailed = "anchoring_failed";

    /// <summary>A certificate expires soon. Subject: its file or node. Detail: the date.</summary>
    [Rule(ProblemObject.Process, Warning, 0, "certificate.days_left < 14",
        "Put a renewed certificate in the same directory. It is loaded without a restart.", IsObserved = true)]
    public const string CertificateEnding = "certificate_ending";

    /// <summary>The cluster cannot raise its log format. Value: the format. Detail: the obstacles.</summary>
    [Rule(ProblemObject.Other, Warning, 10, "cluster.format_is_blocked",
        "Remove the obstacle that the problem names. Remove --format when you no longer need to downgrade.",
        ReleasedAs = ArchiveBehind, Page = "/topology", LowerIsWorse = true)]
    public const string FormatOld = "format_old";

    /// <summary>The last backup is old. Value: hours.</summary>
    [Rule(ProblemObject.Other, Warning, 0, "backup.age_hours > 24", "Take a backup now, and schedule one every 12 hours.",
        Page = "/backups")]
    public const string BackupOld = "backup_old";

    /// <summary>The archive cannot be written. Detail: the error.</summary>
    [Rule(ProblemObject.Process, Warning, 60, "archive.is_behind",
        "Check the database. Buffered history is written after it recovers.", DetailIsError = true, NeedsWrites = true)]
    public const string ArchiveBehind = "archive_behind";

    /// <summary>A notification failed. Subject: the channel. Detail: the error.</summary>
    [Rule(ProblemObject.Process, Warning, 5, "channel.is_failing", "Check the channel's address, then send a test notification.",
        IsObserved = true, DetailIsError = true)]
    public const string ChannelFailing = "channel_failing";

    /// <summary>A monitoring task of this gateway has failed. Subject: the task. Detail: the error.</summary>
    [Rule(ProblemObject.Process, Warning, 0, "monitoring.has_failed",
        "Read the error in the gateway's log. The gateway retries the task automatically.", ReleasedAs = ArchiveBehind,
        IsObserved = true, DetailIsError = true)]
    public const string MonitoringFailed = "monitoring_failed";

    /// <summary>This gateway cannot parse a stored record or file, and keeps it. Subject: its name.</summary>
    [Rule(ProblemObject.Other, Warning, 0, "record.is_unreadable",
        "Upgrade this gateway if a later version wrote it. Otherwise save the object again, or delete the file.",
        ReleasedAs = ArchiveBehind, IsObserved = true, DetailIsError = true)]
    public const string RecordUnreadable = "record_unreadable";

    /// <summary>A gateway has vanished without an orderly stop. Subject: the gateway.</summary>
    [Rule(ProblemObject.Other, Warning, 120, "gateway.is_missing",
        "Start the gateway or check its network. If it is permanently gone, remove it under Topology.",
        ReleasedAs = ArchiveBehind, Facet = SystemFacets.Members, Page = "/topology")]
    public const string GatewayMissing = "gateway_missing";

    /// <summary>A gateway was paused or starved. Subject: the gateway. Value: seconds.</summary>
    [Rule(ProblemObject.Process, Warning, 0, "gateway.was_stalled",
        "Check the CPU and the memory of the gateway's machine.", ReleasedAs = ArchiveBehind, IsObserved = true,
        IsDiagnosis = true)]
    public const string GatewayStalled = "gateway_stalled";

    /// <summary>Only some gateways cannot read a system. Subject: the system, a slash and the gateway. Detail: the error.</summary>
    [Rule(ProblemObject.System, Warning, 10, "system.is_read_only_by_other_gateways",
        "Check the network, the load and the credentials of that gateway.", ReleasedAs = SystemDegraded, DetailIsError = true)]
    public const string GatewayPartitioned = "gateway_partitioned";

    /// <summary>Documents reject writes because of a Manual conflict. Subject: the collection. Value: how many.</summary>
    [Rule(ProblemObject.Region, Warning, 5, "collection.blocked_documents > 0",
        "Compare the versions of each document, and choose one.", ReleasedAs = ConflictsOpen, Facet = SystemFacets.Conflicts,
        Area = AccessAreas.Documents, Page = "/conflicts", Series = "sync_conflicts_open", IsDiagnosis = true)]
    public const string DocumentsBlocked = "documents_blocked";

    /// <summary>Runs of workflows could not undo what they did.</summary>
    [Rule(ProblemObject.Other, Warning, 0, "cluster.stuck_runs > 0",
        "Fix the cause of the failed compensation, then resume the run.", Page = "/workflows")]
    public const string RunsStuck = "runs_stuck";

    /// <summary>Runs failed in the last hour, or since the last completed run. Subject: the workflow. Value: how many.</summary>
    [Rule(ProblemObject.Other, Warning, 0, "workflow.failed_runs > 0",
        "Read the errors of the runs and fix their cause. Then resume the runs or start new ones.", ReleasedAs = RunsStuck,
        Area = AccessAreas.Workflows, Page = "/workflows", Series = "quorate_workflow_failed_runs{workflow}")]
    public const string RunsFailed = "runs_failed";

    /// <summary>The leader of a client election expired without a successor. Subject: the election. Detail: the leader.</summary>
    [Rule(ProblemObject.Other, Warning, 30, "election.hours_since_leader_lost < 24",
        "Start a candidate, and find out why the last leader stopped renewing.", ReleasedAs = LeadersLost,
        Facet = SystemFacets.Leaders, Area = AccessAreas.Elections, Page = "/elections",
        Series = "quorate_election_has_leader{election}")]
    public const string ElectionVacant = "election_vacant";

    /// <summary>No worker takes the tasks of a task queue. Subject: the task queue. Value: its backlog.</summary>
    [Rule(ProblemObject.Other, Warning, 60, "task_queue.unattended_tasks > 0",
        "Start a worker for the task queue, or cancel the runs.", Area = AccessAreas.Workflows, Page = "/task-queues",
        Series = "quorate_task_queue_backlog{task_queue}", NeedsWrites = true, IsDiagnosis = true)]
    public const string TasksUnattended = "tasks_unattended";

    /// <summary>A ledger account is running out. Subject: the account. Value and detail: its available amount.</summary>
    [Rule(ProblemObject.Other, Warning, 5, "ledger_account.is_low",
        "Transfer credits to the account, or lower its alert threshold.", Area = AccessAreas.Ledger, Page = "/ledger",
        LowerIsWorse = true)]
    public const string LedgerAccountLow = "ledger_account_low";

    /// <summary>No proof arrived within a link's trust period. Subject: the link.</summary>
    [Rule(ProblemObject.Link, Warning, 0, "link.has_expired",
        "Confirm the peer's members, vote to resume the link, and start a relay.",
        Series = "quorate_link_trust_remaining_seconds{link}")]
    public const string LinkExpired = "link_expired";

    /// <summary>A link has no working relay, lags or is blocked. Subject: the link. Detail: its state or obstacle.</summary>
    [Rule(ProblemObject.Link, Warning, 30, "link.state is no_relay, lagging or blocked",
        "Start a relay or read its errors, and check the queues at both ends.", Series = "quorate_link_lag_seconds{link}",
        WorsensTo = [LinkExpired, LinkFrozen])]
    public const string LinkStalled = "link_stalled";

    /// <summary>Requests wait for approval. Value: how many.</summary>
    [Rule(ProblemObject.Other, Warning, 0, "cluster.open_approvals > 0", "Approve or reject each request within 15 minutes.",
        Page = "/approvals")]
    public const string ApprovalsOpen = "approvals_open";

    /// <summary>Deletions from another region wait for a decision. Value: how many.</summary>
    [Rule(ProblemObject.Region, Info, 0, "region.held_deletions > 0", "Apply or reject the held deletions.",
        Area = AccessAreas.Documents)]
    public const string DeletionsHeld = "deletions_held";

    /// <summary>Regions wrote the same document, and somebody has to decide. Value: how many documents.</summary>
    [Rule(ProblemObject.Region, Info, 0, "region.open_conflicts > 0", "Resolve each conflict by choosing a version.",
        Facet = SystemFacets.Conflicts, Area = AccessAreas.Documents, Page = "/conflicts", Series = "sync_conflicts_open")]
    public const string ConflictsOpen = "conflicts_open";

    /// <summary>A node's disk takes long to make entries durable. Value: 99th percentile, milliseconds.</summary>
    [Rule(ProblemObject.Node, Info, 30, "node.fsync_p99_ms > 100",
        "Check what else is using the disk. Writes are not delayed while a majority of voters is faster.",
        Series = "quorate_node_fsync_p99_seconds{node}", IsObserved = true)]
    public const string DiskSlow = "disk_slow";

    /// <summary>A node lacks chunks of blobs, and has not got them for a minute. Value: how many.</summary>
    [Rule(ProblemObject.Other, Info, 60, "node.missing_chunks > 0", "Check that the nodes that store these chunks are running.",
        Page = "/blobs", NeedsWrites = true)]
    public const string ChunksMissing = "chunks_missing";

    /// <summary>A custom rule matches. Subject: the name of the rule, a space and the series.</summary>
    [Rule(ProblemObject.Series, "", 0, "", "")]
    public const string Custom = "custom";

    /// <summary>Whether problems of a kind concern an attached system. Their subject begins with the system's name.</summary>
    public static bool IsExternal(string kind) => ProblemKindInfo.Of(kind).IsAttached;

    /// <summary>Whether problems of a kind concern a job queue. JSON has these kinds in <c>cause</c>.</summary>
    public static bool IsOfJobs(string kind) => ProblemKindInfo.Of(kind).About == ProblemObject.JobQueue;
}
