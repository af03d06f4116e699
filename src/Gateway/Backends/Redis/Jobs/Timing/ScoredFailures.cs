using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>
/// The failures of a queue that has its own set with times as scores: Bull, BullMQ and Celery. Each poll reads both
/// ends, because a library that trims the set keeps its size. Only a set that has changed is counted.
/// </summary>
internal sealed class ScoredFailures(JobSet set) : FailureLog
{
    /// <summary>The clocks of workers differ, so a new failure need not be the newest.</summary>
    private const int OverlapSeconds = 5;

    private Ends? _ends;
    private Mark? _mark;

    /// <summary>When the set changed; null once that change is counted.</summary>
    private DateTimeOffset? _changedAt;

    public static async Task ReadAsync(JobStore store, List<ScoredFailures> logs, DateTimeOffset now)
    {
        foreach (var (log, ends) in await store.ReadEachAsync(logs, log => log.EndCommands(now)))
        {
            log.NoteEnds(ends, now);
        }

        // A new wave does not wait for the first counts of other queues.
        var changed = logs.Where(log => log._changedAt is not null)
            .OrderBy(log => log._mark is null).ThenBy(log => log._changedAt);
        var sizes = await store.ReadEachAsync(changed, log => log.SizeCommands(now));
        var due = WithinBudget(sizes.Select(each => each.Item.Plan(each.Replies, now)), plan => plan.Entries);
        await ScoreCount.RunAsync(store, due.ConvertAll(plan => plan.Count));
        foreach (var (plan, rest) in await store.ReadEachAsync(due, plan => plan.Count.RestCommands()))
        {
            plan.Log.Size = plan.Count.Seconds.Values.Sum() + rest.Sum(size => (long?)size ?? 0);
            plan.Log.Complete(plan);
        }
    }

    private long SecondOf(double score) => (long)score / set.ScoresPerSecond!.Value;

    private long NextFrom(DateTimeOffset now) =>
        Math.Min(SecondOf(_ends!.Newest), now.ToUnixTimeSeconds()) - OverlapSeconds;

    private object[][] EndCommands(DateTimeOffset now)
    {
        var (min, max) = ScoreCount.ScoresOf(set, 1, FailureTime.Horizon(now));
        return
        [
            ["ZREVRANGEBYSCORE", set.Key, max, min, "WITHSCORES", "LIMIT", 0, 1],
            ["ZRANGEBYSCORE", set.Key, min, max, "WITHSCORES", "LIMIT", 0, 1],
        ];
    }

    /// <summary>The newest failure is known from here on, even if the count must wait for a later poll.</summary>
    private void NoteEnds(RedisResult[] replies, DateTimeOffset now)
    {
        if (replies.SelectMany(RedisServers.Items).ToList() is not [var id, var newest, _, var oldest])
        {
            Times = null;
            _ends = null;
            _mark = null;
            _changedAt = null;
            return;
        }

        var before = _ends;
        _ends = new(Size, $"{id}", (double)newest, (double)oldest);
        if (_ends == before)
        {
            return;
        }

        var last = SecondOf(_ends.Newest);
        var first = SecondOf(_ends.Oldest);
        var wasTrimmed = _ends.Oldest > before?.Newest && Size >= before.Size;
        Add(new() { [last] = 1 }, before is null && Size > 1 ? BeforeAll : first, wasTrimmed ? first : null);
        if (before is null && IsOld(last, now))
        {
            _mark = new(NextFrom(now), Size - 1);
            return;
        }

        _changedAt ??= now;
        if (_ends.Newest < before?.Newest)
        {
            _mark = null;
        }
    }

    private object[][] SizeCommands(DateTimeOffset now)
    {
        var from = _mark?.From ?? 1;
        return
        [
            ScoreCount.CountCommand(set, 1, from - 1),
            ScoreCount.CountCommand(set, from, FailureTime.Horizon(now)),
            ScoreCount.CountCommand(set, 1, NextFrom(now) - 1),
        ];
    }

    /// <param name="sizes">The replies to <see cref="SizeCommands"/>.</param>
    private CountPlan Plan(RedisResult[] sizes, DateTimeOffset now)
    {
        var earlier = (long?)sizes[0] ?? 0;
        var entries = (long?)sizes[1] ?? 0;
        var horizon = FailureTime.Horizon(now);
        var lowest = _mark?.From ?? 1;

        // Celery's index can discover old failures late.
        if (earlier > _mark?.Earlier)
        {
            lowest = 1;
            entries += earlier;
        }

        var count = new ScoreCount(set, lowest, _mark?.From ?? horizon, horizon);
        return new(this, count, Math.Min(entries, ScoreCount.MaxPerRound), new(NextFrom(now), (long?)sizes[2] ?? 0));
    }

    private void Complete(CountPlan plan)
    {
        var missingUntil = Times?.MissingUntil;
        if (!plan.Count.IsComplete)
        {
            // The seconds that were not reached would look like a pause.
            Times = null;
        }

        Add(plan.Count.Seconds, SecondOf(_ends!.Oldest), missingUntil);
        _mark = plan.Next;
        _changedAt = null;
    }

    private sealed record Ends(long Size, string NewestId, double Newest, double Oldest);

    /// <param name="From">The first second of the next count.</param>
    /// <param name="Earlier">The number of failures before it.</param>
    private sealed record Mark(long From, long Earlier);

    private sealed record CountPlan(ScoredFailures Log, ScoreCount Count, long Entries, Mark Next);
}
