namespace Quorate.Server.Platform.Metrics;

/// <summary>The tracks of the cluster's own objects. Each reading is judged once, when it is added.</summary>
internal sealed class TrendSet
{
    private readonly Lock _gate = new();
    private Dictionary<(string Name, string? Source), TrendTrack> _tracks = [];

    /// <summary>Records one round of readings, and evicts the objects that it lacks.</summary>
    /// <param name="readings">A reading is null if the object exists, but its backlog is unknown.</param>
    public void Add(DateTimeOffset at, IReadOnlyList<(string Name, string? Source, TrendReading? Reading)> readings)
    {
        lock (_gate)
        {
            Dictionary<(string Name, string? Source), TrendTrack> tracks = new(readings.Count);
            foreach (var (name, source, reading) in readings)
            {
                tracks[(name, source)] = TrackOf(name, source).With(at, reading);
            }

            _tracks = tracks;
        }
    }

    /// <summary>Records a round without readings.</summary>
    public void Interrupt()
    {
        lock (_gate)
        {
            _tracks = _tracks.ToDictionary(each => each.Key, each => each.Value.Interrupted());
        }
    }

    /// <param name="source">What a reader reads; null for a queue.</param>
    public TrendTrack TrackOf(string name, string? source) =>
        Volatile.Read(ref _tracks).GetValueOrDefault((name, source), TrendTrack.Empty);

    /// <returns>The result of the last reading, without the history; null if the object has never been read.</returns>
    public RowTrend? Of(string name, string? source) => TrackOf(name, source).Trend;

    public List<SavedTrack> Save() =>
        SavedTrack.Of(Volatile.Read(ref _tracks).Select(each => (each.Key.Name, each.Key.Source, each.Value)));

    /// <summary>The next reading is judged together with the restored points.</summary>
    public void Restore(IEnumerable<SavedTrack> saved)
    {
        lock (_gate)
        {
            var tracks = _tracks.ToDictionary();
            foreach (var track in saved.Where(track => track.Count > 0))
            {
                tracks[(track.Name, track.Source)] = TrackOf(track.Name, track.Source).After(track.Points());
            }

            _tracks = tracks;
        }
    }
}
