# Generated from the gateway's rules by DeployFilesTests. The gateway waits before it counts a problem, so these need no "for".
groups:
  - name: quorate
    rules:
      - alert: quorate_no_quorum
        expr: max without (instance, pod) (quorate_problems{kind="no_quorum"} > 0)
        annotations:
          condition: "not cluster.has_quorum"
          description: "Start the voters that are away, or mend the network to them; the cluster goes on by itself."
          runbook: "docs/operations/runbook.md#no_quorum"
      - alert: quorate_quota_full
        expr: max without (instance, pod) (quorate_problems{kind="quota_full"} > 0)
        annotations:
          condition: "state.level is full"
          description: "Delete what is not needed, or give every node more memory."
          runbook: "docs/operations/runbook.md#quota_full"
      - alert: quorate_disk_full
        expr: max without (instance, pod) (quorate_problems{kind="disk_full"} > 0)
        annotations:
          condition: "node.disk is full"
          description: "Free space in its data directory; the node goes on by itself."
          runbook: "docs/operations/runbook.md#disk_full"
      - alert: quorate_queue_full
        expr: max without (instance, pod) (quorate_problems{kind="queue_full"} > 0)
        annotations:
          condition: "queue.percent_of_limit >= 90"
          description: "Start more consumers, raise its limits, or purge it."
          runbook: "docs/operations/runbook.md#queue_full"
      - alert: quorate_queue_abandoned
        expr: max without (instance, pod) (quorate_problems{kind="queue_abandoned"} > 0)
        annotations:
          condition: "queue.unattended_messages >= 100000"
          description: "Start a consumer, or purge the queue, before it uses up the quota."
          runbook: "docs/operations/runbook.md#queue_abandoned"
      - alert: quorate_glass_broken
        expr: max without (instance, pod) (quorate_problems{kind="glass_broken"} > 0)
        annotations:
          condition: "account.has_broken_glass"
          description: "See in the audit what is done. If there is no emergency, take the role away."
          runbook: "docs/operations/runbook.md#glass_broken"
      - alert: quorate_system_conflict
        expr: max without (instance, pod) (quorate_problems{kind="system_conflict"} > 0)
        annotations:
          condition: "system.has_conflict"
          description: "Decide which of them is right, and stop or demote the other."
          runbook: "docs/operations/runbook.md#system_conflict"
      - alert: quorate_no_spare_voter
        expr: max without (instance, pod) (quorate_problems{kind="no_spare_voter"} > 0)
        annotations:
          condition: "not cluster.has_spare_voter"
          description: "Bring the missing voter back, or add another."
          runbook: "docs/operations/runbook.md#no_spare_voter"
      - alert: quorate_node_away
        expr: max without (instance, pod) (quorate_problems{kind="node_away"} > 0)
        annotations:
          condition: "node.health is unreachable, stopped or isolated"
          description: "Start it, check its network, or remove it if it is gone for good."
          runbook: "docs/operations/runbook.md#node_away"
      - alert: quorate_leaders_lost
        expr: max without (instance, pod) (quorate_problems{kind="leaders_lost"} > 0)
        annotations:
          condition: "cluster.leaders_lost_in_10_minutes >= 3"
          description: "See what the terms have in common: a slow disk, a busy machine, a bad network."
          runbook: "docs/operations/runbook.md#leaders_lost"
      - alert: quorate_disk_low
        expr: max without (instance, pod) (quorate_problems{kind="disk_low"} > 0)
        annotations:
          condition: "node.disk has less than 10 % or four log segments free"
          description: "Free space in its data directory."
          runbook: "docs/operations/runbook.md#disk_low"
      - alert: quorate_quota_near
        expr: max without (instance, pod) (quorate_problems{kind="quota_near"} > 0)
        annotations:
          condition: "state.level is near"
          description: "Delete what is not needed, or give every node more memory."
          runbook: "docs/operations/runbook.md#quota_near"
      - alert: quorate_node_too_small
        expr: max without (instance, pod) (quorate_problems{kind="node_too_small"} > 0)
        annotations:
          condition: "node.is_too_small"
          description: "Give it as much memory as the others have."
          runbook: "docs/operations/runbook.md#node_too_small"
      - alert: quorate_clock_off
        expr: max without (instance, pod) (quorate_problems{kind="clock_off"} > 0)
        annotations:
          condition: "node.clock_off_ms > 1000"
          description: "Set its time service right. Leases do not suffer from it."
          runbook: "docs/operations/runbook.md#clock_off"
      - alert: quorate_queue_unattended
        expr: max without (instance, pod) (quorate_problems{kind="queue_unattended"} > 0)
        annotations:
          condition: "queue.unattended_messages < 100000"
          description: "Start a consumer, or purge the queue."
          runbook: "docs/operations/runbook.md#queue_unattended"
      - alert: quorate_queue_behind
        expr: max without (instance, pod) (quorate_problems{kind="queue_behind"} > 0)
        annotations:
          condition: "queue.messages_behind > 0"
          description: "Start more consumers, or see what keeps them."
          runbook: "docs/operations/runbook.md#queue_behind"
      - alert: quorate_queue_growing
        expr: max without (instance, pod) (quorate_problems{kind="queue_growing"} > 0)
        annotations:
          condition: "queue.messages_while_growing > 0"
          description: "Start more consumers, or slow down who fills it."
          runbook: "docs/operations/runbook.md#queue_growing"
      - alert: quorate_lock_awaited
        expr: max without (instance, pod) (quorate_problems{kind="lock_awaited"} > 0)
        annotations:
          condition: "lock.times_the_usual_hold_or_wait >= 3"
          description: "See whether the holder still works; the lock can be taken from it by force."
          runbook: "docs/operations/runbook.md#lock_awaited"
      - alert: quorate_dead_letters
        expr: max without (instance, pod) (quorate_problems{kind="dead_letters"} > 0)
        annotations:
          condition: "queue.dead_letters > 0"
          description: "Look at one, mend the cause, then redrive them."
          runbook: "docs/operations/runbook.md#dead_letters"
      - alert: quorate_region_away
        expr: max without (instance, pod) (quorate_problems{kind="region_away"} > 0)
        annotations:
          condition: "region.phase is disconnected"
          description: "Check the network to the coordinator; what waits is sent by itself."
          runbook: "docs/operations/runbook.md#region_away"
      - alert: quorate_follower_away
        expr: max without (instance, pod) (quorate_problems{kind="follower_away"} > 0)
        annotations:
          condition: "follower.lag_seconds_while_away > 10"
          description: "Start it, or remove it so that the log does not wait for it."
          runbook: "docs/operations/runbook.md#follower_away"
      - alert: quorate_chunks_damaged
        expr: max without (instance, pod) (quorate_problems{kind="chunks_damaged"} > 0)
        annotations:
          condition: "node.damaged_chunks > 0"
          description: "Check the node's disk."
          runbook: "docs/operations/runbook.md#chunks_damaged"
      - alert: quorate_redis_away
        expr: max without (instance, pod) (quorate_problems{kind="redis_away"} > 0)
        annotations:
          condition: "redis.state is down"
          description: "Check Redis; what it missed is written once it is back."
          runbook: "docs/operations/runbook.md#redis_away"
      - alert: quorate_region_behind
        expr: max without (instance, pod) (quorate_problems{kind="region_behind"} > 0)
        annotations:
          condition: "region.lag_seconds > 30"
          description: "It catches up by itself; see what takes the time."
          runbook: "docs/operations/runbook.md#region_behind"
      - alert: quorate_follower_behind
        expr: max without (instance, pod) (quorate_problems{kind="follower_behind"} > 0)
        annotations:
          condition: "follower.lag_seconds > 30"
          description: "It catches up by itself; see what takes the time."
          runbook: "docs/operations/runbook.md#follower_behind"
      - alert: quorate_system_away
        expr: max without (instance, pod) (quorate_problems{kind="system_away"} > 0)
        annotations:
          condition: "system.freshness is down or denied"
          description: "Check the system, its network and the credentials."
          runbook: "docs/operations/runbook.md#system_away"
      - alert: quorate_system_degraded
        expr: max without (instance, pod) (quorate_problems{kind="system_degraded"} > 0)
        annotations:
          condition: "system.troubled_members_and_leaders > 0"
          description: "Bring the missing broker, server or member back."
          runbook: "docs/operations/runbook.md#system_degraded"
      - alert: quorate_reader_stuck
        expr: max without (instance, pod) (quorate_problems{kind="reader_stuck"} > 0)
        annotations:
          condition: "reader.behind_while_stuck > 0"
          description: "Start its consumers, or look at the message that it stands at."
          runbook: "docs/operations/runbook.md#reader_stuck"
      - alert: quorate_reader_behind
        expr: max without (instance, pod) (quorate_problems{kind="reader_behind"} > 0)
        annotations:
          condition: "reader.lag_seconds > 300"
          description: "Start more consumers, or see what keeps them."
          runbook: "docs/operations/runbook.md#reader_behind"
      - alert: quorate_log_untrimmed
        expr: max without (instance, pod) (quorate_problems{kind="log_untrimmed"} > 0)
        annotations:
          condition: "not engine.is_trimmed"
          description: "Allow the gateway to write snapshots and delete records there."
          runbook: "docs/operations/runbook.md#log_untrimmed"
      - alert: quorate_certificate_ending
        expr: max without (instance, pod) (quorate_problems{kind="certificate_ending"} > 0)
        annotations:
          condition: "certificate.days_left < 14"
          description: "Put a new one into its directory; it is read without a restart."
          runbook: "docs/operations/runbook.md#certificate_ending"
      - alert: quorate_backup_old
        expr: max without (instance, pod) (quorate_problems{kind="backup_old"} > 0)
        annotations:
          condition: "backup.age_hours > 24"
          description: "Download one, and have a job do so each day."
          runbook: "docs/operations/runbook.md#backup_old"
      - alert: quorate_archive_behind
        expr: max without (instance, pod) (quorate_problems{kind="archive_behind"} > 0)
        annotations:
          condition: "archive.is_behind"
          description: "Check the database. What waits in the buffer is written once it is back."
          runbook: "docs/operations/runbook.md#archive_behind"
      - alert: quorate_channel_failing
        expr: max without (instance, pod) (quorate_problems{kind="channel_failing"} > 0)
        annotations:
          condition: "channel.is_failing"
          description: "Check its address, then send a test."
          runbook: "docs/operations/runbook.md#channel_failing"
      - alert: quorate_runs_stuck
        expr: max without (instance, pod) (quorate_problems{kind="runs_stuck"} > 0)
        annotations:
          condition: "cluster.stuck_runs > 0"
          description: "Mend what the compensation failed on, then resume the run."
          runbook: "docs/operations/runbook.md#runs_stuck"
      - alert: quorate_approvals_open
        expr: max without (instance, pod) (quorate_problems{kind="approvals_open"} > 0)
        annotations:
          condition: "cluster.open_approvals > 0"
          description: "Agree or refuse within 15 minutes."
          runbook: "docs/operations/runbook.md#approvals_open"
      - alert: quorate_deletions_held
        expr: max without (instance, pod) (quorate_problems{kind="deletions_held"} > 0)
        annotations:
          condition: "region.held_deletions > 0"
          description: "Release or refuse them."
          runbook: "docs/operations/runbook.md#deletions_held"
      - alert: quorate_conflicts_open
        expr: max without (instance, pod) (quorate_problems{kind="conflicts_open"} > 0)
        annotations:
          condition: "region.open_conflicts > 0"
          description: "Choose a version of each."
          runbook: "docs/operations/runbook.md#conflicts_open"
      - alert: quorate_disk_slow
        expr: max without (instance, pod) (quorate_problems{kind="disk_slow"} > 0)
        annotations:
          condition: "node.fsync_p99_ms > 100"
          description: "See what else uses the disk. Nobody waits for it while a majority is faster."
          runbook: "docs/operations/runbook.md#disk_slow"
      - alert: quorate_chunks_missing
        expr: max without (instance, pod) (quorate_problems{kind="chunks_missing"} > 0)
        annotations:
          condition: "node.missing_chunks > 0"
          description: "See whether the nodes that have them are up."
          runbook: "docs/operations/runbook.md#chunks_missing"
  - name: quorate-availability
    rules:
      - alert: quorate_gateway_down
        expr: up{job=~".*quorate.*"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          description: "Prometheus cannot scrape this gateway. Check the process, its certificate and the token."
      - alert: quorate_all_gateways_down
        expr: max without (instance, pod) (up{job=~".*quorate.*"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          description: "Prometheus cannot scrape any gateway, so no other Quorate alert can fire. Check the gateways and the token."
      - alert: quorate_metrics_absent
        expr: absent(quorate_problems)
        for: 5m
        labels: { severity: critical }
        annotations:
          description: "Prometheus has no metrics from Quorate. Check that the gateways run and that the scrape job finds them."
