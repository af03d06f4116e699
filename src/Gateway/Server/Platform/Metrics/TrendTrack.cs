namespace Quorate.Gateway.Metrics;

/// <summary>What one poll found out about a backlog.</summary>
/// <param name="In">A counter of arrivals. If it decreases, the object was recreated.</param>
/// <param name="Out">A counter of consumed messages.</param>
internal readonly record struct TrendReading(long Value, long? In = null, long? Out = null)
{
    /// <summary>Changes when <see cref="Out"/> cannot be compared with its earlier values.</summary>
    public long Basis { get; init; }

    /// <summary>Changes when another object takes the name.</summary>
    public int Generation { get; init; }

    /// <summary>The backlog of each partition; null if there is only one, or if all are empty.</summary>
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
/// </summary>
internal sealed class TrendTrack
{
    public const int KeptSeconds = 900;

    /// <summary>Readings further apart have a gap between them, even if no poll failed.</summary>
    public const int MaxSpacing = 300;

    private const int Interval = 10;
    private const int MaxValues = 30;

    private readonly List<TrendPoint> _points = [];
    private TrendReading? _last;
    private RowTrend _trend = RowTrend.Unknown;
    private double? _undecidedSince;

    public IReadOnlyList<TrendPoint> Points => _points;

    /// <summary>Whether the last attempt to read the backlog failed.</summary>
    public bool IsInterrupted { get; set; }

    /// <summary>The last round of its <see cref="TrendSet"/> that listed the object.</summary>
    public int Round { get; set; }

    public RowTrend Trend => IsInterrupted ? RowTrend.Unknown : _trend;

    public static double SecondsOf(DateTimeOffset time) => time.ToUnixTimeMilliseconds() / 1000.0;

    public void Add(DateTimeOffset at, TrendReading reading)
    {
        var point = new TrendPoint(SecondsOf(at), reading.Value, reading.In, reading.Out) { Parts = reading.Parts };
        if (_points is [.., var previous])
        {
            var elapsed = point.At - previous.At;
            if (elapsed is <= 0 and > -MaxSpacing)
            {
                // The object was not read again. A larger step back is a change of the clock.
                return;
            }

            point = point with { FollowsGap = IsInterrupted || elapsed > MaxSpacing };
            DropIncomparable(previous, point, reading);
        }

        Append(point);
        _last = reading;
        IsInterrupted = false;
        var trend = TrendJudge.Judge([.. _points], reading);
        _undecidedSince = trend.GrowthPerSecond is null ? _undecidedSince ?? point.At : null;
        if (point.At - _undecidedSince > Swings.MaxCycle)
        {
            trend = trend with { StaysUndecided = true };
        }

        if (trend != _trend)
        {
            _trend = trend;
        }
    }

    /// <summary>Puts the points of an earlier run, or of another gateway, before the own ones.</summary>
    public void Restore(IEnumerable<TrendPoint> saved)
    {
        if (_points is not [var first, ..])
        {
            _points.AddRange(saved);
            IsInterrupted = true;
            return;
        }

        var earlier = saved.Where(point => point.At < first.At).ToList();
        if (earlier is not [.., var last] || last.In > first.In)
        {
            return;
        }

        _points[0] = first with { FollowsGap = first.FollowsGap || first.At - last.At > 3 * Interval };
        _points.InsertRange(0, earlier);
    }

    /// <summary>Returns the highest reading of each interval. A young track has shorter intervals.</summary>
    public OverviewTrend History(DateTimeOffset now)
    {
        var end = IsInterrupted ? Math.Max(SecondsOf(now), _points[^1].At) : _points[^1].At;
        var step = StepUntil(end);
        var last = (long)(end / step);
        var first = Math.Max((long)(_points[0].At / step), last - Math.Min(MaxValues, KeptSeconds / step) + 1);
        var values = new double?[last - first + 1];
        for (var i = 0; i < _points.Count; i++)
        {
            var point = _points[i];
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
            var before = _points[i - 1];
            for (var empty = Math.Max((long)(before.At / step) - first + 1, 0); empty < index; empty++)
            {
                values[empty] = before.Value;
            }
        }

        return new(DateTimeOffset.FromUnixTimeSeconds(first * step), step, values, []);
    }

    /// <summary>Short intervals need frequent polls. Otherwise most of them would only repeat a reading.</summary>
    private int StepUntil(double end)
    {
        var isYoung = end - _points[0].At < Interval * (MaxValues - 1);
        var isSparse = _points.Zip(_points.Skip(1), IsSparse).Contains(true);
        return isYoung && !isSparse ? Interval : KeptSeconds / MaxValues;

        static bool IsSparse(TrendPoint one, TrendPoint next) =>
            next.At - one.At > 2 * Interval && next.Value != one.Value && !next.FollowsGap;
    }

    private void DropIncomparable(TrendPoint previous, TrendPoint point, TrendReading reading)
    {
        // A restored track has no last reading, so only its counters show that the object was replaced.
        var last = _last ?? reading;
        if (point.At < previous.At || point.In < previous.In || reading.Generation != last.Generation)
        {
            _points.Clear();
        }
        else if (point.Out < previous.Out || reading.Basis != last.Basis)
        {
            for (var i = 0; i < _points.Count; i++)
            {
                _points[i] = _points[i] with { Out = null };
            }
        }
    }

    private void Append(TrendPoint point)
    {
        if (_points is [.., var before, { FollowsGap: false } last] && !point.FollowsGap
            && before.IsLike(last) && last.IsLike(point))
        {
            _points[^1] = point;
        }
        else
        {
            ThinLastInterval();
            _points.Add(point);
        }

        while (_points.Count > 1 && point.At - _points[1].At >= KeptSeconds)
        {
            _points.RemoveAt(0);
        }
    }

    /// <summary>Of three points in one interval, removes the one whose value lies between the others.</summary>
    private void ThinLastInterval()
    {
        if (_points is not [.., var first, _, var last] || (long)(first.At / Interval) != (long)(last.At / Interval))
        {
            return;
        }

        var index = Enumerable.Range(_points.Count - 3, 3).OrderBy(i => _points[i].Value).ElementAt(1);
        if (_points[index].FollowsGap && index + 1 < _points.Count)
        {
            _points[index + 1] = _points[index + 1] with { FollowsGap = true };
        }

        _points.RemoveAt(index);
    }
}
