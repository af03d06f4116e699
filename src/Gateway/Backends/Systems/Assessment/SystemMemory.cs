using Quorate.Gateway.Backends.Systems.Assessment.Coverage;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment;

/// <summary>What the polls have shown of one attached system. The value is immutable.</summary>
/// <param name="Server">The <see cref="ServerIdentity"/> of the system that it describes; null if that is unknown.</param>
/// <param name="Readers">By the reader's name and its source.</param>
internal sealed record SystemMemory(
    string? Server,
    IReadOnlyDictionary<(string Name, string Source), ReaderMemory> Readers,
    IReadOnlyDictionary<string, QueueMemory> Queues,
    CoverageMemory Coverage)
{
    public static readonly SystemMemory Empty = new(
        null, new Dictionary<(string, string), ReaderMemory>(), new Dictionary<string, QueueMemory>(), CoverageMemory.Empty);

    /// <param name="source">What a reader reads; null for a queue.</param>
    public TrendTrack TrackOf(string name, string? source)
    {
        var track = source is null ? Queues.GetValueOrDefault(name)?.Track : Readers.GetValueOrDefault((name, source))?.Track;
        return track ?? TrendTrack.Empty;
    }

    public List<SavedTrack> SaveTracks() => SavedTrack.Of(
    [
        .. Queues.Select(each => (each.Key, (string?)null, each.Value.Track)),
        .. Readers.Select(each => (each.Key.Name, (string?)each.Key.Source, each.Value.Track)),
    ]);

    /// <summary>Records a failed poll.</summary>
    public SystemMemory Interrupted() => this with
    {
        Readers = Readers.ToDictionary(each => each.Key, each => each.Value with { Track = each.Value.Track.Interrupted() }),
        Queues = Queues.ToDictionary(each => each.Key, each => each.Value with { Track = each.Value.Track.Interrupted() }),
    };

    /// <summary>Puts the tracks of an earlier run, or of another gateway, before the own ones.</summary>
    public SystemMemory After(string? server, IEnumerable<SavedTrack> saved, DateTimeOffset now)
    {
        if (ServerIdentity.AreDifferent(server, Server))
        {
            return this;
        }

        var readers = Readers.ToDictionary();
        var queues = Queues.ToDictionary();
        foreach (var each in saved.Where(track => track.Count > 0))
        {
            var track = TrackOf(each.Name, each.Source).After(each.Points());
            if (each.Source is { } source)
            {
                var reader = readers.GetValueOrDefault((each.Name, source)) ?? new() { ListedAt = now };
                readers[(each.Name, source)] = reader with { Track = track };
            }
            else
            {
                var queue = queues.GetValueOrDefault(each.Name) ?? new() { ListedAt = now };
                queues[each.Name] = queue with { Track = track };
            }
        }

        return this with { Server = Server ?? server, Readers = readers, Queues = queues };
    }
}
