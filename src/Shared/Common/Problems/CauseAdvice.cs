namespace Quorate.Common.Problems;

/// <summary>The advice for each of <see cref="SystemCauses"/> and <see cref="NodeCauses"/>.</summary>
internal static class CauseAdvice
{
    private static readonly Dictionary<string, string> Advice = new()
    {
        [NodeCauses.Partitioned] =
            "The node is running. Check the network between it and the other nodes, in both directions.",
        [NodeCauses.NotReachable] = "Check the network between the gateway and the node, and that the node is running.",
        [NodeCauses.LinkBroken] =
            "Check the network between these nodes, in both directions. Do not stop the leader until it is repaired.",
        [NodeCauses.LeaderNotReachable] =
            "Check the network between the gateway and the leader. Meanwhile, use another gateway.",
        [NodeCauses.NoNodeReachable] =
            "Check that the nodes are running, and the network between the gateway and them.",
        [NodeCauses.NotApplying] =
            "Check the CPU and memory of the leader and of the gateway. If the nodes are healthy, use another gateway.",
        [SystemCauses.OutOfMemory] = "Raise maxmemory, or free memory by draining queues and deleting keys.",
        [SystemCauses.SaveFailed] = "Read the Redis log, and fix the disk space or the permissions of its data directory. Writes resume after the next save.",
        [SystemCauses.TooFewReplicas] = "Restore the replicas, or lower min-replicas-to-write.",
        [SystemCauses.ReadOnly] = "Point the clients at the primary. If there is none, restore it or promote a replica.",
        [SystemCauses.ClusterDown] = "Restore the failed primaries, promote their replicas, or assign the uncovered hash slots with redis-cli --cluster fix.",
        [SystemCauses.Loading] = "Wait until Redis has loaded its data set. If this repeats, find out why it restarts.",
        [SystemCauses.Busy] = "End the script with SCRIPT KILL or FUNCTION KILL. If it has written, only SHUTDOWN NOSAVE ends it.",
        [SystemCauses.Paused] = "Wait for the failover to end, or run FAILOVER ABORT. If there is no failover, run CLIENT UNPAUSE.",
        [SystemCauses.TooManyClients] = "Raise maxclients, or find the application that leaks connections.",
        [SystemCauses.NoSpace] = "Compact and defragment etcd, then run etcdctl alarm disarm.",
        [SystemCauses.Evictions] = "Raise maxmemory. Keep locks and queues on a server with the policy noeviction. For a pure cache, silence this alert.",
        [SystemCauses.NoLeader] = "Run patronictl list, and read the members' logs. Start a healthy member, or run patronictl failover.",
        [SystemCauses.NoResponse] = "Start the brokers and controllers that are down. If all are running, check the "
            + "network from the gateway to their advertised listeners.",
        [SystemCauses.RecordsLost] = "Start or add consumers, raise the retention or MAXLEN, and restore the lost records from their source.",
        [SystemCauses.OpenTransaction] = "Find the producer with kafka-transactions.sh describe-producers. Restart it, or "
            + "abort its transaction.",
        [SystemCauses.NeverCommitted] = "Read the consumers' logs, and inspect the first record. If they keep their positions "
            + "outside Kafka, turn the rule off for this group. If they have begun at the end of a quiet topic, the alert "
            + "ends when they commit the next record.",
        [HealthProblems.FailingJobs] = "Inspect the errors, and fix their cause. The library retries the jobs by itself.",
        [SystemCauses.RateLimited] = "Raise the rate limit, or add fewer jobs. If the workers set the limit after errors "
            + "of another service, check that service.",
    };

    /// <summary>Advice that an operator wrote for the rule takes precedence.</summary>
    public static string For(string kind, string advice, string? cause)
    {
        if (ProblemKindInfo.Of(kind).Advice != advice)
        {
            return advice;
        }

        return Advice.GetValueOrDefault(cause ?? "", advice);
    }

    /// <summary>Whether an operator wrote the problem's advice, for a custom rule or in place of the built-in advice.</summary>
    public static bool IsWritten(HealthProblem problem) =>
        problem.Advice != problem.Info.Advice && !Advice.ContainsValue(problem.Advice);
}
