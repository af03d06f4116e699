using System.Runtime.InteropServices;

namespace Quorate.Gateway.Metrics;

/// <param name="In">A counter of arrivals. If it decreases, the object was recreated.</param>
/// <param name="Out">A counter of consumed messages.</param>
/// <param name="Basis">Changes when the counters cannot be compared with earlier ones.</param>
/// <param name="Generation">Changes when another object takes the name.</param>
internal readonly record struct TrendReading(
    long Value, long? In = null, long? Out = null, int Basis = 0, int Generation = 0);

/// <summary>The last 15 minutes of one value. A constant value takes two points. Times are in seconds.</summary>
internal sealed class TrendTrack(DateTimeOffset origin)
{
    /// <summary>Readings further apart have a gap between them, even if no poll failed.</summary>
    public const int MaxInterval = 300;

    private const int MaxPoints = 32;
    private const int MaxValues = 30;
    private const int Kept = 900;
    private const double MinSpacing = 4.5;

    /// <summary>Growth is measured across a shorter outage, so that one failed poll does not erase it.</summary>
    private const int MaxBridged = 45;

    /// <summary>A backlog that is consumed within this time is work in progress, as between two commits.</summary>
    private const int InProgress = 6;

    private static readonly int[] Steps = [5, 10, 15, 30];

    private readonly List<TrendPoint> _points = [];
    private TrendReading _last;
    private CounterRate? _in;
    private CounterRate? _out;
    private int _measuredFrom;

    /// <summary>Whether the last attempt to read the value failed.</summary>
    public bool IsInterrupted { get; set; }

    /// <summary>The last round of its <see cref="TrendSet"/> that listed the object.</summary>
    public int Round { get; set; }

    public double AgeAt(DateTimeOffset now) => (now - origin).TotalSeconds - _points[^1].At;

    public void Add(DateTimeOffset at, TrendReading reading)
    {
        var tenths = (int)Math.Round((at - origin).TotalSeconds * 10);
        var elapsed = _points.Count == 0 ? double.MaxValue : (tenths - _points[^1].Tenths) / 10.0;
        if (elapsed is <= 0 and > -MaxBridged)
        {
            // The object was not read again. A larger step back is a change of the clock.
            return;
        }

        if (elapsed < 0 || reading.In < _last.In || reading.Generation != _last.Generation)
        {
            _points.Clear();
        }

        var point = new TrendPoint(tenths, reading.Value, IsInterrupted || elapsed > MaxInterval);
        if (_points.Count == 0 || (point.FollowsGap && elapsed > MaxBridged))
        {
            _measuredFrom = tenths;
        }

        Count(point, reading);
        Append(point);
        IsInterrupted = false;
    }

    /// <param name="value">The current value, which can be newer than the last reading.</param>
    public RowTrend Measure(long value)
    {
        if (IsInterrupted)
        {
            return RowTrend.Unknown;
        }

        var first = _points.FindIndex(point => point.Tenths >= _measuredFrom);
        var growth = TrendSlope.Of(CollectionsMarshal.AsSpan(_points)[first..]);
        var consumed = _out?.At(_points[^1].At, MinSpacing);
        var isInProgress = value <= consumed * InProgress && Math.Abs(growth ?? 0) < consumed / 4;
        if (growth is { } rate)
        {
            growth = value == 0 || isInProgress ? 0 : Math.Round(rate, 3);
        }

        double? emptyIn = growth < 0 ? Math.Ceiling(value / -growth.Value) : null;
        return new(growth, emptyIn, _in?.At(_points[^1].At, MinSpacing), consumed);
    }

    /// <summary>Returns the value at the end of each interval. A young track has shorter intervals.</summary>
    public OverviewTrend History(DateTimeOffset now)
    {
        var end = _points[^1].At + (IsInterrupted ? Math.Max(AgeAt(now), 0) : 0);
        var step = Steps.FirstOrDefault(each => end - _points[0].At < each * (MaxValues - 1), Steps[^1]);
        var last = (int)Math.Ceiling(end / step);
        var first = Math.Max((int)Math.Ceiling(_points[0].At / step), last - MaxValues + 1);
        var values = Enumerable.Range(first, last - first + 1).Select(index => ValueAt(Math.Min(index * step, end)));
        return new(origin.AddSeconds((first - 1) * step), step, [.. values], []);
    }

    private double? ValueAt(double at)
    {
        var index = _points.FindIndex(point => point.At >= at);
        if (index < 0)
        {
            return null;
        }

        var after = _points[index];
        if (index == 0 || after.At == at)
        {
            return after.Value;
        }

        var before = _points[index - 1];
        var share = (at - before.At) / (after.At - before.At);
        return after.FollowsGap ? null : Math.Round(double.Lerp(before.Value, after.Value, share));
    }

    private void Count(TrendPoint point, TrendReading reading)
    {
        var isComparable = point.Tenths != _measuredFrom && reading.Basis == _last.Basis && !(reading.Out < _last.Out);
        _in = Continue(_in, reading.In);
        _out = Continue(_out, reading.Out);
        _last = reading;

        CounterRate? Continue(CounterRate? rate, long? count)
        {
            if (count is null)
            {
                return null;
            }

            if (rate is null || !isComparable)
            {
                return new(point.At, count.Value);
            }

            rate.Add(_points[^1].At, point.At, count.Value);
            return rate;
        }
    }

    private void Append(TrendPoint point)
    {
        if (_points is [.., var before, { FollowsGap: false } last] && !point.FollowsGap)
        {
            var isConstant = before.Value == last.Value && last.Value == point.Value;
            if (isConstant || last.At - before.At < MinSpacing)
            {
                _points.RemoveAt(_points.Count - 1);
            }
        }

        while (_points.Count > 1 && point.At - _points[1].At >= Kept)
        {
            _points.RemoveAt(0);
        }

        if (_points.Count == MaxPoints)
        {
            Thin();
        }

        _points.Add(point);
    }

    /// <summary>Removes a point where they lie closest. Recent points stay closer together than old ones.</summary>
    private void Thin()
    {
        var index = Enumerable.Range(1, _points.Count - 2).MinBy(Loss);
        if (_points[index].FollowsGap)
        {
            _points[index + 1] = _points[index + 1] with { FollowsGap = true };
        }

        _points.RemoveAt(index);

        double Loss(int i) => (_points[i + 1].At - _points[i - 1].At) / (_points[^1].At - _points[i].At + (Kept / 3.0));
    }
}
