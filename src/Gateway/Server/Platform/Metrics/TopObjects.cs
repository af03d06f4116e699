namespace Quorate.Server.Platform.Metrics;

/// <summary>The objects at the top of a ranking. An object stays for a while after it drops out, so that its chart also shows the recovery.</summary>
/// <param name="rank">Returns the candidates, highest first.</param>
/// <param name="maxEvictions">
/// How many newcomers of one ranking displace a former top object when all slots are taken. It bounds the number of
/// new series per day.
/// </param>
internal sealed class TopObjects(Func<IEnumerable<string>> rank, int maxEvictions, TimeProvider time)
{
    public const int Count = 50;

    private const int Slots = 2 * Count;

    /// <summary>Ranking takes at most one part in this many of the time, however many objects there are.</summary>
    private const int Share = 50;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private Dictionary<string, long> _rankedAt = [];
    private long _nextRanking = long.MinValue;

    public IReadOnlyCollection<string> Current()
    {
        lock (_gate)
        {
            var now = time.GetTimestamp();
            if (now >= _nextRanking)
            {
                var top = rank().Take(Count).ToDictionary(name => name, _ => now);
                var kept = _rankedAt.Select(each => KeyValuePair.Create(each.Key, top.GetValueOrDefault(each.Key, each.Value)))
                    .Where(each => time.GetElapsedTime(each.Value, now) < Retention).OrderByDescending(each => each.Value);
                var admitted = top.Where(each => !_rankedAt.ContainsKey(each.Key)).Take(maxEvictions);
                _rankedAt = admitted.Concat(kept).Concat(top).DistinctBy(each => each.Key).Take(Slots).ToDictionary();
                _nextRanking = now + Math.Max((long)(Interval.TotalSeconds * time.TimestampFrequency), (time.GetTimestamp() - now) * Share);
            }

            return _rankedAt.Keys;
        }
    }
}
