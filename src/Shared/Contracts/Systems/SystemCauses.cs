namespace Quorate.Contracts;

/// <summary>The causes of an attached system's problems. Each has its own advice. Later versions can add causes.</summary>
public static class SystemCauses
{
    /// <summary>Redis rejects writes at <c>maxmemory</c>.</summary>
    public const string OutOfMemory = "out_of_memory";

    /// <summary>Redis rejects writes because it cannot write its snapshot or its append-only file.</summary>
    public const string SaveFailed = "save_failed";

    /// <summary>Redis has fewer healthy replicas than <c>min-replicas-to-write</c>.</summary>
    public const string TooFewReplicas = "too_few_replicas";

    /// <summary>Clients write to a read-only replica, or only replicas are reachable.</summary>
    public const string ReadOnly = "read_only";

    /// <summary>A Redis Cluster has hash slots without a primary, or has lost its majority.</summary>
    public const string ClusterDown = "cluster_down";

    /// <summary>Redis is loading its data set.</summary>
    public const string Loading = "loading";

    /// <summary>A long-running script blocks Redis.</summary>
    public const string Busy = "busy";

    /// <summary>Redis postpones all writes, after <c>CLIENT PAUSE</c> or during a failover.</summary>
    public const string Paused = "paused";

    /// <summary>Redis rejects new connections at <c>maxclients</c>.</summary>
    public const string TooManyClients = "too_many_clients";

    /// <summary>etcd rejects writes because of a NOSPACE alarm.</summary>
    public const string NoSpace = "no_space";

    /// <summary>Redis evicts keys at <c>maxmemory</c>.</summary>
    public const string Evictions = "evictions";

    /// <summary>A Patroni cluster has no leader key.</summary>
    public const string NoLeader = "no_leader";

    /// <summary>Records were deleted before a group read them.</summary>
    public const string RecordsLost = "records_lost";

    /// <summary>A producer's open transaction hides the next records of a partition from <c>read_committed</c> consumers.</summary>
    public const string OpenTransaction = "open_transaction";

    /// <summary>A Kafka group has members and unread records, but no committed offset in the topic.</summary>
    public const string NeverCommitted = "never_committed";

    /// <summary>Kafka lists a broker as running, but the gateway cannot reach it.</summary>
    public const string NoResponse = "no_response";

    /// <summary>A rate limit keeps the jobs of a queue from starting.</summary>
    public const string RateLimited = "rate_limited";

    /// <summary>Whether the memory, clients or persistence of one Redis server explain the fault.</summary>
    internal static bool IsOfServer(string? cause) => cause is OutOfMemory or Evictions or SaveFailed or TooManyClients;
}
