# Generated from the gateway's rules by DeployFilesTests. The gateway waits before it counts a problem, so these need no "for".
# Each alert names its system and object. An alert with the label overflow="true" counts the objects beyond the first 50.
# Where only the count arrives, as through OTLP, an alert fires without these labels.
groups:
  - name: quorate
    rules:
      - alert: quorate_no_quorum
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="no_quorum"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="no_quorum"} > 0)
        annotations:
          summary: "no_quorum{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "not cluster.has_quorum"
          description: "Start the stopped voters or restore the network to them. The cluster then recovers automatically."
          runbook: "docs/operations/runbook.md#no_quorum"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_double_signing
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="double_signing"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="double_signing"} > 0)
        annotations:
          summary: "double_signing{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "member.has_signed_twice"
          description: "Contact the member's organization. Vote to replace its key or to remove it."
          runbook: "docs/operations/runbook.md#double_signing"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_member_slashed
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="member_slashed"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="member_slashed"} > 0)
        annotations:
          summary: "member_slashed{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "member.hours_since_slashing < 24"
          description: "Contact the member's organization. Admit it again only with a new key, after it has found the cause."
          runbook: "docs/operations/runbook.md#member_slashed"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_state_diverged
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="state_diverged"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="state_diverged"} > 0)
        annotations:
          summary: "state_diverged{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "member.has_diverged"
          description: "Have the member check its release and hardware, and rebuild its state. If it diverges again, vote to remove it."
          runbook: "docs/operations/runbook.md#state_diverged"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_anchor_conflict
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="anchor_conflict"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="anchor_conflict"} > 0)
        annotations:
          summary: "anchor_conflict{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "anchoring.has_conflict"
          description: "The history was rewritten or rolled back. Keep the data directories, and inform the parties that rely on the anchors."
          runbook: "docs/operations/runbook.md#anchor_conflict"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_quota_full
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="quota_full"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="quota_full"} > 0)
        annotations:
          summary: "quota_full{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "state.level is full"
          description: "Delete unneeded data, or give every node more memory."
          runbook: "docs/operations/runbook.md#quota_full"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_disk_full
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="disk_full"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="disk_full"} > 0)
        annotations:
          summary: "disk_full{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "node.disk is full"
          description: "Free up space in the node's data directory. The node then resumes automatically."
          runbook: "docs/operations/runbook.md#disk_full"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_queue_full
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="queue_full"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="queue_full"} > 0)
        annotations:
          summary: "queue_full{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "queue.percent_of_limit >= 90"
          description: "Start more consumers, raise the queue's limits, or purge the queue."
          runbook: "docs/operations/runbook.md#queue_full"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_queue_abandoned
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="queue_abandoned"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="queue_abandoned"} > 0)
        annotations:
          summary: "queue_abandoned{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "queue.unattended_messages >= 100000"
          description: "Start a consumer or purge the queue before it exhausts the quota."
          runbook: "docs/operations/runbook.md#queue_abandoned"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_glass_broken
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="glass_broken"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="glass_broken"} > 0)
        annotations:
          summary: "glass_broken{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "account.has_broken_glass"
          description: "Review the account's actions in the audit log. If there is no emergency, revoke the role."
          runbook: "docs/operations/runbook.md#glass_broken"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_link_frozen
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="link_frozen"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="link_frozen"} > 0)
        annotations:
          summary: "link_frozen{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "link.is_frozen"
          description: "Contact the peer's members. Then vote to resume or close the link."
          runbook: "docs/operations/runbook.md#link_frozen"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_system_conflict
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="system_conflict"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="system_conflict"} > 0)
        annotations:
          summary: "system_conflict{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "system.has_conflict"
          description: "Decide which primary or owner is correct, and stop or demote the other."
          runbook: "docs/operations/runbook.md#system_conflict"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_system_away
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="system_away"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="system_away"} > 0)
        annotations:
          summary: "system_away{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "system.freshness is down or denied"
          description: "Check the system, its network and the credentials."
          runbook: "docs/operations/runbook.md#system_away"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_no_spare_voter
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="no_spare_voter"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="no_spare_voter"} > 0)
        annotations:
          summary: "no_spare_voter{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "not cluster.has_spare_voter"
          description: "Restore the failed voter, or add another voter."
          runbook: "docs/operations/runbook.md#no_spare_voter"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_node_away
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="node_away"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="node_away"} > 0)
        annotations:
          summary: "node_away{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "node.health is unreachable, stopped or isolated"
          description: "Start the node or check its network. If the node is permanently lost, remove it."
          runbook: "docs/operations/runbook.md#node_away"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_node_behind
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="node_behind"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="node_behind"} > 0)
        annotations:
          summary: "node_behind{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "node.condition is behind"
          description: "Check the node's disk and CPU, and the bandwidth from the leader. Do not stop other voters until it has caught up."
          runbook: "docs/operations/runbook.md#node_behind"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_member_missing_votes
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="member_missing_votes"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="member_missing_votes"} > 0)
        annotations:
          summary: "member_missing_votes{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "member.is_connected_and_not_voting"
          description: "Have the member check its log, disk and load. If it does not resume, vote to remove it."
          runbook: "docs/operations/runbook.md#member_missing_votes"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_stake_unweighted
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="stake_unweighted"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="stake_unweighted"} > 0)
        annotations:
          summary: "stake_unweighted{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "cluster.has_too_few_members_for_stake"
          description: "Admit members until there are at least four."
          runbook: "docs/operations/runbook.md#stake_unweighted"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_leaders_lost
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="leaders_lost"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="leaders_lost"} > 0)
        annotations:
          summary: "leaders_lost{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "cluster.leaders_lost_in_10_minutes >= 3"
          description: "Check the former leaders for a slow disk, an overloaded machine or an unreliable network."
          runbook: "docs/operations/runbook.md#leaders_lost"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_disk_low
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="disk_low"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="disk_low"} > 0)
        annotations:
          summary: "disk_low{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "node.disk has less than 10 % or four log segments free"
          description: "Free up space in the node's data directory."
          runbook: "docs/operations/runbook.md#disk_low"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_quota_near
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="quota_near"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="quota_near"} > 0)
        annotations:
          summary: "quota_near{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "state.level is near"
          description: "Delete unneeded data, or give every node more memory."
          runbook: "docs/operations/runbook.md#quota_near"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_node_too_small
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="node_too_small"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="node_too_small"} > 0)
        annotations:
          summary: "node_too_small{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "node.is_too_small"
          description: "Give the node as much memory as the other nodes."
          runbook: "docs/operations/runbook.md#node_too_small"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_clock_off
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="clock_off"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="clock_off"} > 0)
        annotations:
          summary: "clock_off{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "node.clock_off_ms > 1000"
          description: "Fix time synchronization on the machine. Leases are not affected."
          runbook: "docs/operations/runbook.md#clock_off"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_time_ahead
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="time_ahead"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="time_ahead"} > 0)
        annotations:
          summary: "time_ahead{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "cluster.time_ahead_seconds > 60"
          description: "Check this gateway's clock, then follow the runbook. Leases are not affected."
          runbook: "docs/operations/runbook.md#time_ahead"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_queue_unattended
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="queue_unattended"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="queue_unattended"} > 0)
        annotations:
          summary: "queue_unattended{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "queue.unattended_messages < 100000"
          description: "Start a consumer or purge the queue."
          runbook: "docs/operations/runbook.md#queue_unattended"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_queue_behind
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="queue_behind"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="queue_behind"} > 0)
        annotations:
          summary: "queue_behind{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "queue.messages_behind > 0"
          description: "Start more consumers, or find out why they are slow."
          runbook: "docs/operations/runbook.md#queue_behind"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_queue_growing
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="queue_growing"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="queue_growing"} > 0)
        annotations:
          summary: "queue_growing{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "queue.messages_while_growing > 0"
          description: "Start more consumers, or throttle the producers."
          runbook: "docs/operations/runbook.md#queue_growing"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_message_stuck
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="message_stuck"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="message_stuck"} > 0)
        annotations:
          summary: "message_stuck{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "queue.visibility_timeouts_in_flight >= 20"
          description: "Restart the consumer if its handler hangs. If the work takes that long, raise the queue's visibility timeout."
          runbook: "docs/operations/runbook.md#message_stuck"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_queue_paused
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="queue_paused"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="queue_paused"} > 0)
        annotations:
          summary: "queue_paused{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "queue.ready_while_paused > 0"
          description: "Resume the queue, or silence this alert while the pause is intended."
          runbook: "docs/operations/runbook.md#queue_paused"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_lock_awaited
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="lock_awaited"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="lock_awaited"} > 0)
        annotations:
          summary: "lock_awaited{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "lock.times_the_usual_hold_or_wait >= 3"
          description: "Check whether the holder is still working. If it is not, force-release the lock."
          runbook: "docs/operations/runbook.md#lock_awaited"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_dead_letters
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="dead_letters"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="dead_letters"} > 0)
        annotations:
          summary: "dead_letters{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "queue.dead_letters > 0"
          description: "Inspect a dead letter, fix the cause, and redrive the messages."
          runbook: "docs/operations/runbook.md#dead_letters"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_region_away
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="region_away"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="region_away"} > 0)
        annotations:
          summary: "region_away{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "region.phase is disconnected"
          description: "Check the network to the coordinator. Pending changes are sent automatically after the region reconnects."
          runbook: "docs/operations/runbook.md#region_away"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_follower_away
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="follower_away"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="follower_away"} > 0)
        annotations:
          summary: "follower_away{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "follower.lag_seconds_while_away > 10"
          description: "Start the read replica, or remove it so that the change log can be trimmed."
          runbook: "docs/operations/runbook.md#follower_away"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_chunks_damaged
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="chunks_damaged"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="chunks_damaged"} > 0)
        annotations:
          summary: "chunks_damaged{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "node.damaged_chunks > 0"
          description: "Check the node's disk."
          runbook: "docs/operations/runbook.md#chunks_damaged"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_redis_away
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="redis_away"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="redis_away"} > 0)
        annotations:
          summary: "redis_away{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "redis.state is down"
          description: "Check Redis. Missed writes are applied after it recovers."
          runbook: "docs/operations/runbook.md#redis_away"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_region_behind
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="region_behind"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="region_behind"} > 0)
        annotations:
          summary: "region_behind{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "region.lag_seconds > 30"
          description: "Replication catches up automatically. Check the network and the load if the lag persists."
          runbook: "docs/operations/runbook.md#region_behind"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_follower_behind
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="follower_behind"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="follower_behind"} > 0)
        annotations:
          summary: "follower_behind{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "follower.lag_seconds > 30"
          description: "Replication catches up automatically. Check the network and the load if the lag persists."
          runbook: "docs/operations/runbook.md#follower_behind"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_system_degraded
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="system_degraded"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="system_degraded"} > 0)
        annotations:
          summary: "system_degraded{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "system.troubled_members_and_leaders > 0"
          description: "Restore the failed broker, server or member."
          runbook: "docs/operations/runbook.md#system_degraded"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_system_unreadable
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="system_unreadable"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="system_unreadable"} > 0)
        annotations:
          summary: "system_unreadable{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "system.unreadable_parts > 0"
          description: "Restore the permission, or find out why the request fails. If the change is intended, remove the system and add it again."
          runbook: "docs/operations/runbook.md#system_unreadable"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_reader_stuck
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="reader_stuck"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="reader_stuck"} > 0)
        annotations:
          summary: "reader_stuck{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "reader.behind_while_stuck > 0"
          description: "Start the group's consumers, or inspect the message at its current position."
          runbook: "docs/operations/runbook.md#reader_stuck"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_reader_behind
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="reader_behind"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="reader_behind"} > 0)
        annotations:
          summary: "reader_behind{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "reader.lag_seconds > 300"
          description: "Start more consumers, or find out why they are slow."
          runbook: "docs/operations/runbook.md#reader_behind"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_jobs_unattended
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="jobs_unattended"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="jobs_unattended"} > 0)
        annotations:
          summary: "jobs_unattended{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "job_queue.ready_without_workers > 0"
          description: "Start a worker for the queue."
          runbook: "docs/operations/runbook.md#jobs_unattended"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_jobs_growing
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="jobs_growing"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="jobs_growing"} > 0)
        annotations:
          summary: "jobs_growing{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "job_queue.ready_while_growing > 0"
          description: "Resume the queue if it is paused. Otherwise start more workers, or throttle the producers."
          runbook: "docs/operations/runbook.md#jobs_growing"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_jobs_behind
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="jobs_behind"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="jobs_behind"} > 0)
        annotations:
          summary: "jobs_behind{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "job_queue.wait_seconds > 300"
          description: "Check that workers are running. Start more of them, or find out why they are slow."
          runbook: "docs/operations/runbook.md#jobs_behind"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_jobs_failed
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="jobs_failed"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="jobs_failed"} > 0)
        annotations:
          summary: "jobs_failed{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "job_queue.failed > 0"
          description: "Inspect the errors, fix their cause, and retry or delete the jobs."
          runbook: "docs/operations/runbook.md#jobs_failed"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_jobs_paused
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="jobs_paused"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="jobs_paused"} > 0)
        annotations:
          summary: "jobs_paused{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "job_queue.ready_while_paused > 0"
          description: "Resume the queue, or silence this alert while the pause is intended."
          runbook: "docs/operations/runbook.md#jobs_paused"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_log_untrimmed
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="log_untrimmed"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="log_untrimmed"} > 0)
        annotations:
          summary: "log_untrimmed{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "not engine.is_trimmed"
          description: "Allow the gateway to write snapshots and delete records in the log backend."
          runbook: "docs/operations/runbook.md#log_untrimmed"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_anchoring_failed
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="anchoring_failed"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="anchoring_failed"} > 0)
        annotations:
          summary: "anchoring_failed{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "anchoring.is_failing"
          description: "Check the chain's endpoint and the account's balance. Anchoring then resumes automatically."
          runbook: "docs/operations/runbook.md#anchoring_failed"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_certificate_ending
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="certificate_ending"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="certificate_ending"} > 0)
        annotations:
          summary: "certificate_ending{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "certificate.days_left < 14"
          description: "Put a renewed certificate in the same directory. It is loaded without a restart."
          runbook: "docs/operations/runbook.md#certificate_ending"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_format_old
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="format_old"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="format_old"} > 0)
        annotations:
          summary: "format_old{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "cluster.format_is_blocked"
          description: "Remove the obstacle that the problem names. Remove --format when you no longer need to downgrade."
          runbook: "docs/operations/runbook.md#format_old"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_backup_old
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="backup_old"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="backup_old"} > 0)
        annotations:
          summary: "backup_old{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "backup.age_hours > 24"
          description: "Take a backup now, and schedule one every 12 hours."
          runbook: "docs/operations/runbook.md#backup_old"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_archive_behind
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="archive_behind"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="archive_behind"} > 0)
        annotations:
          summary: "archive_behind{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "archive.is_behind"
          description: "Check the database. Buffered history is written after it recovers."
          runbook: "docs/operations/runbook.md#archive_behind"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_channel_failing
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="channel_failing"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="channel_failing"} > 0)
        annotations:
          summary: "channel_failing{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "channel.is_failing"
          description: "Check the channel's address, then send a test notification."
          runbook: "docs/operations/runbook.md#channel_failing"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_monitoring_failed
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="monitoring_failed"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="monitoring_failed"} > 0)
        annotations:
          summary: "monitoring_failed{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "monitoring.has_failed"
          description: "Read the error in the gateway's log. The gateway retries the task automatically."
          runbook: "docs/operations/runbook.md#monitoring_failed"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_record_unreadable
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="record_unreadable"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="record_unreadable"} > 0)
        annotations:
          summary: "record_unreadable{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "record.is_unreadable"
          description: "Upgrade this gateway if a later version wrote it. Otherwise save the object again, or delete the file."
          runbook: "docs/operations/runbook.md#record_unreadable"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_gateway_missing
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="gateway_missing"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="gateway_missing"} > 0)
        annotations:
          summary: "gateway_missing{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "gateway.is_missing"
          description: "Start the gateway or check its network. If it is permanently gone, remove it under Topology."
          runbook: "docs/operations/runbook.md#gateway_missing"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_gateway_stalled
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="gateway_stalled"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="gateway_stalled"} > 0)
        annotations:
          summary: "gateway_stalled{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "gateway.was_stalled"
          description: "Check the CPU and the memory of the gateway's machine."
          runbook: "docs/operations/runbook.md#gateway_stalled"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_gateway_partitioned
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="gateway_partitioned"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="gateway_partitioned"} > 0)
        annotations:
          summary: "gateway_partitioned{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "system.is_read_only_by_other_gateways"
          description: "Check the network, the load and the credentials of that gateway."
          runbook: "docs/operations/runbook.md#gateway_partitioned"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_documents_blocked
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="documents_blocked"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="documents_blocked"} > 0)
        annotations:
          summary: "documents_blocked{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "collection.blocked_documents > 0"
          description: "Compare the versions of each document, and choose one."
          runbook: "docs/operations/runbook.md#documents_blocked"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_runs_stuck
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="runs_stuck"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="runs_stuck"} > 0)
        annotations:
          summary: "runs_stuck{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "cluster.stuck_runs > 0"
          description: "Fix the cause of the failed compensation, then resume the run."
          runbook: "docs/operations/runbook.md#runs_stuck"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_runs_failed
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="runs_failed"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="runs_failed"} > 0)
        annotations:
          summary: "runs_failed{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "workflow.failed_runs > 0"
          description: "Read the errors of the runs and fix their cause. Then resume the runs or start new ones."
          runbook: "docs/operations/runbook.md#runs_failed"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_election_vacant
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="election_vacant"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="election_vacant"} > 0)
        annotations:
          summary: "election_vacant{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "election.hours_since_leader_lost < 24"
          description: "Start a candidate, and find out why the last leader stopped renewing."
          runbook: "docs/operations/runbook.md#election_vacant"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_tasks_unattended
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="tasks_unattended"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="tasks_unattended"} > 0)
        annotations:
          summary: "tasks_unattended{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "task_queue.unattended_tasks > 0"
          description: "Start a worker for the task queue, or cancel the runs."
          runbook: "docs/operations/runbook.md#tasks_unattended"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_ledger_account_low
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="ledger_account_low"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="ledger_account_low"} > 0)
        annotations:
          summary: "ledger_account_low{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "ledger_account.is_low"
          description: "Transfer credits to the account, or lower its alert threshold."
          runbook: "docs/operations/runbook.md#ledger_account_low"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_link_expired
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="link_expired"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="link_expired"} > 0)
        annotations:
          summary: "link_expired{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "link.has_expired"
          description: "Confirm the peer's members, vote to resume the link, and start a relay."
          runbook: "docs/operations/runbook.md#link_expired"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_link_stalled
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="link_stalled"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="link_stalled"} > 0)
        annotations:
          summary: "link_stalled{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "link.state is no_relay, lagging or blocked"
          description: "Start a relay or read its errors, and check the queues at both ends."
          runbook: "docs/operations/runbook.md#link_stalled"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_approvals_open
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="approvals_open"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="approvals_open"} > 0)
        annotations:
          summary: "approvals_open{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "cluster.open_approvals > 0"
          description: "Approve or reject each request within 15 minutes."
          runbook: "docs/operations/runbook.md#approvals_open"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_deletions_held
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="deletions_held"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="deletions_held"} > 0)
        annotations:
          summary: "deletions_held{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "region.held_deletions > 0"
          description: "Apply or reject the held deletions."
          runbook: "docs/operations/runbook.md#deletions_held"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_conflicts_open
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="conflicts_open"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="conflicts_open"} > 0)
        annotations:
          summary: "conflicts_open{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "region.open_conflicts > 0"
          description: "Resolve each conflict by choosing a version."
          runbook: "docs/operations/runbook.md#conflicts_open"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_disk_slow
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="disk_slow"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="disk_slow"} > 0)
        annotations:
          summary: "disk_slow{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "node.fsync_p99_ms > 100"
          description: "Check what else is using the disk. Writes are not delayed while a majority of voters is faster."
          runbook: "docs/operations/runbook.md#disk_slow"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_chunks_missing
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="chunks_missing"} or ignoring (system, object, source, overflow, runbook_url)
          quorate_problems{kind="chunks_missing"} > 0)
        annotations:
          summary: "chunks_missing{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
          condition: "node.missing_chunks > 0"
          description: "Check that the nodes that store these chunks are running."
          runbook: "docs/operations/runbook.md#chunks_missing"
          runbook_url: "{{ $labels.runbook_url }}"
      - alert: quorate_custom
        expr: >-
          max without (instance, pod) (quorate_problem_objects{kind="custom"} or ignoring (system, object, source, overflow, runbook_url, rule)
          quorate_problems{kind="custom"} > 0)
        annotations:
          summary: "{{ or $labels.rule `A custom rule` }}{{ with $labels.system }} in {{ . }}{{ end }}{{ with $labels.object }}: {{ . }}{{ end }}{{ with $labels.source }} on {{ . }}{{ end }}{{ if $labels.overflow }}: {{ $value }} more objects{{ end }}"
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
