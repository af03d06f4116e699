namespace Quorate.Gateway.Metrics;

/// <summary>
/// The rate of a counter, from one of its changes to another. A fixed window would contain a varying number of
/// periodic batches or commits. Times are in seconds.
/// </summary>
internal sealed class CounterRate(double startedAt, long initial)
{
    /// <summary>A counter that changes all the time has a rate over one to two of these.</summary>
    private const int Step = 30;

    /// <summary>Changes that are further apart are not periodic.</summary>
    private const int MaxPeriod = 150;

    private Mark _older = new(startedAt, initial);
    private Mark _newer = new(startedAt, initial);
    private Mark _changed = new(startedAt, initial);
    private double _period;

    /// <param name="previousAt">The time of the reading before this one.</param>
    public void Add(double previousAt, double at, long count)
    {
        if (count == _changed.Count)
        {
            return;
        }

        if (previousAt - _changed.At > MaxPeriod)
        {
            _changed = _changed with { At = previousAt };
            _older = _changed;
            _newer = _changed;
        }

        _period = at - _changed.At;
        _changed = new(at, count);
        if (at - _newer.At >= Step)
        {
            _older = _newer;
            _newer = _changed;
        }
    }

    /// <returns>Null if the readings cover less than <paramref name="minSpan"/>.</returns>
    public double? At(double now, double minSpan)
    {
        if (now - _older.At < minSpan)
        {
            return null;
        }

        if (now - _changed.At > Math.Max(Step, 2 * _period))
        {
            return 0;
        }

        // The rate begins to fall when the next change is overdue.
        var end = Math.Max(_changed.At, now - _period);
        return Math.Round((_changed.Count - _older.Count) / (end - _older.At), 3);
    }

    private readonly record struct Mark(double At, long Count);
}
