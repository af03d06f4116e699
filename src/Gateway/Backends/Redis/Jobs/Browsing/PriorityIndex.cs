using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Browsing;

/// <summary>A sorted set in which each job has the rank that it has among the ready jobs.</summary>
/// <param name="Scale">The difference between the scores of two successive priorities.</param>
internal sealed record PriorityIndex(string Key, long Scale)
{
    /// <summary>Each priority takes one round trip, for all sets together.</summary>
    private const int MaxPriorities = 10;

    /// <summary>Finds the first job of each priority. The oldest job of a set is one of them.</summary>
    public static async Task<List<(JobSet, RedisRange)>> HeadsAsync(JobStore store, IEnumerable<JobSet> sets)
    {
        List<(JobSet, RedisRange)> heads = [];
        var open = sets.Select(set => (Set: set, From: 0L)).ToList();
        for (var round = 0; round <= MaxPriorities && open.Count > 0; round++)
        {
            var read = await store.ReadEachAsync(open, each => each.Set.Priorities!.From(each.From), omitsDenied: true);
            open = [];
            foreach (var ((set, _), replies) in read)
            {
                // In Bull, the jobs without a priority follow the last one that has a priority.
                if ((long?)replies[0] is > 0 and var rank)
                {
                    heads.Add((set, set.Range(rank, 1)));
                }

                if ((RedisResult[]?)replies[1] is [_, var score])
                {
                    var scale = set.Priorities!.Scale;
                    open.Add((set, ((long)((double)score / scale) + 1) * scale));
                }
            }
        }

        return heads;
    }

    /// <summary>The commands for the rank of a score, and for the first entry from there.</summary>
    private object[][] From(long score) =>
        [["ZCOUNT", Key, "-inf", $"({score}"], ["ZRANGEBYSCORE", Key, score, "+inf", "WITHSCORES", "LIMIT", 0, 1]];
}
