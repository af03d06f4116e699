using System.Text.Json.Serialization;

namespace Quorate.Server.Platform.Metrics;

/// <summary>A track as files and the archive store it. Members can be added but not renamed.</summary>
/// <param name="Changes">
/// Five numbers for each point: 1 if it follows a gap and otherwise 0, and then its time in milliseconds, its value
/// and its two counters, each as the difference from the last known one. An unknown counter is null.
/// </param>
internal sealed record SavedTrack(string Name, string? Source, IReadOnlyList<long?> Changes)
{
    /// <summary>Bounds what a gateway writes each minute for one system.</summary>
    public const int MaxSaved = 5000;

    private const int Width = 5;

    [JsonIgnore]
    public int Count => Changes.Count / Width;

    /// <summary>Saves the tracks with the most changes.</summary>
    public static List<SavedTrack> Of(IEnumerable<(string Name, string? Source, TrendTrack Track)> tracks)
    {
        var read = tracks.Where(each => each.Track.Points is not []);
        var busiest = read.OrderByDescending(each => each.Track.Points.Length).Take(MaxSaved);
        return [.. busiest.Select(each => Of(each.Name, each.Source, each.Track.Points))];
    }

    public static SavedTrack Of(string name, string? source, IEnumerable<TrendPoint> points)
    {
        List<long?> changes = [];
        var last = new long[Width];
        foreach (var point in points)
        {
            changes.Add(point.FollowsGap ? 1 : 0);
            long?[] fields = [(long)Math.Round(point.At * 1000), point.Value, point.In, point.Out];
            for (var i = 0; i < fields.Length; i++)
            {
                changes.Add(fields[i] - last[i]);
                last[i] = fields[i] ?? last[i];
            }
        }

        return new(name, source, changes);
    }

    public IEnumerable<TrendPoint> Points()
    {
        var last = new long[Width];
        for (var start = 0; start + Width <= Changes.Count; start += Width)
        {
            var fields = new long?[Width - 1];
            for (var i = 0; i < fields.Length; i++)
            {
                fields[i] = last[i] + Changes[start + 1 + i];
                last[i] = fields[i] ?? last[i];
            }

            yield return new(last[0] / 1000.0, last[1], fields[2], fields[3], FollowsGap: Changes[start] == 1);
        }
    }
}
