using System.Diagnostics.Metrics;
using Quorate.Gateway.Metrics;

namespace Quorate.Gateway.Cluster;

/// <summary>The instruments of the cluster as a whole, and of each node.</summary>
internal sealed class ClusterMeter(ClusterClient cluster, ITopologySource topology) : IInstruments
{
    public void Register(Meter meter)
    {
        meter.CreateObservableCounter("quorate_commands_total", () => cluster.Commands, description: "Commands seen in the committed log since this gateway started.");
        meter.CreateObservableCounter("quorate_reads_total", () => cluster.Reads, description: "Linearizable reads served by this gateway.");
        var writes = meter.CreateHistogram(
            "quorate_write_duration_seconds", "s", "How long writes took, from their proposal by this gateway to their result.", tags: null, Prometheus.Latency);
        cluster.WriteLatency.Added += duration => writes.Record(duration.TotalSeconds);
        meter.CreateObservableGauge("quorate_write_p99_seconds", () => cluster.WriteLatency.Figures().P99?.TotalSeconds ?? 0, description: "99th percentile of this gateway's recent writes.");
        meter.CreateObservableGauge("quorate_pending_writes", () => cluster.PendingWrites, description: "Writes accepted by this gateway and not answered yet.");
        meter.CreateObservableGauge("quorate_has_quorum", () => topology.Current.HasQuorum ? 1 : 0, description: "1 while a leader has a majority of voters behind it.");
        meter.CreateObservableGauge("quorate_fault_tolerance", () => topology.Current.FaultTolerance, description: "Voters that may still fail before writes stop.");
        meter.CreateObservableGauge("quorate_state_bytes", () => topology.Current.State.Bytes, "By", "What the replicated state counts for.");
        meter.CreateObservableGauge("quorate_quota_bytes", () => topology.Current.State.QuotaBytes ?? 0, "By", "What it may count for; 0 before a quota is known.");
        State("quorate_keys", state => state.Kv.Count, "Keys in the replicated state.");
        State("quorate_locks", state => state.Locks.Count, "Locks held or waited for.");
        State("quorate_lock_waiters", state => state.Locks.Waiters, "Requests waiting for a lock.");
        State("quorate_messages", state => state.Queues.Range("").Sum(queue => queue.Length), "Messages in all queues, without dead ones.");
        State("quorate_sessions", state => state.Sessions.Count, "Open client sessions.");
        Node("quorate_node_up", node => node.Role == NodeRoles.Offline ? 0 : 1, "1 while the node answers.");
        Node("quorate_node_is_leader", node => node.Role == NodeRoles.Leader ? 1 : 0, "1 on the node that leads.");
        Node("quorate_node_term", node => node.Term, "Raft term the node is in.");
        Node("quorate_node_commit_index", node => node.CommitIndex, "Highest entry the node knows to be committed.");
        Node("quorate_node_applied_index", node => node.AppliedIndex, "Last entry the node has applied.");
        Node("quorate_node_snapshot_index", node => node.SnapshotIndex, "Last entry contained in the node's newest snapshot.");
        Node("quorate_node_fsync_p99_seconds", node => (node.FsyncP99Ms ?? 0) / 1000, "99th percentile of the log's fsync over ten seconds.");
        Node("quorate_node_clock_ahead_seconds", node => (node.WallClockAheadMs ?? 0) / 1000.0, "How far the node's wall clock is ahead of a majority's; negative: behind.");
        Node("quorate_node_disk_free_bytes", node => node.Disk?.FreeBytes ?? 0, "Bytes free on the disk of the node's data directory.");
        Node("quorate_node_log_bytes", node => node.Disk?.LogBytes ?? 0, "Bytes that the segments of the node's log take, reserved ones included.");
        Node("quorate_node_disk_full", node => node.Disk?.State == DiskStates.Full ? 1 : 0, "1 while the node's disk has no room for new entries.");

        void State(string name, Func<Core.StateMachine.ClusterState, long> value, string description) =>
            meter.CreateObservableGauge(name, () => cluster.Peek(value), description: description);

        void Node(string name, Func<NodeView, double> value, string description) => meter.CreateObservableGauge(
            name,
            () => topology.Current.Nodes.Select(node => new Measurement<double>(value(node), new KeyValuePair<string, object?>("node", node.Id))),
            description: description);
    }
}
