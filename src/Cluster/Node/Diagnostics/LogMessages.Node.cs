namespace Quorate.Node.Diagnostics;

/// <summary>What a node logs about itself. Event ids 1000-1099.</summary>
internal static partial class NodeLog
{
    [LoggerMessage(1000, LogLevel.Information, "Node {Node} started with {Entries} log entries after snapshot {Snapshot}, term {Term}")]
    public static partial void Started(ILogger logger, string node, int entries, long snapshot, long term);

    [LoggerMessage(1001, LogLevel.Information, "Node {Node} is now {Role} in term {Term}, leader {Leader}")]
    public static partial void RoleChanged(ILogger logger, string node, string role, long term, string leader);

    [LoggerMessage(1002, LogLevel.Critical, "Node {Node} is stopping: {Reason}")]
    public static partial void Failed(ILogger logger, string node, string reason);

    [LoggerMessage(1003, LogLevel.Information, "Node {Node} took a snapshot at entry {Index}")]
    public static partial void SnapshotTaken(ILogger logger, string node, long index);

    [LoggerMessage(1004,
        LogLevel.Error, "Node {Node} could not write the snapshot at entry {Index}: {Reason} The log is not compacted, and the node retries every few seconds")]
    public static partial void SnapshotFailed(ILogger logger, string node, long index, string reason);

    [LoggerMessage(1005, LogLevel.Information, "Node {Node} restored the snapshot at entry {Index} from the leader")]
    public static partial void SnapshotRestored(ILogger logger, string node, long index);

    [LoggerMessage(1006, LogLevel.Warning,
        "Node {Node} found snapshot {Snapshot} ahead of or diverging from its log, which ends at {Last}. The log restarts after the snapshot")]
    public static partial void LogReplaced(ILogger logger, string node, long snapshot, long last);

    [LoggerMessage(1007, LogLevel.Information, "The data directory of node {Node} is empty. It is waiting for {Reason}")]
    public static partial void WaitsToArrive(ILogger logger, string node, string reason);

    [LoggerMessage(
        1008, LogLevel.Information, "The data directory of node {Node} is empty and a cluster exists. It joins as {Member}, and votes once it has caught up")]
    public static partial void Joins(ILogger logger, string node, string member);

    [LoggerMessage(1009, LogLevel.Critical, "{Lost} lost their data and are a majority of the {Voters} voters, so no leader can be elected. "
        + "Stop {Node} and force a new cluster from its data (quorate-node refound), or restore a backup")]
    public static partial void MajorityLost(ILogger logger, string node, string lost, int voters);

    [LoggerMessage(1020, LogLevel.Error, "Node {Node} can hold {Limit} MiB of state, but the cluster has {Size} MiB. "
        + "It may run out of memory, and will not become a voter. Give it more memory, or delete data")]
    public static partial void StateTooLarge(ILogger logger, string node, long size, long limit);
}
