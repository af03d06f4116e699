using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Rq;

/// <summary>
/// The rate limits of RQ 3, as of one poll. Each keeps the jobs that it holds back in a sorted set, which all queues
/// share. An application can have a limit for each customer, so only some sets are listed and counted job by job.
/// The jobs of any other set count for the queue of its oldest job.
/// </summary>
internal sealed class RqLimiters
{
    public const int MaxListed = 20;

    /// <summary>The jobs of a listed set that are examined to date the wait of each queue.</summary>
    private const int ListedSample = 50;

    /// <summary>More than one, because the oldest job can have expired.</summary>
    private const int UnlistedSample = 2;

    /// <summary>The sets that each poll measures. More would delay the counts of all queues.</summary>
    private const int MaxMeasured = 5000;

    private readonly Dictionary<string, long> _unlisted = [];
    private readonly Dictionary<string, DateTimeOffset> _oldest = [];
    private bool _isCut;

    public static RqLimiters None { get; } = new();

    public JobSet[] Listed { get; private set; } = [];

    public long UnlistedJobsOf(string queue) => _unlisted.GetValueOrDefault(queue);

    public async Task<RqLimiters> ReadAgainAsync(JobStore store, string prefix)
    {
        var keys = await store.MembersAsync(prefix + "rl-keys");
        var sets = keys.Order(StringComparer.Ordinal).Take(MaxMeasured).Select(key => SetOf(prefix, key));
        var replies = await store.ReadEachAsync(sets, set => [set.CountCommand]);
        var sizes = replies.ToDictionary(each => each.Item, each => (long?)each.Replies[0] ?? 0);

        // A set keeps its place while it has jobs, because another one would have to be counted from its start.
        var chosen = sizes.Keys.OrderByDescending(set => sizes[set] > 0 && Listed.Contains(set))
            .ThenByDescending(set => sizes[set]).ThenBy(set => set.Key, StringComparer.Ordinal).Take(MaxListed);
        var next = new RqLimiters
        {
            Listed = [.. chosen.OrderBy(set => set.Key, StringComparer.Ordinal)],
            _isCut = keys.Count > MaxMeasured,
        };
        await next.ReadOldestAsync(store, prefix, sizes);
        return next;
    }

    /// <summary>Adds what the tallies of the listed sets do not show.</summary>
    public JobQueue AddTo(JobQueue queue, DateTimeOffset now)
    {
        if (_isCut)
        {
            var why = $"Only the jobs behind {MaxMeasured} rate limits of RQ are counted.";
            queue = queue with { Gaps = [.. queue.Gaps, new SystemGap(SystemFacets.Queues, why)] };
        }

        if (!_oldest.TryGetValue(queue.Layout.Queue, out var since))
        {
            return queue;
        }

        var row = queue.Row;
        var ready = row.Jobs!.Ready + UnlistedJobsOf(queue.Layout.Queue);
        DateTimeOffset?[] times = [row.OldestAt, since, now];
        row = row with { Depth = ready, OldestAt = ready > 0 ? times.Min() : null };

        // New jobs arrive at the limiter, so the end of the list is not the newest one.
        return queue with { Row = row with { Jobs = row.Jobs! with { Ready = ready } }, LastReadyAt = null };
    }

    private static JobSet SetOf(string prefix, string key) =>
        new(JobStates.Ready, $"{prefix}rl:{key}:rate_limited", JobSetKind.SortedSet) { IsShared = true };

    private async Task ReadOldestAsync(JobStore store, string prefix, Dictionary<JobSet, long> sizes)
    {
        var heads = await store.ReadEachAsync(
            sizes.Keys.Where(set => sizes[set] > 0),
            set => [["ZRANGE", set.Key, 0, (Listed.Contains(set) ? ListedSample : UnlistedSample) - 1]]);
        var entries = heads.SelectMany(
            each => JobData.Strings(each.Replies[0]), (each, id) => (Set: each.Item, Id: id));
        var jobs = await store.ReadEachAsync(
            entries, entry => [["HGET", $"{prefix}job:{entry.Id}", "origin"], ["ZSCORE", entry.Set.Key, entry.Id]]);
        var counted = Listed.ToHashSet();
        foreach (var (entry, replies) in jobs)
        {
            if ((string?)replies[0] is not { } queue || JobData.TimeOf((string?)replies[1]) is not { } since)
            {
                continue;
            }

            if (since <= _oldest.GetValueOrDefault(queue, since))
            {
                _oldest[queue] = since;
            }

            if (counted.Add(entry.Set))
            {
                _unlisted[queue] = UnlistedJobsOf(queue) + sizes[entry.Set];
            }
        }
    }
}
