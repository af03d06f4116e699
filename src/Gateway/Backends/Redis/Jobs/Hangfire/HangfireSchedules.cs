using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Hangfire;

/// <summary>
/// Hangfire's recurring jobs. The score of each is the time of its next run, or not positive if it has none.
/// </summary>
internal static class HangfireSchedules
{
    private const int MaxOverdue = 1000;
    private const int MaxChecked = 20_000;
    private const int MaxCallBytes = 2 << 10;

    /// <param name="call">The field <c>Job</c>, whose queue takes precedence.</param>
    /// <param name="stored">The field <c>Queue</c>.</param>
    public static string QueueOf(JsonElement call, string? stored) =>
        call.TextOf("Queue") ?? call.TextOf("q") ?? stored ?? HangfireJob.DefaultQueue;

    /// <summary>Counts the recurring jobs whose run no server has started, by queue.</summary>
    public static async Task<Dictionary<string, OverdueJobs>> ReadOverdueAsync(JobStore store, string prefix)
    {
        var limit = OverdueJobs.LimitAt(store.Time.GetUtcNow()).ToUnixTimeSeconds();
        var due = await store.ReadEachAsync(
            [prefix + "recurring-jobs"],
            key => [["ZRANGEBYSCORE", key, "(0", limit, "WITHSCORES", "LIMIT", 0, MaxOverdue]],
            omitsDenied: true);
        Dictionary<string, OverdueJobs> overdue = [];
        foreach (var (queue, at) in await RunsAsync(store, prefix, due[0].Replies[0], omitsDenied: true))
        {
            overdue[queue] = overdue.GetValueOrDefault(queue) + new OverdueJobs(1, at);
        }

        return overdue;
    }

    /// <returns>Null if no recurring job uses the queue.</returns>
    public static async Task<string?> WhyNeededAsync(JobStore store, string prefix, string queue)
    {
        var all = (await store.ReadAsync([["ZRANGE", prefix + "recurring-jobs", 0, MaxChecked, "WITHSCORES"]]))[0];
        if (all.Length > 2 * MaxChecked)
        {
            return "Hangfire has too many recurring jobs to check whether one uses the queue.";
        }

        var runs = await RunsAsync(store, prefix, all, omitsDenied: false);
        return runs.Exists(run => run.Queue == queue) ? "The queue has schedules." : null;
    }

    /// <param name="scored">The ids of recurring jobs, each followed by its score.</param>
    private static async Task<List<(string Queue, DateTimeOffset? At)>> RunsAsync(
        JobStore store, string prefix, RedisResult scored, bool omitsDenied)
    {
        var runs = JobData.Strings(scored).Chunk(2)
            .Select(pair => (Key: $"{prefix}recurring-job:{pair[0]}", At: JobData.TimeOf(pair[1])));
        var stored = await store.ReadEachAsync(
            runs, run => [["HSTRLEN", run.Key, "Job"], ["HGET", run.Key, "Queue"]], omitsDenied);
        var calls = await store.ReadEachAsync(
            stored.Where(each => (long?)each.Replies[0] > 0),
            each => (long?)each.Replies[0] <= MaxCallBytes ? [["HGET", each.Item.Key, "Job"]] : []);
        List<(string, DateTimeOffset?)> found = [];
        foreach (var ((run, fields), call) in calls)
        {
            found.Add((QueueOf(JobData.Json((byte[]?)call.FirstOrDefault()), (string?)fields[1]), run.At));
        }

        return found;
    }
}
