using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Health.Recency;

/// <summary>
/// Finds a sudden rise of the rate of failures. It is a scan statistic: of all recent starting points, it takes the one
/// whose failures are least likely in a Poisson process with the earlier rate.
/// </summary>
internal sealed class FailureSurge
{
    public const int MinCount = 5;

    /// <summary>A surge has this many times the failures of the time just before it.</summary>
    public const int Growth = 3;

    /// <summary>The seconds in which a wave reaches its pace. No other wave begins within them.</summary>
    public const int Settling = 15;

    /// <summary>The seconds just before a surge. Batches that fail once a minute stay one wave.</summary>
    private const int Before = 75;

    private const int Longest = 300;

    /// <summary>Failures cluster within shorter times, because workers run concurrently.</summary>
    private const int Shortest = 20;

    private const int RateFactor = 10;

    /// <summary>
    /// The logarithm of the likelihood ratio. Chance reaches it less than once in a million failures.
    /// </summary>
    private const double MinScore = 17.5;

    private readonly FailureTimes _times;
    private readonly long[] _seconds;

    /// <summary>The number of failures before each index.</summary>
    private readonly long[] _before;

    public FailureSurge(FailureTimes times)
    {
        _times = times;
        _seconds = [.. times.Seconds.Select(second => second.At)];
        _before = new long[_seconds.Length + 1];
        for (var index = 0; index < _seconds.Length; index++)
        {
            _before[index + 1] = _before[index] + times.Seconds[index].Count;
        }
    }

    /// <summary>The index of the first second that is not before a time.</summary>
    public int IndexOf(long second)
    {
        var found = Array.BinarySearch(_seconds, second);
        return found < 0 ? ~found : found;
    }

    /// <param name="until">Exclusive.</param>
    public long Count(long from, long until) => _before[IndexOf(until)] - _before[IndexOf(from)];

    /// <summary>
    /// Returns the start and the size of a surge that lasts until a wave's last failure; null if there is none.
    /// </summary>
    /// <param name="usualRate">Failures per second.</param>
    public FailureSecond? Find(FailureWave wave, double usualRate)
    {
        var earliest = Math.Max(wave.LastAt - Longest, Math.Max(wave.FoundAt + 1, wave.Since + Settling));
        var end = IndexOf(wave.LastAt + 1);
        FailureSecond? best = null;
        var bestScore = double.MinValue;
        for (var index = IndexOf(earliest); index < end; index++)
        {
            var start = _seconds[index];
            var count = _before[end] - _before[index];
            var isAfterGap = _times.MissingUntil >= start - Before && _times.MissingUntil < start;
            var earlier = wave.Count - count;
            if (count < MinCount || count < Growth * CountBefore(wave, start, Before, earlier) || isAfterGap)
            {
                continue;
            }

            var length = wave.LastAt - start + 1;
            var recentRate = RecentRate(wave, index, earlier);
            var expected = Math.Max(usualRate * Math.Max(length, Shortest), recentRate * length);

            // The whole shortest time ranks the starts. Otherwise the densest second would win against the first.
            var score = ScoreOf(count, Math.Max(usualRate, recentRate) * Math.Max(length, Shortest));
            if (count >= RateFactor * expected && ScoreOf(count, expected) >= MinScore && score > bestScore)
            {
                best = new(start, count);
                bestScore = score;
            }
        }

        return best;
    }

    private static double ScoreOf(long count, double expected) =>
        (count * Math.Log(count / expected)) - count + expected;

    /// <summary>
    /// The failures just before a time. Where the known times begin too late, the wave's mean rate applies.
    /// </summary>
    /// <param name="earlier">The wave's failures before that time.</param>
    private double CountBefore(FailureWave wave, long start, int seconds, long earlier)
    {
        var unknown = Math.Max(0, _seconds[0] - Math.Max(start - seconds, wave.Since));
        return Count(start - seconds, start) + ((double)unknown * earlier / (start - wave.Since));
    }

    /// <summary>The failures per second before an index. One quiet minute does not end a slow wave.</summary>
    /// <param name="earlier">The wave's failures before that index.</param>
    private double RecentRate(FailureWave wave, int index, long earlier)
    {
        var start = _seconds[index];
        var age = start - wave.Since;
        var rate = CountBefore(wave, start, Before, earlier) / Math.Min(Before, age);
        var previous = index == 0 ? wave.Since : _seconds[index - 1];
        var hasPaused = (start - previous) * earlier > 20 * (previous - wave.Since);
        if (hasPaused)
        {
            return rate;
        }

        var lately = CountBefore(wave, start, Longest, earlier) / Math.Min(Longest, age);
        return Math.Max(rate, Math.Min(lately, (double)earlier / age));
    }
}
