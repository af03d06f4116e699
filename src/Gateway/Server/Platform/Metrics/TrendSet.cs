namespace Quorate.Server.Platform.Metrics;

/// <summary>The tracks of the cluster's own objects.</summary>
/// <remarks>
/// A round names only the objects that have changed, and repeats the last reading of the others. A track that
/// <see cref="TrendTrack.IsAtRest">is at rest</see> takes no part in the rounds. It is extended when it is read.
/// </remarks>
internal sealed class TrendSet
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Name, string? Source), TrendTrack> _tracks = [];

    /// <summary>The tracks that are not at rest, each with the reading that the next round repeats.</summary>
    private Dictionary<(string Name, string? Source), TrendReading?> _moving = [];
    private DateTimeOffset _roundAt;
    private bool _isInterrupted;

    /// <summary>
    /// Gives the name of a queue whose trend or <see cref="TrendTrack.MayDrain"/> has changed. A handler must be quick.
    /// </summary>
    public event Action<string>? QueueChanged;

    /// <summary>Whether the next round must read all objects, because a restored track can have lost its object.</summary>
    public bool NeedsAll { get; private set; }

    /// <summary>Records one round.</summary>
    /// <param name="readings">A reading is null if the object exists, but its backlog is unknown.</param>
    /// <param name="gone">The objects that no longer exist; null if those are all that have no reading.</param>
    public void Add(
        DateTimeOffset at,
        IReadOnlyList<(string Name, string? Source, TrendReading? Reading)> readings,
        IEnumerable<(string Name, string? Source)>? gone = null)
    {
        lock (_gate)
        {
            if (at < _roundAt || (at - _roundAt).TotalSeconds > TrendTrack.MaxSpacing)
            {
                // A gap, or a change of the clock, concerns every track.
                WakeAll();
            }

            foreach (var key in gone ?? [.. _tracks.Keys.Except(readings.Select(each => (each.Name, each.Source)))])
            {
                _tracks.Remove(key);
                _moving.Remove(key);
            }

            foreach (var (name, source, reading) in readings)
            {
                Wake((name, source));
                _moving[(name, source)] = reading;
            }

            var moving = _moving;
            _moving = [];
            foreach (var (key, reading) in moving)
            {
                Set(key, _tracks[key].With(at, reading));
                if (!_tracks[key].IsAtRest)
                {
                    _moving[key] = reading;
                }
            }

            _roundAt = at;
            _isInterrupted = false;
            NeedsAll &= gone is not null;
        }
    }

    /// <summary>Records a round without readings.</summary>
    public void Interrupt()
    {
        lock (_gate)
        {
            if (_isInterrupted)
            {
                return;
            }

            WakeAll();
            foreach (var key in _moving.Keys)
            {
                Set(key, _tracks[key].Interrupted());
            }

            _isInterrupted = true;
        }
    }

    /// <param name="source">What a reader reads; null for a queue.</param>
    public TrendTrack TrackOf(string name, string? source)
    {
        lock (_gate)
        {
            return Current((name, source));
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

    public List<SavedTrack> Save()
    {
        List<(string Name, string? Source, TrendTrack Track)> busiest;
        lock (_gate)
        {
            var keys = _tracks.OrderByDescending(each => each.Value.Points.Length).Take(SavedTrack.MaxSaved);
            busiest = [.. keys.Select(each => (each.Key.Name, each.Key.Source, Current(each.Key)))];
        }

        return SavedTrack.Of(busiest);
    }

    /// <summary>The next reading is judged together with the restored points.</summary>
    public void Restore(IEnumerable<SavedTrack> saved)
    {
        lock (_gate)
        {
            foreach (var track in saved.Where(track => track.Count > 0))
            {
                var key = (track.Name, track.Source);
                Wake(key);
                Set(key, _tracks[key].After(track.Points()));
                NeedsAll = true;
            }
        }
    }

    private TrendTrack Current((string Name, string? Source) key)
    {
        if (!_tracks.TryGetValue(key, out var track))
        {
            return TrendTrack.Empty;
        }

        return _moving.ContainsKey(key) ? track : track.RestingUntil(_roundAt);
    }

    private void Wake((string Name, string? Source) key)
    {
        var track = Current(key);
        _tracks[key] = track;
        _moving.TryAdd(key, track.Last);
    }

    private void WakeAll()
    {
        foreach (var key in _tracks.Keys.ToList())
        {
            Wake(key);
        }
    }

    private void Set((string Name, string? Source) key, TrendTrack track)
    {
        var before = _tracks[key];
        _tracks[key] = track;
        if (key.Source is null && (before.Trend != track.Trend || before.MayDrain != track.MayDrain))
        {
            QueueChanged?.Invoke(key.Name);
        }
    }
}
