using Quorate.Server.Platform.Records;

namespace Quorate.Server.Primitives.Events;

/// <summary>
/// Finds the events that the archive lacks, from the ids of those that it has, oldest first. The archive misses events
/// that leave the cluster before a gateway has copied them.
/// </summary>
/// <param name="after">Events up to this id are not wanted, and so not missed.</param>
internal sealed class EventIdGaps(ClusterClient cluster, long after = 0)
{
    private static readonly long LatestMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private readonly ListGaps _gaps = new();
    private long? _lastId;
    private DateTimeOffset _lastAt;

    public IReadOnlyList<TimeGap> Gaps => _gaps.All;

    /// <summary>Notes the last event before a range, so that a gap at the start of the range is found.</summary>
    public async Task NotePrecedingAsync(RecordReader archive, RecordRange range, CancellationToken cancel)
    {
        if (range is not { Kind: RecordKinds.Event, From: { } from })
        {
            return;
        }

        await foreach (var row in archive.ScanAsync(new(range.Kind, range.Region, null, from), null, cancel).Take(1))
        {
            Note(row.At, row.Key);
        }
    }

    /// <summary>Notes an event by the time and the key of its row.</summary>
    public void Note(long atMs, string key)
    {
        if (long.TryParse(key, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id))
        {
            Note(id, DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(atMs, 0, LatestMs)));
        }
    }

    public void Note(long id, DateTimeOffset at)
    {
        // A restore leaves out ids on purpose.
        if (_lastId is { } last && id - 1 > last && id > cluster.Peek(state => state.Events.NextAfter(last)))
        {
            _gaps.Add(_lastAt, at);
        }

        _lastId = Math.Max(id, after);
        _lastAt = at;
    }
}
