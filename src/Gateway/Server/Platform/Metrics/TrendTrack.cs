namespace Quorate.Server.Platform.Metrics;

/// <summary>What one poll found out about a backlog.</summary>
/// <param name="In">A counter of arrivals. If it decreases, the object was recreated.</param>
/// <param name="Out">A counter of consumed messages.</param>
internal readonly record struct TrendReading(long Value, long? In = null, long? Out = null)
{
    /// <summary>Changes when <see cref="Out"/> cannot be compared with its earlier values.</summary>
    public long Basis { get; init; }

    /// <summary>Changes when another object takes the name.</summary>
    public int Generation { get; init; }

    /// <summary>The backlog of each consumer or partition; null if there is only one, or if all are empty.</summary>
    public float[]? Parts { get; init; }

    /// <summary>How long the consumer usually shows no progress, in seconds, as between two commits.</summary>
    public double UsualPause { get; init; }

    /// <summary>Whether the consumer is known to be absent, paused or stalled.</summary>
    public bool IsStuck { get; init; }
}

/// <param name="At">Unix time in seconds.</param>
/// <param name="FollowsGap">Whether a poll failed before this one.</param>
internal readonly record struct TrendPoint(double At, long Value, long? In, long? Out, bool FollowsGap = false)
{
    /// <inheritdoc cref="TrendReading.Parts"/>
    public float[]? Parts { get; init; }

    public bool IsLike(TrendPoint other) => Value == other.Value && In == other.In && Out == other.Out;
}

/// <summary>
/// The last 15 minutes of one backlog: the latest reading, and the lowest and highest of every 10 seconds. The
/// intervals are aligned to the clock, so that gateways keep alike readings. An idle object takes two points.
/// The value is immutable.
/// </summary>
internal sealed record TrendTrack
{
    public const int KeptSeconds = 900;

    /// <summary>Readings further apart have a gap between them, even if no poll failed.</summary>
    public const int MaxSpacing = 300;

    /// <summary>A backlog that is gone within this time is routine work.</summary>
    public const int MaxDrainSeconds = 3600;

    private const int Interval = 10;
    private const int MaxValues = 30;

    public static readonly TrendTrack Empty = new();

    public TrendPoint[] Points { get; private init; } = [];

    /// <summary>Whether the last attempt to read the backlog failed.</summary>
    public bool IsInterrupted { get; private init; }

    /// <summary>Null if the backlog has never been read.</summary>
    public RowTrend? Trend => this switch
    {
        { Points: [] } => null,
        { IsInterrupted: true } => RowTrend.Unknown,
        _ => Judged,
    };

    /// <summary>
    /// Whether the backlog will be gone within an hour at its present pace. An undecided trend counts too, but not
    /// beyond <see cref="MaxUndecided"/>.
    /// </summary>
    public bool MayDrain => Trend switch
    {
        null => false,
        { GrowthPerSecond: null } => IsInterrupted || !(Points[^1].At - UndecidedSince > MaxUndecided),
        var trend => trend.EmptyInSeconds <= MaxDrainSeconds,
    };

    /// <summary>
    /// Whether the backlog has halved within 2 minutes. The trend calls a backlog steady once it is smaller than its
    /// earlier swings.
    /// </summary>
    public bool IsAboutToEnd => Points is [.., var last]
        && Array.Exists(Points, point => last.At - point.At <= 120 && point.Value > 2 * last.Value);

    /// <summary>
    /// Whether further equal readings only move the last point, because nothing has flowed for long enough.
    /// </summary>
    public bool IsAtRest => !IsInterrupted
        && Judged is { GrowthPerSecond: 0, InPerSecond: null or 0, OutPerSecond: null or 0 }
        && Points is [.., var before, { FollowsGap: false } last] && before.IsLike(last);

    /// <summary>Null if the track has only restored points.</summary>
    public TrendReading? Last { get; private init; }

    /// <summary>One cycle of batches, and the two commits that show a fall.</summary>
    private double MaxUndecided => Swings.MaxCycle + (2 * Last?.UsualPause ?? 0);

    private RowTrend Judged { get; init; } = RowTrend.Unknown;

    private double? UndecidedSince { get; init; }

    public static double SecondsOf(DateTimeOffset time) => time.ToUnixTimeMilliseconds() / 1000.0;

    /// <summary>Records an attempt that did not read the backlog.</summary>
    public TrendTrack Interrupted() => IsInterrupted ? this : this with { IsInterrupted = true };

    /// <param name="read">Null if the object exists, but its backlog is unknown.</param>
    public TrendTrack With(DateTimeOffset at, TrendReading? read)
    {
        if (read is not { } reading)
        {
            return Interrupted();
        }

        var point = new TrendPoint(SecondsOf(at), reading.Value, reading.In, reading.Out) { Parts = reading.Parts };
        var points = new List<TrendPoint>(Points.Length + 1);
        if (Points is [.., var previous])
        {
            var elapsed = point.At - previous.At;
            if (elapsed is <= 0 and > -MaxSpacing)
            {
                // The object was not read again. A larger step back is a change of the clock.
                return this;
            }

            point = point with { FollowsGap = IsInterrupted || elapsed > MaxSpacing };
            points.AddRange(ComparableWith(point, reading));
        }

        Append(points, point);
        TrendPoint[] kept = [.. points];
        var trend = TrendJudge.Judge(kept, reading);
        return new()
        {
            Points = kept,
            Last = reading,
            Judged = trend,
            UndecidedSince = trend.GrowthPerSecond is null ? UndecidedSince ?? point.At : null,
        };
    }

    /// <summary>Extends a track that <see cref="IsAtRest"/>, as if its last reading had been repeated until then.</summary>
    public TrendTrack RestingUntil(DateTimeOffset at)
    {
        if (SecondsOf(at) <= Points[^1].At)
        {
            return this;
        }

        List<TrendPoint> points = [.. Points];
        Append(points, Points[^1] with { At = SecondsOf(at) });
        return this with { Points = [.. points] };
    }

    /// <summary>Puts the points of an earlier run, or of another gateway, before the own ones.</summary>
    public TrendTrack After(IEnumerable<TrendPoint> saved)
    {
        if (Points is not [var first, .. var rest])
        {
            return this with { Points = [.. saved], IsInterrupted = true };
        }

        var earlier = saved.Where(point => point.At < first.At).ToList();
        if (earlier is not [.., var last] || last.In > first.In)
        {
            return this;
        }

        var joined = first with { FollowsGap = first.FollowsGap || first.At - last.At > 3 * Interval };
        return this with { Points = [.. earlier, joined, .. rest] };
    }

    /// <summary>Returns the highest reading of each interval. A young track has shorter intervals.</summary>
    /// <returns>Null if the backlog has never been read.</returns>
    public OverviewTrend? History(DateTimeOffset now)
    {
        if (Points is [])
        {
            return null;
        }

        var end = IsInterrupted ? Math.Max(SecondsOf(now), Points[^1].At) : Points[^1].At;
        var step = StepUntil(end);
        var last = (long)(end / step);
        var first = Math.Max((long)(Points[0].At / step), last - Math.Min(MaxValues, KeptSeconds / step) + 1);
        var values = new double?[last - first + 1];
        for (var i = 0; i < Points.Length; i++)
        {
            var point = Points[i];
            var index = (long)(point.At / step) - first;
            if (index < 0)
            {
                continue;
            }

            values[index] = Math.Max(values[index] ?? 0, point.Value);
            if (i == 0 || point.FollowsGap)
            {
                continue;
            }

            // An interval without a point repeats the last reading. No value is interpolated.
            var before = Points[i - 1];
            for (var empty = Math.Max((long)(before.At / step) - first + 1, 0); empty < index; empty++)
            {
                values[empty] = before.Value;
            }
        }

        return new(DateTimeOffset.FromUnixTimeSeconds(first * step), step, values, []);
    }

    private static void Append(List<TrendPoint> points, TrendPoint point)
    {
        if (points is [.., var before, { FollowsGap: false } last] && !point.FollowsGap
            && before.IsLike(last) && last.IsLike(point))
        {
            points[^1] = point;
        }
        else
        {
            ThinLastInterval(points);
            points.Add(point);
        }

        while (points.Count > 1 && point.At - points[1].At >= KeptSeconds)
        {
            points.RemoveAt(0);
        }
    }

    /// <summary>Of three points in one interval, removes the one whose value lies between the others.</summary>
    private static void ThinLastInterval(List<TrendPoint> points)
    {
        if (points is not [.., var first, _, var last] || (long)(first.At / Interval) != (long)(last.At / Interval))
        {
            return;
        }

        var index = Enumerable.Range(points.Count - 3, 3).OrderBy(i => points[i].Value).ElementAt(1);
        if (points[index].FollowsGap && index + 1 < points.Count)
        {
            points[index + 1] = points[index + 1] with { FollowsGap = true };
        }

        points.RemoveAt(index);
    }

    /// <summary>Short intervals need frequent polls. Otherwise most of them would only repeat a reading.</summary>
    private int StepUntil(double end)
    {
        var isYoung = end - Points[0].At < Interval * (MaxValues - 1);
        var isSparse = Points.Zip(Points.Skip(1), IsSparse).Contains(true);
        return isYoung && !isSparse ? Interval : KeptSeconds / MaxValues;

        static bool IsSparse(TrendPoint one, TrendPoint next) =>
            next.At - one.At > 2 * Interval && next.Value != one.Value && !next.FollowsGap;
    }

    /// <summary>The earlier points, without what a new reading shows to be of another object or another basis.</summary>
    private TrendPoint[] ComparableWith(TrendPoint point, TrendReading reading)
    {
        // A restored track has no last reading, so only its counters show that the object was replaced.
        var previous = Points[^1];
        var last = Last ?? reading;
        if (point.At < previous.At || point.In < previous.In || reading.Generation != last.Generation)
        {
            return [];
        }

        if (point.Out < previous.Out || reading.Basis != last.Basis)
        {
            return Array.ConvertAll(Points, each => each with { Out = null });
        }

        return Points;
    }
}
