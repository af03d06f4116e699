namespace Quorate.Server.Platform.Metrics;

/// <summary>
/// Judges the track of a backlog. It is the only source of directions, rates and predicted ends.
/// </summary>
/// <remarks>
/// A backlog grows or drains when its low points do. While it swings regularly, as with batches, periodic commits or
/// noise, each swing has one low point. Otherwise every reading since its last turn is one. Growth and both rates come
/// from the same two points, so they agree with each other. All times are in seconds.
/// </remarks>
internal static class TrendJudge
{
    /// <summary>Longer than a usual commit interval, and short enough for two minutes with the slowest polls.</summary>
    public const int MinRise = 80;

    /// <summary>A few messages come and go by chance.</summary>
    private const int MinBacklog = 5;

    /// <summary>Shorter than <see cref="MinRise"/>, so that a recovery shows soon.</summary>
    private const int MinFall = 20;

    /// <summary>One interval of the track. Closer readings show no pace.</summary>
    private const int MinStep = 10;

    /// <summary>Rates and the predicted end follow the last minute, which has two polls even without a viewer.</summary>
    private const int RateSpan = 60;

    /// <summary>A slow drift takes several swings to exceed the tolerance, so fewer low points are not steady.</summary>
    private const int MinSteadyLows = 6;

    /// <summary>A restart of the gateway is shorter, so that it changes no statement.</summary>
    private const int MaxBridged = 120;

    /// <summary>A step whose pace differs by this factor is a jump or a halt, such as a purge or a pause.</summary>
    private const int JumpFactor = 5;

    /// <param name="points">Oldest first. The last one is <paramref name="latest"/>.</param>
    public static RowTrend Judge(TrendPoint[] points, TrendReading latest)
    {
        points = SinceLongGap(points);
        var course = CourseOf(points, latest);
        if (course?.Growth < 0 && latest.IsStuck && points[^1].Value >= points[^2].Value)
        {
            // The fall has ended with its consumer, however long the earlier steps were.
            course = null;
        }

        if (course is null && points is [.., { Value: 0 }, { Value: 0 }])
        {
            // Whatever its swings were, a backlog that stays empty is steady.
            course = Follow(points, tolerance: 0, MinRise, Steady(points, RateSpan));
        }

        var from = course?.From ?? Before(points, RateSpan);
        var to = course?.To ?? points[^1];
        var arrivals = RateOf(points, from, to, point => point.In);
        var consumed = RateOf(points, from, to, point => point.Out);
        if (course is null)
        {
            // Between two commits, a part of a cycle says nothing about the consumer's pace.
            var hasPace = latest.IsStuck || AlwaysConsumes(points, from);
            return new(null, null, arrivals, hasPace ? consumed : null);
        }

        // A slight change of the work in progress can be an effect of the times of the polls.
        var growth = Math.Round(course.Growth, 3);
        var throughput = consumed ?? arrivals - growth;
        var isSmall = to.Value < throughput * RateSpan / 2 || Math.Abs(to.Value - from.Value) < MinBacklog;
        if (growth != 0 && isSmall && Math.Abs(growth) < throughput / 10)
        {
            return new(null, null, arrivals, consumed);
        }

        // Retention can shrink a backlog that will never be consumed.
        var end = growth < 0 && !latest.IsStuck ? EndOf(course, points[^1]) : null;
        return new(growth, end, arrivals, consumed);
    }

    /// <returns>Null if the readings do not decide.</returns>
    private static Course? CourseOf(TrendPoint[] points, TrendReading latest)
    {
        var minRise = Math.Max(MinRise, latest.UsualPause);
        var tolerance = 0L;
        var recent = points;
        for (var swings = Swings.Of(recent); swings is not null; swings = Swings.Of(recent))
        {
            if (swings.AreRegular(latest.IsStuck))
            {
                tolerance = Math.Max(tolerance, swings.Tolerance);
                if (!swings.IsOverdue)
                {
                    return FollowLows(swings, tolerance, minRise);
                }
            }
            else if (swings.AreAmbiguous(latest.IsStuck))
            {
                return null;
            }

            recent = swings.SinceLastTurn;
        }

        tolerance = Math.Max(tolerance, Swings.JitterOf(recent));
        var course = Follow(recent, tolerance, minRise, Steady(points, RateSpan));
        return course?.Growth < 0 && MayBeBatch(points, points.Length - recent.Length) ? null : course;
    }

    /// <summary>
    /// Batches and commits with different periods make the low points drift a little, without any trend.
    /// </summary>
    private static Course? FollowLows(Swings swings, long tolerance, double minRise)
    {
        var lows = swings.Lows;
        var course = Follow(lows, tolerance, minRise, Steady(lows, swings.PreciseSpan));
        var isSlight = course is { Growth: not 0 } && Math.Abs(course.To.Value - course.From.Value) < swings.Size / 4;
        return isSlight ? null : course;
    }

    /// <summary>
    /// A batch that arrives before the last one is done must first be worked off for the backlog to drain.
    /// </summary>
    private static bool MayBeBatch(TrendPoint[] points, int peak)
    {
        if (peak == 0 || points[peak - 1].Value == 0 || points[^1].At - points[peak].At >= Swings.MaxCycle)
        {
            return false;
        }

        // After batches have piled up, the pace between two of them says nothing about the end.
        var before = points[peak - 1].Value;
        var hasPiledUp = peak > 1 && points[peak - 2].Value == before && points[peak].Value - before >= 2 * MinBacklog;
        return hasPiledUp || points[^1].Value >= before;
    }

    /// <summary>Walks back over the low points while they keep their direction and roughly their pace.</summary>
    /// <param name="tolerance">Smaller differences can be an effect of the times of the polls.</param>
    private static Course? Follow(TrendPoint[] lows, long tolerance, double minRise, Course steady)
    {
        var last = lows[^1];
        var keepsReachingZero = lows.TakeLast(2).All(low => low.Value <= tolerance);
        if (last.Value == 0 || keepsReachingZero)
        {
            return steady.Seconds >= MinStep ? steady : null;
        }

        // A constant time before the first change is no part of a trend.
        var start = Math.Max(Array.FindIndex(lows, low => low.Value != lows[0].Value) - 1, 0);
        var level = Array.FindLastIndex(lows, low => Math.Abs(low.Value - last.Value) > tolerance) + 1;
        var pause = last.At - lows[level].At;
        var minSpan = level > 0 && last.Value > lows[level - 1].Value ? minRise : MinFall;
        var steps = StepsUntil(lows[start..], tolerance, Math.Max(minSpan, RateSpan));
        var patience = 1.5 * steps.Select(step => step.Seconds).DefaultIfEmpty().Max();
        if (steps.Count >= 2 && pause <= patience)
        {
            var whole = Course.Between(steps[^1].From, steps[0].To);
            return whole.Seconds >= minSpan && (whole.Growth < 0 || last.Value >= MinBacklog) ? whole : null;
        }

        var isSteady = pause >= (level == 0 ? MinFall : RateSpan);
        if (tolerance > 0)
        {
            // A slow drift takes several swings to exceed the tolerance.
            isSteady = pause >= 2 * RateSpan && lows.Length - level >= MinSteadyLows;
        }

        return isSteady ? steady : null;
    }

    /// <summary>
    /// The latest changes, newest first. A step includes the pause before it, so that periodic batches have the same
    /// rate at any time between them.
    /// </summary>
    private static List<Course> StepsUntil(TrendPoint[] lows, long tolerance, double span)
    {
        List<Course> steps = [];
        var end = StartOfLevel(lows, lows.Length - 1);
        while (steps.Count < 2 || steps[0].To.At - lows[end].At < span)
        {
            var to = lows[end];
            var before = Array.FindLastIndex(
                lows, end, low => Math.Abs(low.Value - to.Value) > tolerance && to.At - low.At >= MinStep);
            if (before < 0)
            {
                break;
            }

            end = StartOfLevel(lows, before);
            var step = Course.Between(lows[end], to);
            var pace = steps is [] ? step.Growth : Course.Between(to, steps[0].To).Growth;
            if (step.Growth / pace is > JumpFactor or < 1.0 / JumpFactor)
            {
                break;
            }

            steps.Add(step);
        }

        return steps;
    }

    private static int StartOfLevel(TrendPoint[] points, int index) =>
        Array.FindLastIndex(points, index, point => point.Value != points[index].Value) + 1;

    private static Course Steady(TrendPoint[] points, double span) => new(Before(points, span), points[^1], 0);

    /// <summary>The latest point that precedes the last by a span, or else the first.</summary>
    private static TrendPoint Before(TrendPoint[] points, double span)
    {
        var index = Array.FindLastIndex(points, point => points[^1].At - point.At >= span);
        return points[Math.Max(index, 0)];
    }

    private static TrendPoint[] SinceLongGap(TrendPoint[] points)
    {
        for (var i = points.Length - 1; i > 0; i--)
        {
            if (points[i].FollowsGap && points[i].At - points[i - 1].At > MaxBridged)
            {
                return points[i..];
            }
        }

        return points;
    }

    /// <summary>A counter can begin later than the track. Its rate then covers less time.</summary>
    private static double? RateOf(TrendPoint[] points, TrendPoint from, TrendPoint to, Func<TrendPoint, long?> counter)
    {
        var first = Array.Find(points, point => point.At >= from.At && counter(point) is not null);
        if (counter(to) - counter(first) is not { } count || to.At - first.At < 1)
        {
            return null;
        }

        return Math.Round(count / (to.At - first.At), 3);
    }

    private static bool AlwaysConsumes(TrendPoint[] points, TrendPoint from)
    {
        var pairs = points.Zip(points.Skip(1)).Where(pair => pair.First.At >= from.At);
        return pairs.All(pair => pair.First.Out != pair.Second.Out || pair.Second.Value == 0);
    }

    /// <returns>The seconds until the slowest partition is empty; null if one of them does not shrink.</returns>
    private static double? EndOf(Course course, TrendPoint last)
    {
        var end = last.Value / -course.Growth;
        if (last.Parts is not { } now)
        {
            return Math.Ceiling(end);
        }

        if (course.From.Parts is not { } before || course.To.Parts is not { } after
            || before.Length != now.Length || after.Length != now.Length)
        {
            return null;
        }

        for (var i = 0; i < now.Length; i++)
        {
            // A partition that has caught up still holds the work of a few seconds.
            if (after[i] <= MinStep * -course.Growth)
            {
                continue;
            }

            if (after[i] >= before[i])
            {
                return null;
            }

            end = Math.Max(end, now[i] * course.Seconds / (before[i] - after[i]));
        }

        return Math.Ceiling(end);
    }

    private sealed record Course(TrendPoint From, TrendPoint To, double Growth)
    {
        public double Seconds => To.At - From.At;

        public static Course Between(TrendPoint from, TrendPoint to) =>
            new(from, to, (to.Value - from.Value) / (to.At - from.At));
    }
}
