using static Quorate.Contracts.ProblemSeverities;

namespace Quorate.Common.Problems;

internal static partial class BuiltInRules
{
    private static RuleDeclaration[] WarningRules =>
    [
        new(ProblemKinds.NoSpareVoter, ObjectKind.Log, Warning, 5, "not cluster.has_spare_voter",
            "Restore the failed voter, or add another voter.")
        {
            Series = "quorate_node_up", IsObserved = true, CauseRank = 2, LowerIsWorse = true,
        },
        new(ProblemKinds.NodeAway, ObjectKind.Node, Warning, 5, "node.health is unreachable, stopped or isolated",
            "Start the node or check its network. If the node is permanently lost, remove it.")
        {
            Series = "quorate_node_up", IsObserved = true,
        },
        new(ProblemKinds.NodeBehind, ObjectKind.Node, Warning, 30, "node.condition is behind",
            "Check the node's disk and CPU, and the bandwidth from the leader. Do not stop other voters until it has caught up.")
        {
            Series = "quorate_node_lag_entries{node}", IsObserved = true, WorsensTo = [ProblemKinds.NodeAway],
        },
        new(ProblemKinds.MemberMissingVotes, ObjectKind.Member, Warning, 5, "member.is_connected_and_not_voting",
            "Have the member check its log, disk and load. If it does not resume, vote to remove it.")
        {
            Series = "quorate_member_missed_votes{member}", IsObserved = true, WorsensTo = [ProblemKinds.NodeAway],
        },
        new(ProblemKinds.StakeUnweighted, ObjectKind.Other, Warning, 0, "cluster.has_too_few_members_for_stake",
            "Admit members until there are at least four.")
        {
            Facet = SystemFacets.Members, Page = "/stake", LowerIsWorse = true,
        },
        new(ProblemKinds.LeadersLost, ObjectKind.Log, Warning, 0, "cluster.leaders_lost_in_10_minutes >= 3",
            "Check the former leaders for a slow disk, an overloaded machine or an unreliable network.")
        {
            Page = "/leaders", Series = "quorate_node_is_leader",
        },
        new(ProblemKinds.DiskLow, ObjectKind.Node, Warning, 0, "node.disk has less than 10 % or four log segments free",
            "Free up space in the node's data directory.")
        {
            Series = "quorate_node_disk_free_bytes{node}", IsObserved = true, LowerIsWorse = true,
            WorsensTo = [ProblemKinds.DiskFull],
        },
        new(ProblemKinds.QuotaNear, ObjectKind.Node, Warning, 0, "state.level is near",
            "Delete unneeded data, or give every node more memory.")
        {
            Series = "quorate_state_bytes", WorsensTo = [ProblemKinds.QuotaFull],
        },
        new(ProblemKinds.NodeTooSmall, ObjectKind.Node, Warning, 0, "node.is_too_small",
            "Give the node as much memory as the other nodes."),
        new(ProblemKinds.ClockOff, ObjectKind.Node, Warning, 5, "node.clock_off_ms > 1000",
            "Fix time synchronization on the machine. Leases are not affected.")
        {
            IsObserved = true,
        },
        new(ProblemKinds.TimeAhead, ObjectKind.Node, Warning, 30, "cluster.time_ahead_seconds > 60",
            "Check this gateway's clock, then follow the runbook. Leases are not affected."),
        new(ProblemKinds.QueueUnattended, ObjectKind.Queue, Warning, 60, "queue.unattended_messages < 100000",
            "Start a consumer or purge the queue.")
        {
            QueueRank = 2, NeedsWrites = true, IsDiagnosis = true, WorsensTo = [ProblemKinds.QueueAbandoned],
        },
        new(ProblemKinds.QueueBehind, ObjectKind.Queue, Warning, 300, "queue.messages_behind > 0",
            "Start more consumers, or find out why they are slow.")
        {
            QueueRank = 4, NeedsWrites = true, WorsensTo = [ProblemKinds.QueueUnattended, ProblemKinds.QueueAbandoned],
        },
        new(ProblemKinds.QueueGrowing, ObjectKind.Queue, Warning, 600, "queue.messages_while_growing > 0",
            "Start more consumers, or throttle the producers.")
        {
            QueueRank = 5, NeedsWrites = true, WorsensTo = [ProblemKinds.QueueUnattended, ProblemKinds.QueueAbandoned],
        },
        new(ProblemKinds.MessageStuck, ObjectKind.Queue, Warning, 60, "queue.visibility_timeouts_in_flight >= 20",
            "Restart the consumer if its handler hangs. If the work takes that long, raise the queue's visibility timeout.")
        {
            QueueRank = 3, NeedsWrites = true,
        },
        new(ProblemKinds.QueuePaused, ObjectKind.Queue, Warning, 600, "queue.ready_while_paused > 0",
            "Resume the queue, or silence this alert while the pause is intended.")
        {
            QueueRank = 2, NeedsWrites = true,
        },
        new(ProblemKinds.LockAwaited, ObjectKind.Lock, Warning, 10, "lock.times_the_usual_hold_or_wait >= 3",
            "Check whether the holder is still working. If it is not, force-release the lock.")
        {
            Series = "quorate_lock_waiters", NeedsWrites = true,
        },
        new(ProblemKinds.DeadLetters, ObjectKind.Queue, Warning, 0, "queue.dead_letters > 0",
            "Inspect a dead letter, fix the cause, and redrive the messages.")
        {
            QueueRank = 6,
        },
        new(ProblemKinds.RegionAway, ObjectKind.Region, Warning, 5, "region.phase is disconnected",
            "Check the network to the coordinator. Pending changes are sent automatically after the region reconnects.")
        {
            Series = "sync_link_lag_seconds{to}", CauseRank = 4,
        },
        new(ProblemKinds.FollowerAway, ObjectKind.Replica, Warning, 5, "follower.lag_seconds_while_away > 10",
            "Start the read replica, or remove it so that the change log can be trimmed.")
        {
            NeedsWrites = true,
        },
        new(ProblemKinds.ChunksDamaged, ObjectKind.Other, Warning, 30, "node.damaged_chunks > 0",
            "Check the node's disk.")
        {
            Type = ProblemObjectTypes.Node, Page = "/blobs",
        },
        new(ProblemKinds.RedisAway, ObjectKind.Other, Warning, 5, "redis.state is down",
            "Check Redis. Missed writes are applied after it recovers.")
        {
            Type = ProblemObjectTypes.Cache, Page = "/cache", IsObserved = true,
        },
        new(ProblemKinds.RegionBehind, ObjectKind.Region, Warning, 120, "region.lag_seconds > 30",
            "Replication catches up automatically. Check the network and the load if the lag persists.")
        {
            Series = "sync_link_lag_seconds{to}", WorsensTo = [ProblemKinds.RegionAway],
        },
        new(ProblemKinds.FollowerBehind, ObjectKind.Replica, Warning, 120, "follower.lag_seconds > 30",
            "Replication catches up automatically. Check the network and the load if the lag persists.")
        {
            NeedsWrites = true, WorsensTo = [ProblemKinds.FollowerAway],
        },
        new(ProblemKinds.SystemDegraded, ObjectKind.System, Warning, 30, "system.troubled_members_and_leaders > 0",
            "Restore the failed broker, server or member.")
        {
            Facet = SystemFacets.Leaders, Page = "/leaders",
        },
        new(ProblemKinds.SystemUnreadable, ObjectKind.System, Warning, 120, "system.unreadable_parts > 0",
            "Restore the permission, or find out why the request fails. If the change is intended, remove the system and "
            + "add it again.")
        {
            WorsensTo = [ProblemKinds.SystemAway],
        },

        // Kafka's default of max.poll.interval.ms.
        new(ProblemKinds.ReaderStuck, ObjectKind.Reader, Warning, 300, "reader.behind_while_stuck > 0",
            "Start the group's consumers, or inspect the message at its current position.")
        {
            IsDiagnosis = true,
        },
        new(ProblemKinds.ReaderBehind, ObjectKind.Reader, Warning, 120, "reader.lag_seconds > 300",
            "Start more consumers, or find out why they are slow.")
        {
            WorsensTo = [ProblemKinds.ReaderStuck],
        },
        new(ProblemKinds.JobsUnattended, ObjectKind.JobQueue, Warning, 60, "job_queue.ready_without_workers > 0",
            "Start a worker for the queue.")
        {
            QueueRank = 8, IsDiagnosis = true, WorsensTo = [ProblemKinds.JobsPaused],
        },
        new(ProblemKinds.JobsGrowing, ObjectKind.JobQueue, Warning, 600, "job_queue.ready_while_growing > 0",
            "Resume the queue if it is paused. Otherwise start more workers, or throttle the producers.")
        {
            QueueRank = 10, WorsensTo = [ProblemKinds.JobsUnattended],
        },
        new(ProblemKinds.JobsBehind, ObjectKind.JobQueue, Warning, 120, "job_queue.wait_seconds > 300",
            "Check that workers are running. Start more of them, or find out why they are slow.")
        {
            QueueRank = 9, WorsensTo = [ProblemKinds.JobsUnattended, ProblemKinds.JobsPaused],
        },
        new(ProblemKinds.JobsFailed, ObjectKind.JobQueue, Warning, 0, "job_queue.failed > 0",
            "Inspect the errors, fix their cause, and retry or delete the jobs.")
        {
            QueueRank = 11, Series = "quorate_system_jobs{system,source,state=failed}",
        },
        new(ProblemKinds.JobsPaused, ObjectKind.JobQueue, Warning, 60, "job_queue.ready_while_paused > 0",
            "Resume the queue, or silence this alert while the pause is intended.")
        {
            QueueRank = 7,
        },
        new(ProblemKinds.LogUntrimmed, ObjectKind.Node, Warning, 60, "not engine.is_trimmed",
            "Allow the gateway to write snapshots and delete records in the log backend."),
        new(ProblemKinds.AnchoringFailed, ObjectKind.Other, Warning, 5, "anchoring.is_failing",
            "Check the chain's endpoint and the account's balance. Anchoring then resumes automatically.")
        {
            Series = "quorate_anchoring_failing", Page = "/consensus",
        },
        new(ProblemKinds.CertificateEnding, ObjectKind.Process, Warning, 0, "certificate.days_left < 14",
            "Put a renewed certificate in the same directory. It is loaded without a restart.")
        {
            Type = ProblemObjectTypes.Certificate, IsObserved = true,
        },
        new(ProblemKinds.FormatOld, ObjectKind.Other, Warning, 10, "cluster.format_is_blocked",
            "Remove the obstacle that the problem names. Remove --format when you no longer need to downgrade.")
        {
            Page = "/topology", LowerIsWorse = true,
        },
        new(ProblemKinds.BackupOld, ObjectKind.Other, Warning, 0, "backup.age_hours > 24",
            "Take a backup now, and schedule one every 12 hours.")
        {
            Page = "/backups",
        },
        new(ProblemKinds.ArchiveBehind, ObjectKind.Process, Warning, 60, "archive.is_behind",
            "Check the database. Buffered history is written after it recovers.")
        {
            NeedsWrites = true,
        },
        new(ProblemKinds.ChannelFailing, ObjectKind.Process, Warning, 5, "channel.is_failing",
            "Check the channel's address, then send a test notification.")
        {
            Type = ProblemObjectTypes.Channel, IsObserved = true,
        },
        new(ProblemKinds.MonitoringFailed, ObjectKind.Process, Warning, 0, "monitoring.has_failed",
            "Read the error in the gateway's log. The gateway retries the task automatically.")
        {
            Type = ProblemObjectTypes.Task, IsObserved = true,
        },
        new(ProblemKinds.RecordUnreadable, ObjectKind.Other, Warning, 0, "record.is_unreadable",
            "Upgrade this gateway if a later version wrote it. Otherwise save the object again, or delete the file.")
        {
            Type = ProblemObjectTypes.Record, IsObserved = true,
        },
        new(ProblemKinds.GatewayMissing, ObjectKind.Other, Warning, 120, "gateway.is_missing",
            "Start the gateway or check its network. If it is permanently gone, remove it under Topology.")
        {
            Type = ProblemObjectTypes.Gateway, Facet = SystemFacets.Members, Page = "/topology",
        },
        new(ProblemKinds.GatewayStalled, ObjectKind.Process, Warning, 0, "gateway.was_stalled",
            "Check the CPU and the memory of the gateway's machine.")
        {
            Type = ProblemObjectTypes.Gateway, IsObserved = true, IsDiagnosis = true,
        },
        new(ProblemKinds.GatewayPartitioned, ObjectKind.System, Warning, 10, "system.is_read_only_by_other_gateways",
            "Check the network, the load and the credentials of that gateway.")
        {
            Type = ProblemObjectTypes.Gateway,
        },
        new(ProblemKinds.DocumentsBlocked, ObjectKind.Region, Warning, 5, "collection.blocked_documents > 0",
            "Compare the versions of each document, and choose one.")
        {
            Type = ProblemObjectTypes.Collection, Facet = SystemFacets.Conflicts, Area = AccessAreas.Documents,
            Page = "/conflicts", Series = "sync_conflicts_open", IsDiagnosis = true,
        },
        new(ProblemKinds.RunsStuck, ObjectKind.Other, Warning, 0, "cluster.stuck_runs > 0",
            "Fix the cause of the failed compensation, then resume the run.")
        {
            Page = "/workflows",
        },
        new(ProblemKinds.RunsFailed, ObjectKind.Other, Warning, 0, "workflow.failed_runs > 0",
            "Read the errors of the runs and fix their cause. Then resume the runs or start new ones.")
        {
            Type = ProblemObjectTypes.Workflow, Area = AccessAreas.Workflows, Page = "/workflows",
            Series = "quorate_workflow_failed_runs{workflow}",
        },
        new(ProblemKinds.ElectionVacant, ObjectKind.Other, Warning, 30, "election.hours_since_leader_lost < 24",
            "Start a candidate, and find out why the last leader stopped renewing.")
        {
            Type = ProblemObjectTypes.Election, Facet = SystemFacets.Leaders, Area = AccessAreas.Elections,
            Page = "/elections", Series = "quorate_election_has_leader{election}",
        },
        new(ProblemKinds.TasksUnattended, ObjectKind.Other, Warning, 60, "task_queue.unattended_tasks > 0",
            "Start a worker for the task queue, or cancel the runs.")
        {
            Type = ProblemObjectTypes.TaskQueue, Area = AccessAreas.Workflows, Page = "/task-queues",
            Series = "quorate_task_queue_backlog{task_queue}", NeedsWrites = true, IsDiagnosis = true,
        },
        new(ProblemKinds.LedgerAccountLow, ObjectKind.Other, Warning, 5, "ledger_account.is_low",
            "Transfer credits to the account, or lower its alert threshold.")
        {
            Type = ProblemObjectTypes.LedgerAccount, Area = AccessAreas.Ledger, Page = "/ledger", LowerIsWorse = true,
        },
        new(ProblemKinds.LinkExpired, ObjectKind.Link, Warning, 0, "link.has_expired",
            "Confirm the peer's members, vote to resume the link, and start a relay.")
        {
            Series = "quorate_link_trust_remaining_seconds{link}",
        },
        new(ProblemKinds.LinkStalled, ObjectKind.Link, Warning, 30, "link.state is no_relay, lagging or blocked",
            "Start a relay or read its errors, and check the queues at both ends.")
        {
            Series = "quorate_link_lag_seconds{link}", WorsensTo = [ProblemKinds.LinkExpired, ProblemKinds.LinkFrozen],
        },
        new(ProblemKinds.ApprovalsOpen, ObjectKind.Other, Warning, 0, "cluster.open_approvals > 0",
            "Approve or reject each request within 15 minutes.")
        {
            Page = "/approvals",
        },
    ];
}
