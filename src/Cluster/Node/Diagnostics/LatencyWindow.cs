using System.Diagnostics;

namespace Quorate.Node.Diagnostics;

/// <summary>The latest measurements of a duration, for percentiles over a short window. One writer, any readers.</summary>
public sealed class LatencyWindow
{
    private const int Capacity = 4096;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Reuse = TimeSpan.FromSeconds(1);

    private readonly (long At, long Ticks)[] _samples = new (long, long)[Capacity];
    private readonly Lock _gate = new();
    private long _count;
    private (long At, LatencyFigures Figures)? _ofFull;

    /// <summary>Told of each measurement, by whoever measures.</summary>
    public event Action<TimeSpan>? Added;

    public void Add(TimeSpan duration)
    {
        Added?.Invoke(duration);
        lock (_gate)
        {
            _samples[_count++ % Capacity] = (Stopwatch.GetTimestamp(), duration.Ticks);
        }
    }

    /// <summary>Those of a full window are up to a second old: it is not sorted anew for everybody who asks.</summary>
    public LatencyFigures Figures()
    {
        var (now, recent) = (Stopwatch.GetTimestamp(), new List<long>());
        lock (_gate)
        {
            if (_ofFull is { } known && Stopwatch.GetElapsedTime(known.At, now) < Reuse)
            {
                return known.Figures;
            }

            // From the newest backwards, so that an idle node reads one sample.
            for (var i = _count - 1; i >= Math.Max(_count - Capacity, 0) && Stopwatch.GetElapsedTime(_samples[i % Capacity].At, now) <= Window; i--)
            {
                recent.Add(_samples[i % Capacity].Ticks);
            }
        }

        recent.Sort();
        var figures = recent.Count == 0 ? default : new LatencyFigures(At(recent, 50), At(recent, 99));
        lock (_gate)
        {
            _ofFull = recent.Count == Capacity ? (now, figures) : null;
        }

        return figures;
    }

    private static TimeSpan At(List<long> sorted, int percent) => new(sorted[Math.Min(sorted.Count * percent / 100, sorted.Count - 1)]);
}

/// <summary>Percentiles over the last ten seconds; null when nothing was measured.</summary>
public readonly record struct LatencyFigures(TimeSpan? P50, TimeSpan? P99);
