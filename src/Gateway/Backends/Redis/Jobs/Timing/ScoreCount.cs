using Quorate.Server.Platform.Metrics;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>
/// Counts the failures per second of a set whose scores are times, newest first. Each round reads a page, which skips
/// the seconds without a failure. After a full page, ZCOUNT counts the next seconds without transferring their ids.
/// </summary>
/// <param name="lowest">The earliest second to count.</param>
/// <param name="required">The count ends after the round that reaches this second.</param>
internal sealed class ScoreCount(JobSet set, long lowest, long required, long highest)
{
    public const int MaxPerRound = Page + SecondsPerRound;

    private const int Page = 1000;
    private const int SecondsPerRound = 300;

    /// <summary>Enough for all seconds that <see cref="FailureTimes"/> keeps of a dense wave.</summary>
    private const int MaxRounds = 4;

    private readonly long _after = highest + 1;

    /// <summary>The latest second that has not been counted.</summary>
    private long _next = highest;

    public Dictionary<long, long> Seconds { get; } = [];

    public bool IsComplete => _next < required;

    public static async Task RunAsync(JobStore store, List<ScoreCount> counts)
    {
        for (var round = 0; round < MaxRounds; round++)
        {
            foreach (var (count, page) in await store.ReadEachAsync(counts, count => [count.PageCommand()]))
            {
                count.AddPage(page[0]);
            }

            foreach (var (count, sizes) in await store.ReadEachAsync(counts, count => [.. count.CountCommands()]))
            {
                count.AddCounts(sizes);
            }

            counts = counts.FindAll(count => !count.IsComplete);
        }
    }

    /// <summary>The lowest and the highest score of these seconds and all between them.</summary>
    public static (long Min, string Max) ScoresOf(JobSet set, long first, long last) =>
        (first * set.ScoresPerSecond!.Value, "(" + ((last + 1) * set.ScoresPerSecond));

    public static object[] CountCommand(JobSet set, long first, long last)
    {
        var (min, max) = ScoresOf(set, first, last);
        return ["ZCOUNT", set.Key, min, max];
    }

    /// <summary>Counts the entries before and after the counted seconds. New failures are not among them.</summary>
    public object[][] RestCommands()
    {
        var (first, _) = ScoresOf(set, _next + 1, _next + 1);
        var (after, _) = ScoresOf(set, _after, _after);
        return [["ZCOUNT", set.Key, "-inf", "(" + first], ["ZCOUNT", set.Key, after, "+inf"]];
    }

    private object[] PageCommand()
    {
        var (min, max) = ScoresOf(set, lowest, _next);
        return ["ZREVRANGEBYSCORE", set.Key, max, min, "WITHSCORES", "LIMIT", 0, Page];
    }

    private IEnumerable<object[]> CountCommands()
    {
        for (var second = _next; second >= lowest && second > _next - SecondsPerRound; second--)
        {
            yield return CountCommand(set, second, second);
        }
    }

    private void AddPage(RedisResult page)
    {
        var seconds = RedisServers.Items(page).Chunk(2)
            .Select(pair => (long)(double)pair[1] / set.ScoresPerSecond!.Value).ToList();

        // A full page can end within a second.
        _next = seconds.Count == Page ? seconds[^1] : lowest - 1;
        foreach (var second in seconds.Where(second => second > _next))
        {
            Seconds[second] = Seconds.GetValueOrDefault(second) + 1;
        }
    }

    private void AddCounts(RedisResult[] sizes)
    {
        foreach (var size in sizes)
        {
            if ((long?)size > 0)
            {
                Seconds[_next] = (long)size;
            }

            _next--;
        }
    }
}
