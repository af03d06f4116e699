namespace Quorate.Gateway.Metrics;

/// <summary>The trends of one system's objects. A poll only records; estimates are computed on request.</summary>
internal sealed class TrendSet
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Name, string? Source), TrendTrack> _tracks = [];
    private int _round;

    /// <param name="source">What a reader reads; null for a queue.</param>
    /// <param name="reading">Null if the object exists, but its value is unknown.</param>
    public void Add(string name, string? source, DateTimeOffset at, TrendReading? reading)
    {
        lock (_gate)
        {
            if (!_tracks.TryGetValue((name, source), out var track))
            {
                if (reading is null)
                {
                    return;
                }

                track = new(at);
                _tracks[(name, source)] = track;
            }

            track.Round = _round;
            track.IsInterrupted |= reading is null;
            if (reading is { } known)
            {
                track.Add(at, known);
            }
        }
    }

    /// <summary>Evicts the objects that a complete poll lacked. An incomplete poll gives them a gap first.</summary>
    public void EndRound(DateTimeOffset at, bool isComplete)
    {
        lock (_gate)
        {
            foreach (var (key, track) in _tracks.Where(each => each.Value.Round != _round))
            {
                track.IsInterrupted = true;
                if (isComplete || track.AgeAt(at) > TrendTrack.MaxInterval)
                {
                    _tracks.Remove(key);
                }
            }

            _round++;
        }
    }

    /// <summary>Records a failed poll.</summary>
    public void Interrupt()
    {
        lock (_gate)
        {
            foreach (var track in _tracks.Values)
            {
                track.IsInterrupted = true;
            }
        }
    }

    /// <param name="historyUntil">Null omits the history.</param>
    public RowTrend? Of(string name, string? source, long value, DateTimeOffset? historyUntil = null)
    {
        lock (_gate)
        {
            if (!_tracks.TryGetValue((name, source), out var track))
            {
                return null;
            }

            var trend = track.Measure(value);
            return historyUntil is { } now ? trend with { History = track.History(now) } : trend;
        }
    }
}
