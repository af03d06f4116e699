using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>
/// The failures per second of one queue, over all readings. A library can trim the jobs that an earlier reading
/// counted, so a second keeps its highest count.
/// </summary>
internal class FailureLog
{
    /// <summary>The oldest failure of a queue that has some before all that were read.</summary>
    public const long BeforeAll = 0;

    /// <summary>The same instance until its content changes.</summary>
    public FailureTimes? Times { get; protected set; }

    /// <summary>The number of failed jobs in this poll.</summary>
    public long Size { get; set; }

    /// <param name="retained">By second. It has the newest failure, so later seconds were retried or deleted.</param>
    /// <param name="oldest">The second of the oldest retained failure.</param>
    public void Add(Dictionary<long, long> retained, long oldest, long? missingUntil = null)
    {
        if (retained.Count == 0)
        {
            Times = null;
            return;
        }

        var newest = retained.Keys.Max();
        foreach (var (at, count) in (Times?.Seconds ?? []).Where(second => second.At <= newest))
        {
            retained[at] = Math.Max(count, retained.GetValueOrDefault(at));
        }

        var merged = FailureTimes.Of(retained.Select(each => new FailureSecond(each.Key, each.Value)))!;
        var isCut = merged.IsCut || oldest < merged.Seconds[0].At;
        missingUntil ??= Times?.MissingUntil;
        missingUntil = missingUntil > newest ? null : missingUntil;
        if (Times?.IsCut != isCut || Times.MissingUntil != missingUntil || !Times.Seconds.SequenceEqual(merged.Seconds))
        {
            Times = merged with { IsCut = isCut, MissingUntil = missingUntil };
        }
    }

    /// <summary>If the newest failure is old at the first reading, the earlier ones cannot be part of a wave.</summary>
    protected static bool IsOld(long second, DateTimeOffset now) => second < now.AddDays(-1).ToUnixTimeSeconds();

    /// <summary>Takes readings in their order, until they have used the entries that one poll may read.</summary>
    protected static List<T> WithinBudget<T>(IEnumerable<T> readings, Func<T, long> entriesOf)
    {
        const int EntriesPerPoll = 50_000;
        var taken = new List<T>();
        var entries = 0L;
        foreach (var reading in readings.TakeWhile(_ => entries < EntriesPerPoll))
        {
            taken.Add(reading);
            entries += entriesOf(reading);
        }

        return taken;
    }
}
