using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.BullMq;

/// <summary>
/// Finds evidence of version 5 or later. Only the class <c>Queue</c> records the version, and early releases of version
/// 5 do not. One producer creates all jobs of a flow, so the queues of parents and children are evidence too.
/// </summary>
internal sealed class BullMqVersions(JobStore store)
{
    private const int Sampled = 3;

    public async Task<List<string>> FindSinceVersion5Async(List<string> queues)
    {
        var ends = await store.ReadEachAsync(queues, SampleCommandsOf, omitsDenied: true);
        var found = ends.Where(each => IsMarker(each.Replies[0])).Select(each => each.Item).ToList();
        var sample = ends.Where(each => !IsMarker(each.Replies[0])).SelectMany(
            each => each.Replies.Skip(1).SelectMany(JobData.Strings)
                .Select(id => new Clue(each.Item, $"{each.Item}:{id}")));
        var relatives = new List<Clue>();
        foreach (var (job, replies) in await store.ReadEachAsync(sample, JobCommandsOf, omitsDenied: true))
        {
            if (HasAttempts(replies[0]))
            {
                found.Add(job.Queue);
                continue;
            }

            var keys = replies.Skip(1).SelectMany(JobData.Strings).Where(key => key.Contains(':'));
            relatives.AddRange(keys.Select(key => job with { JobKey = key }));
        }

        foreach (var (relative, replies) in await store.ReadEachAsync(relatives, RelativeCommandsOf, omitsDenied: true))
        {
            if (ShowsVersion5(replies))
            {
                found.Add(relative.Queue);
            }
        }

        return found;
    }

    private static object[][] SampleCommandsOf(string queue) =>
    [
        ["TYPE", $"{queue}:marker"], ["ZREVRANGE", $"{queue}:failed", 0, 0], ["ZREVRANGE", $"{queue}:completed", 0, 0],
        ["ZRANGE", $"{queue}:waiting-children", 0, Sampled - 1], ["LRANGE", $"{queue}:active", 0, 0],
        ["LRANGE", $"{queue}:wait", 0, 0],
    ];

    private static object[][] JobCommandsOf(Clue job) =>
    [
        AttemptsCommandOf(job), ["HMGET", job.JobKey, "parentKey"],
        ["SRANDMEMBER", job.JobKey + ":dependencies", Sampled], ["ZRANGE", job.JobKey + ":unsuccessful", 0, 0],
    ];

    private static object[][] RelativeCommandsOf(Clue job)
    {
        var queue = job.JobKey[..job.JobKey.LastIndexOf(':')];
        return [["HMGET", $"{queue}:meta", "version"], ["TYPE", $"{queue}:marker"], AttemptsCommandOf(job)];
    }

    /// <summary>Version 5 introduced these fields, and the marker.</summary>
    private static object[] AttemptsCommandOf(Clue job) => ["HMGET", job.JobKey, "atm", "ats"];

    private static bool HasAttempts(RedisResult reply) => RedisServers.Items(reply).Any(field => !field.IsNull);

    private static bool IsMarker(RedisResult type) => $"{type}" == "zset";

    private static bool ShowsVersion5(RedisResult[] relative)
    {
        if (JobData.Strings(relative[0]) is [not "" and var recorded])
        {
            return JobLayout.UnknownVersion("", JobData.After(recorded, "bullmq:") ?? recorded, 1, 6) is null;
        }

        return IsMarker(relative[1]) || HasAttempts(relative[2]);
    }

    /// <summary>A job that can tell the version of a queue.</summary>
    private sealed record Clue(string Queue, string JobKey);
}
