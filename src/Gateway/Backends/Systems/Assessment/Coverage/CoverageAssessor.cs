using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Coverage;

/// <summary>
/// Compares a reading of a system with the earlier ones. A row that was read and is now unknown is a loss. So is a
/// request that succeeded and now fails, if no row shows its absence. A limit or a first scan is no failure, and a
/// permission that was never granted has no earlier reading. All methods are pure.
/// </summary>
internal static class CoverageAssessor
{
    /// <summary>Longer than a poll waits before it repeats a denied request.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(70);

    public static (CoverageMemory Memory, CoverageAssessment Assessment) Assess(CoverageMemory memory, Reading reading)
    {
        var requests = OutcomesAfter(memory, reading);
        var withdrawn = requests.Values.Where(each => each.IsLostAt(reading.At)).Select(each => each.Failure!).ToList();
        var failures = FailuresOf(reading, withdrawn);
        HashSet<MonitoredRow> read = [];
        List<MonitoredRow> lost = [];
        foreach (var (row, isUnread) in RowsOf(reading))
        {
            if (!isUnread)
            {
                read.Add(row);
            }
            else if (memory.Read.Contains(row) && read.Add(row))
            {
                lost.Add(row);
            }
        }

        var harmless = lost.Count == 0 ? failures.ToHashSet() : memory.Harmless;
        var loss = LossOf(reading, lost, failures, withdrawn, harmless);
        return (new(read, harmless, requests), new(failures, lost.Count > 0, loss));
    }

    /// <summary>A job queue with a denied key stays listed, without the count of that key.</summary>
    public static bool IsUnread(SystemRow row) => row.State == SystemStates.Unknown
        || row is SystemQueue { Jobs: { ReadOnlyReason: not null } and ({ Ready: null } or { Failed: null }) };

    private static Dictionary<SystemRequest, RequestOutcome> OutcomesAfter(CoverageMemory memory, Reading reading)
    {
        var outcomes = memory.Requests.Where(each => reading.At - each.Value.At <= Retention).ToDictionary();
        foreach (var failure in reading.Failures.Where(failure => !failure.IsLoss))
        {
            var hasSucceeded = outcomes.GetValueOrDefault(failure.Request)?.HasSucceeded == true;
            outcomes[failure.Request] = new(reading.At, hasSucceeded, failure);
        }

        foreach (var request in reading.Succeeded)
        {
            outcomes[request] = new(reading.At, HasSucceeded: true, Failure: null);
        }

        return outcomes;
    }

    /// <summary>
    /// In the order of their gaps. A backend also reports denials that fail no request, such as that of a key.
    /// </summary>
    private static List<RequestFailure> FailuresOf(Reading reading, List<RequestFailure> withdrawn)
    {
        var known = withdrawn.Union(reading.Failures).ToList();
        var byGap = known.ToLookup(failure => failure.Gap);
        var reported = reading.Gaps.Where(gap => gap.IsDenied || byGap.Contains(gap))
            .Select(gap => byGap[gap].FirstOrDefault(new RequestFailure(gap.Request, gap)));
        return [.. reported.Union(known)];
    }

    /// <summary>
    /// Members and replicas are left out, because their absence is an outage. So are the partitions of a topic.
    /// </summary>
    private static IEnumerable<(MonitoredRow Row, bool IsUnread)> RowsOf(Reading reading)
    {
        foreach (var row in reading.Rows.Where(row => row is SystemLock or SystemLeader { Type: not "partition" }))
        {
            yield return (new(row is SystemLock ? "lock" : "leader", row.Name, row.Id), IsUnread(row));
        }

        foreach (var queue in reading.Queues.Select(each => each.Counts))
        {
            yield return (new(NounOf(queue), queue.Name, queue.Id) { IsLasting = true }, IsUnread(queue));
        }

        foreach (var group in reading.Readers.Where(reader => reader.IsGroup))
        {
            yield return (new("consumer group", group.Name, group.Id) { IsLasting = true }, group.IsUnread);
        }
    }

    private static string NounOf(SystemQueue queue) => queue switch
    {
        { Jobs: not null } => "job queue",
        { Type: "topic" } => "topic",
        _ => "queue",
    };

    private static CoverageLoss? LossOf(
        Reading reading, List<MonitoredRow> rows, List<RequestFailure> failures, List<RequestFailure> withdrawn,
        IReadOnlySet<RequestFailure> harmless)
    {
        var outage = new Outage(reading);
        var causes = failures.Where(failure => !outage.Explains(failure, harmless.Contains(failure)));
        var cause = rows.Count > 0 ? causes.OrderBy(harmless.Contains).FirstOrDefault() : null;
        var hasCelery = reading.Queues.Exists(IsWatchedCelery);
        var lost = withdrawn.Concat(reading.Failures.Where(failure => failure.IsLoss))
            .Where(failure => PartOf(failure, hasCelery) is not null && !outage.Explains(failure, isOld: false)).ToList();
        List<string> parts = [.. lost.Select(failure => PartOf(failure, hasCelery)!).Distinct()];
        if (cause is not null)
        {
            return new(rows, parts, rows.Count + lost.Count, cause);
        }

        return lost is [var first, ..] ? new([], parts, lost.Count, first) : null;
    }

    private static bool IsWatchedCelery(QueueObservation queue) =>
        queue.Counts is { Type: JobLibraries.Celery, Jobs: { } jobs } && jobs.States.Contains(JobStates.Failed);

    /// <returns>What is missing without a request; null if rows show that, or if nothing is.</returns>
    private static string? PartOf(RequestFailure failure, bool hasCelery) => failure.Request.Command switch
    {
        "SCAN" => "new queues and locks",
        "INFO" => "memory, replicas and rejected writes",
        "CLUSTER NODES" => "the shards",
        "SENTINEL MASTERS" or "SENTINEL REPLICAS" => "Sentinel's view of the servers",
        "CLIENT LIST" => "the workers of job queues",
        "XINFO CONSUMERS" => "the consumers of groups",

        // Other libraries read without scripts if those are denied.
        "EVAL" when hasCelery => "the failed tasks of Celery",
        "ListGroups, DescribeGroups" => "new consumer groups",
        "Range" when failure.Request.Prefix is not null => "the keys under a prefix of its locks or Patroni clusters",
        "LeaseTimeToLive" => "the expiry of locks",
        "Fetch" when failure.IsLoss => "the times of records",
        "DescribeConfigs" when failure.IsLoss => "the settings that show rejected writes",
        _ => null,
    };

    /// <summary>The faults of a reading that <c>system_degraded</c> reports.</summary>
    private sealed class Outage
    {
        private readonly HashSet<string> _unreachable;
        private readonly bool _lacksLeader;

        public Outage(Reading reading)
        {
            var members = reading.Rows.OfType<SystemMember>();
            _unreachable = [.. members.Where(row => row.IsSilent).Select(row => row.Name)];

            // A Patroni cluster is only data in its etcd.
            var leaders = reading.Rows.OfType<SystemLeader>().Where(row => row.Cause != SystemCauses.NoLeader);
            _lacksLeader = leaders.Any(IsUnavailable);
        }

        /// <param name="isOld">Whether the request already failed while all rows were read.</param>
        public bool Explains(RequestFailure failure, bool isOld)
        {
            if (failure.Gap.IsDenied)
            {
                return _lacksLeader && isOld;
            }

            return _lacksLeader || _unreachable.Contains(failure.Request.Server ?? "");
        }

        private bool IsUnavailable(SystemLeader row) =>
            row.State == SystemStates.Leaderless || row.RejectsWrites is not null
            || _unreachable.Contains(row.Leader ?? "");
    }
}
