namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>The jobs that a worker or scheduler should have made ready by now.</summary>
/// <param name="OldestAt">The earliest due time; null without jobs.</param>
internal readonly record struct OverdueJobs(long Count, DateTimeOffset? OldestAt)
{
    /// <summary>Sidekiq and Hangfire look for due jobs about every 15 seconds, and clocks differ.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(30);

    /// <summary>The latest due time of an overdue job.</summary>
    public static DateTimeOffset LimitAt(DateTimeOffset now) => now - Tolerance;

    public static OverdueJobs operator +(OverdueJobs left, OverdueJobs right) =>
        new(left.Count + right.Count, new[] { left.OldestAt, right.OldestAt }.Min());

    /// <summary>Counts sorted sets of ids that belong to one queue each.</summary>
    /// <returns>Null for a set that can no longer be read.</returns>
    public static async Task<Dictionary<JobSet, OverdueJobs?>> ReadAsync(
        JobStore store, IEnumerable<JobSet> sets, DateTimeOffset now)
    {
        var limit = LimitAt(now);
        var counts = await store.ReadEachAsync(
            sets, set => [["ZCOUNT", set.Key, "(0", set.DueScoreOf(limit)]], omitsDenied: true);
        var found = new Dictionary<JobSet, OverdueJobs?>();
        foreach (var (set, replies) in counts)
        {
            found[set] = replies[0].IsNull ? null : default(OverdueJobs);
        }

        var heads = await store.ReadEachAsync(
            counts.Where(each => (long?)each.Replies[0] > 0),
            each => [["ZRANGEBYSCORE", each.Item.Key, "(0", each.Item.DueScoreOf(limit), "WITHSCORES", "LIMIT", 0, 1]],
            omitsDenied: true);
        foreach (var ((set, count), head) in heads)
        {
            // The jobs can have become ready between the two requests.
            if (JobData.Strings(head[0]) is [_, var score])
            {
                found[set] = new((long)count[0], JobData.TimeOf(JobData.NumberOf(score) / set.DueScale));
            }
        }

        return found;
    }

    public JobQueueView ApplyTo(JobQueueView jobs) => jobs with { Overdue = Count, OldestOverdueAt = OldestAt };
}
