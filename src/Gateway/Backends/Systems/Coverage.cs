using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Systems;

/// <summary>
/// Compares each reading of a system with the earlier ones. A row that was read and is now unknown is a loss. So is a
/// request that succeeded and now fails, if no row shows its absence. A limit or a first scan is no failure, and a
/// permission that was never granted has no earlier reading.
/// </summary>
internal sealed class Coverage(PollRequests requests)
{
    private const string CeleryFailures = "the failed tasks of Celery";

    /// <summary>What is missing without a request, by the beginning of the request's name.</summary>
    private static readonly (string Request, string Part)[] Purposes =
    [
        ("SCAN ", "new queues and locks"),
        ("INFO ", "memory, replicas and rejected writes"),
        ("CLUSTER NODES ", "the shards"),
        ("SENTINEL ", "Sentinel's view of the servers"),
        ("CLIENT LIST ", "the workers of job queues"),
        ("XINFO CONSUMERS ", "the consumers of groups"),
        ("EVAL ", CeleryFailures),
        ("ListGroups", "new consumer groups"),
        ("Range ", "the keys under a prefix of its locks or Patroni clusters"),
        ("LeaseTimeToLive", "the expiry of locks"),
    ];

    /// <summary>The same for <see cref="Reading.Losses"/>. The permission for such a request depends on its topic.</summary>
    private static readonly Dictionary<string, string> TopicPurposes = new()
    {
        ["Fetch"] = "the times of records",
        ["DescribeConfigs"] = "the settings that show rejected writes",
    };

    /// <summary>The listed rows that some poll has read.</summary>
    private HashSet<(Type Type, string Id)> _read = [];

    /// <summary>The failures of the last poll that lost no row.</summary>
    private HashSet<SystemGap> _harmless = [];

    /// <summary>The failed and denied requests of the last poll.</summary>
    public IReadOnlyList<SystemGap> Failures { get; private set; } = [];

    /// <summary>Whether the last poll lacked a row that an earlier one has read, for whatever reason.</summary>
    public bool HasUnreadRows { get; private set; }

    /// <summary>A job queue with a denied key stays listed, without the count of that key.</summary>
    public static bool IsUnread(SystemRow row) => row.State == SystemStates.Unknown
        || row is SystemQueue { Jobs: { ReadOnlyReason: not null } and ({ Ready: null } or { Failed: null }) };

    /// <returns>Null if nothing is lost, or if an outage that has its own alert explains the loss.</returns>
    public CoverageLoss? Observe(Reading reading)
    {
        var (failed, lostRequests) = requests.EndPoll(reading.At);
        var reported = reading.Gaps.Where(gap => gap.IsDenied || gap.Why == Budget.TimedOut || failed.Contains(gap));
        Failures = [.. reported.Union(lostRequests).Union(failed)];
        var rows = LostRowsOf(reading);
        HasUnreadRows = rows.Count > 0;
        if (!HasUnreadRows)
        {
            _harmless = [.. Failures];
        }

        var outage = new Outage(reading);
        var causes = Failures.Where(gap => !outage.Explains(gap, _harmless.Contains(gap)));
        var cause = causes.OrderBy(_harmless.Contains).FirstOrDefault();
        if (cause is null)
        {
            rows.Clear();
        }

        var hasCelery = reading.Rows.Exists(IsWatchedCelery);
        var lost = lostRequests.Select(gap => (Gap: gap, Part: PartOf(gap, hasCelery)))
            .Concat(reading.Losses.Select(gap => (Gap: gap, Part: TopicPurposes.GetValueOrDefault(gap.Request))))
            .Where(each => each.Part is not null && !outage.Explains(each.Gap, isOld: false)).ToList();
        if (rows.Count + lost.Count == 0)
        {
            return null;
        }

        var parts = rows.GroupBy(NounOf).Select(alike => CoverageLoss.PartOf(alike.Key!, [.. alike]));
        parts = parts.Union(lost.Select(each => each.Part!));
        return new([.. parts], rows.Count + lost.Count, rows.Count > 0 ? cause! : lost[0].Gap);
    }

    private static bool IsWatchedCelery(SystemRow row) =>
        row is SystemQueue { Type: JobLibraries.Celery, Jobs: { } jobs } && jobs.States.Contains(JobStates.Failed);

    /// <summary>Other libraries read without scripts if those are denied.</summary>
    private static string? PartOf(SystemGap gap, bool hasCelery)
    {
        var part = Array.Find(Purposes, each => gap.Request.StartsWith(each.Request, StringComparison.Ordinal)).Part;
        return part == CeleryFailures && !hasCelery ? null : part;
    }

    /// <returns>Null for members and replicas, whose absence is an outage, and for the partitions of a topic.</returns>
    private static string? NounOf(SystemRow row) => row switch
    {
        SystemQueue { Jobs: not null } => "job queue",
        SystemQueue { Type: "topic" } => "topic",
        SystemQueue => "queue",
        SystemLag { Type: "group" } => "consumer group",
        SystemLock => "lock",
        SystemLeader { Type: not "partition" } => "leader",
        _ => null,
    };

    private List<SystemRow> LostRowsOf(Reading reading)
    {
        var earlier = _read;
        _read = [];
        var lost = new List<SystemRow>();
        foreach (var row in reading.Rows.Where(row => NounOf(row) is not null))
        {
            var key = (row.GetType(), row.Id);
            if (!IsUnread(row))
            {
                _read.Add(key);
            }
            else if (earlier.Contains(key) && _read.Add(key))
            {
                lost.Add(row);
            }
        }

        return lost;
    }

    /// <summary>The faults of a reading that <c>system_degraded</c> reports.</summary>
    private sealed class Outage
    {
        private readonly HashSet<string> _unreachable;
        private readonly bool _lacksLeader;

        public Outage(Reading reading)
        {
            var members = reading.Rows.OfType<SystemMember>();
            _unreachable = [.. members.Where(row => row.State == SystemStates.Unreachable).Select(row => row.Name)];
            
            // A Patroni cluster is only data in its etcd.
            var leaders = reading.Rows.OfType<SystemLeader>().Where(row => row.Cause != SystemCauses.NoLeader);
            _lacksLeader = leaders.Any(IsUnavailable);
        }

        /// <param name="isOld">Whether the request already failed while all rows were read.</param>
        public bool Explains(SystemGap gap, bool isOld)
        {
            if (gap.IsDenied)
            {
                return _lacksLeader && isOld;
            }

            return _lacksLeader || _unreachable.Contains(gap.Request.Split(" at ")[^1]);
        }

        private bool IsUnavailable(SystemLeader row) =>
            row.State == SystemStates.Leaderless || row.RejectsWrites is not null
            || _unreachable.Contains(row.Leader ?? "");
    }
}
