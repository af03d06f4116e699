using System.Diagnostics.Metrics;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>The instruments of the cluster as a whole, and of each node.</summary>
internal sealed class ClusterMeter(ClusterClient cluster, ITopologySource topology) : IInstruments
{
    public void Register(GatedMeter meter)
    {
        meter.CreateObservableCounter(
            "quorate_commands_total", () => cluster.Commands, description: "Committed commands that this gateway has seen since it started.");
        meter.CreateObservableCounter("quorate_reads_total", () => cluster.Reads, description: "Linearizable reads served by this gateway.");
        var writes = meter.CreateHistogram(
            "quorate_write_duration_seconds", "s", "Time from this gateway's proposal of a write to its result.", Prometheus.Latency);
        cluster.WriteLatency.Added += duration => writes.Record(duration.TotalSeconds);
        meter.CreateObservableGauge(
            "quorate_write_p99_seconds", () => cluster.WriteLatency.Figures().P99?.TotalSeconds ?? 0,
            description: "99th percentile of the duration of this gateway's recent writes.");
        meter.CreateObservableGauge("quorate_pending_writes", () => cluster.PendingWrites, description: "Writes in flight at this gateway.");
        meter.CreateObservableGauge(
            "quorate_has_quorum", () => topology.Current.HasQuorum ? 1 : 0, description: "1 while a leader is backed by a majority of voters.");
        meter.CreateObservableGauge(
            "quorate_state_loading", () => cluster.IsReplaying ? 1 : 0,
            description: "1 while this gateway loads the replicated state. The metrics of that state are absent meanwhile.");
        meter.CreateObservableGauge(
            "quorate_fault_tolerance", () => topology.Current.FaultTolerance, description: "Voters that can still fail without losing the quorum.");
        meter.CreateObservableGauge(
            "quorate_state_bytes", () => cluster.Peek(state => state.Bytes), "By", "Size of the replicated state, as counted against the quota.");
        meter.CreateObservableGauge(
            "quorate_quota_bytes", () => cluster.Peek(state => state.Quota.Bytes), "By", "The state quota, or 0 until it is known.");
        State("quorate_keys", state => state.Kv.Count, "Keys in the replicated state.");
        State("quorate_locks", state => state.Locks.Count, "Locks that have holders or waiters.");
        State("quorate_lock_waiters", state => state.Locks.Waiters, "Requests waiting for a lock.");
        State("quorate_messages", state => state.Queues.Length, "Messages in all queues, excluding dead letters.");
        State("quorate_sessions", state => state.Sessions.Count, "Open client sessions.");
        Node("quorate_node_up", node => node.IsSilent ? 0 : 1,
            "1 while the node responds.");
        meter.CreateObservableGauge(
            "quorate_node_condition",
            () => topology.Current.Nodes.SelectMany(Conditions),
            description: "1 for the node's present condition, and 0 for the others.");
        Node("quorate_node_lag_entries", node => node.LagEntries,
            "Entries of the leader's log that the node lacks. Absent if unknown.");
        meter.CreateObservableGauge(
            "quorate_node_lag_seconds",
            () => topology.Current.Nodes.Where(node => node.LagSeconds is not null).Select(TimeLag),
            description: "Age of the oldest entry that the node lacks, or a lower bound after a compaction. Absent if unknown.");
        Node("quorate_node_is_leader", node => node.Role == NodeRoles.Leader ? 1 : 0, "1 while the node is the leader.");
        Node("quorate_node_term", node => Reported(node)?.Term, "The node's current Raft term.");
        Node("quorate_node_commit_index", node => Reported(node)?.CommitIndex, "Highest log index that the node knows to be committed.");
        Node("quorate_node_applied_index", node => Reported(node)?.AppliedIndex, "Highest log index that the node has applied.");
        Node("quorate_node_snapshot_index", node => Reported(node)?.SnapshotIndex, "Last log index in the node's newest snapshot.");
        Node("quorate_node_fsync_p99_seconds", node => (node.FsyncP99Ms ?? 0) / 1000, "99th percentile of the log's fsync time over 10 seconds.");
        Node(
            "quorate_node_clock_ahead_seconds", node => (node.WallClockAheadMs ?? 0) / 1000.0,
            "Offset of the node's wall clock from the majority. Negative means behind.");
        Node("quorate_node_disk_free_bytes", node => node.Disk?.FreeBytes ?? 0, "Free space on the disk of the node's data directory.");
        Node("quorate_node_log_bytes", node => node.Disk?.LogBytes ?? 0, "Size of the node's log segments, including preallocated ones.");
        Node("quorate_node_disk_full", node => node.Disk?.State == DiskStates.Full ? 1 : 0, "1 while the node's disk has no space for new entries.");

        void State(string name, Func<Core.StateMachine.ClusterState, long> value, string description) =>
            meter.CreateObservableGauge(name, () => cluster.Peek(value), description: description);

        void Node(string name, Func<NodeView, double?> value, string description) => meter.CreateObservableGauge(
            name,
            () => topology.Current.Nodes.Where(node => value(node) is not null)
                .Select(node => new Measurement<double>(value(node)!.Value, LabelOf(node))),
            description: description);
    }

    private static KeyValuePair<string, object?> LabelOf(NodeView node) => new("node", node.Id);

    private static NodeView? Reported(NodeView node) => node.IsStatusUnknown ? null : node;

    private static IEnumerable<Measurement<double>> Conditions(NodeView node) => NodeConditions.All.Select(
        condition =>
            new Measurement<double>(node.Condition == condition ? 1 : 0, LabelOf(node), new("condition", condition)));

    /// <summary>For a node that has been down since before a compaction, a bound is all that is ever known.</summary>
    private static Measurement<double> TimeLag(NodeView node) =>
        new Estimate(node.LagSeconds!.Value, node.IsLagAtLeast).ToExportedMeasurement(exportsBound: true, LabelOf(node));
}
