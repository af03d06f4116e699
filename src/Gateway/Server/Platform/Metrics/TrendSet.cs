namespace Quorate.Gateway.Metrics;

/// <summary>The tracks of one system's objects. Each reading is judged once, when it is added.</summary>
internal sealed class TrendSet
{
    /// <summary>Bounds what a gateway writes each minute. The tracks with the most changes are saved.</summary>
    private const int MaxSaved = 5000;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Name, string? Source), TrendTrack> _tracks = [];
    private int _round;

    /// <param name="source">What a reader reads; null for a queue.</param>
    /// <param name="reading">Null if the object exists, but its backlog is unknown.</param>
    /// <returns>As <see cref="Of"/>.</returns>
    public RowTrend? Add(string name, string? source, DateTimeOffset at, TrendReading? reading)
    {
        lock (_gate)
        {
            if (reading is null && !_tracks.ContainsKey((name, source)))
            {
                return null;
            }

            var track = TrackOf(name, source);
            track.Round = _round;
            track.IsInterrupted |= reading is null;
            if (reading is { } known)
            {
                track.Add(at, known);
            }

            return track.Trend;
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
                if (isComplete || TrendTrack.SecondsOf(at) - track.Points[^1].At > TrendTrack.KeptSeconds)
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

    /// <returns>The result of the last reading, without the history; null if the object has never been read.</returns>
    public RowTrend? Of(string name, string? source)
    {
        lock (_gate)
        {
            return _tracks.GetValueOrDefault((name, source))?.Trend;
        }
    }

    public OverviewTrend? HistoryOf(string name, string? source, DateTimeOffset now)
    {
        lock (_gate)
        {
            return _tracks.GetValueOrDefault((name, source))?.History(now);
        }
    }

    public List<SavedTrack> Save()
    {
        lock (_gate)
        {
            var busiest = _tracks.OrderByDescending(each => each.Value.Points.Count).Take(MaxSaved);
            return [.. busiest.Select(each => SavedTrack.Of(each.Key.Name, each.Key.Source, each.Value.Points))];
        }
    }

    /// <summary>The next reading is judged together with the restored points.</summary>
    public void Restore(IEnumerable<SavedTrack> saved)
    {
        lock (_gate)
        {
            foreach (var track in saved.Where(track => track.Count > 0))
            {
                TrackOf(track.Name, track.Source).Restore(track.Points());
            }
        }
    }

    private TrendTrack TrackOf(string name, string? source)
    {
        if (!_tracks.TryGetValue((name, source), out var track))
        {
            track = new() { Round = _round - 1 };
            _tracks[(name, source)] = track;
        }

        return track;
    }
}
