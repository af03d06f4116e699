using Quorate.Gateway.Adapters;
using static System.FormattableString;

namespace Quorate.Gateway.Systems;

/// <summary>What the gateway could read of a system, and can no longer read.</summary>
/// <param name="Parts">Noun phrases, such as "2 queues ('mail', 'video')".</param>
/// <param name="Count">The number of rows and kinds of request.</param>
internal sealed record CoverageLoss(IReadOnlyList<string> Parts, int Count, SystemGap Cause);

/// <summary>
/// Compares each reading of a system with the earlier ones. A row that was read and is now unknown is a loss. So is a
/// request that succeeded and now fails, if no row shows its absence. A limit or a first scan is no failure, and a
/// permission that was never granted has no earlier reading.
/// </summary>
internal sealed class Coverage(PollRequests requests)
{
    private const int NamedRows = 3;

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
        ("DescribeConfigs", "the settings that show rejected writes"),
        ("Range ", "new locks and Patroni clusters"),
        ("LeaseTimeToLive", "the expiry of locks"),
    ];

    private const string CeleryFailures = "the failed tasks of Celery";

    /// <summary>The listed rows that some poll has read.</summary>
    private HashSet<(Type Type, string Id)> _read = [];

    /// <summary>The failures of the last poll that lost no row.</summary>
    private HashSet<SystemGap> _harmless = [];

    /// <summary>The failed and denied requests of the last poll.</summary>
    public IReadOnlyList<SystemGap> Failures { get; private set; } = [];

    /// <returns>Null if nothing is lost, or if an outage that has its own alert explains the loss.</returns>
    public CoverageLoss? Observe(Reading reading)
    {
        var (failed, lostRequests) = requests.EndPoll(reading.At);
        var reported = reading.Gaps.Where(gap => gap.IsDenied || gap.Why == Budget.TimedOut || failed.Contains(gap));
        Failures = [.. reported.Union(lostRequests).Union(failed)];
        var rows = LostRowsOf(reading);
        if (rows.Count == 0)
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

        var hasCelery = reading.Rows.Exists(row => row.Type == JobLibraries.Celery);
        var lost = lostRequests.FindAll(gap => !outage.Explains(gap, isOld: false) && PartOf(gap, hasCelery) is not null);
        if (rows.Count + lost.Count == 0)
        {
            return null;
        }

        var parts = rows.GroupBy(NounOf).Select(Describe).Union(lost.Select(gap => PartOf(gap, hasCelery)!));
        return new([.. parts], rows.Count + lost.Count, rows.Count > 0 ? cause! : lost[0]);
    }

    /// <summary>Other libraries read without scripts if those are denied.</summary>
    private static string? PartOf(SystemGap gap, bool hasCelery)
    {
        var part = Array.Find(Purposes, each => gap.Request.StartsWith(each.Request, StringComparison.Ordinal)).Part;
        return part == CeleryFailures && !hasCelery ? null : part;
    }

    /// <returns>Null for members and replicas, whose absence is an outage.</returns>
    private static string? NounOf(SystemRow row) => row switch
    {
        SystemQueue { Jobs: not null } => "job queue",
        SystemQueue { Type: "topic" } => "topic",
        SystemQueue => "queue",
        SystemLag { Type: "group" } => "consumer group",
        SystemLock => "lock",
        SystemLeader => "leader",
        _ => null,
    };

    private static string Describe(IGrouping<string?, SystemRow> rows)
    {
        var count = rows.Count();
        var names = string.Join(", ", rows.Take(NamedRows).Select(row => $"'{row.Name}'"));
        var more = count > NamedRows ? ", …" : "";
        return Invariant($"{count:N0} {rows.Key}{(count == 1 ? "" : "s")} ({names}{more})");
    }

    /// <summary>A job queue with a denied key stays listed, without the count of that key.</summary>
    private static bool IsUnread(SystemRow row) => row.State == SystemStates.Unknown
        || row is SystemQueue { Jobs: { ReadOnlyReason: not null } and ({ Ready: null } or { Failed: null }) };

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
            _lacksLeader = reading.Rows.OfType<SystemLeader>().Any(IsUnavailable);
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
            row.State == SystemStates.Leaderless || row.RejectsWrites is not null || _unreachable.Contains(row.Leader ?? "");
    }
}
