using Quorate.Gateway.Adapters;
using Quorate.Gateway.Metrics;

namespace Quorate.Gateway.Systems;

/// <summary>Records the queues and readers of each poll of an attached system.</summary>
internal sealed class SystemTrends
{
    private string? _server;

    public TrendSet Set { get; private set; } = new();

    /// <param name="appended">The counter of the reader's source; null if it has none.</param>
    /// <returns>Null if the lag is unknown or only a bound.</returns>
    public static TrendReading? ReadingOf(SystemLag reader, long? appended, int generation = 0)
    {
        if (reader.State == SystemStates.Unknown || reader.IsCountCapped)
        {
            return null;
        }

        // The position also moves when records are deleted, and when an operator resets a stuck reader.
        long? position = appended is null || reader.Lost > 0 ? null : PositionOf(reader);
        var isStuck = reader is { State: SystemStates.Stopped } or { State: SystemStates.Stalled, Parts.Count: 1 };
        var basis = HashCode.Combine(reader.Parts.Count, isStuck ? position + 1 : 0);
        return new(reader.Behind, appended, position, basis, generation);
    }

    /// <param name="readers">The evaluated readers of the poll.</param>
    public void Observe(Reading reading, IEnumerable<SystemLag> readers)
    {
        var server = ServerIdentity.Of(reading.ServerIds) ?? _server;
        if (ServerIdentity.AreDifferent(server, _server))
        {
            Set = new();
        }

        _server = server;
        var groups = readers.Where(reader => reader.Type == "group").ToLookup(reader => reader.Reads);
        foreach (var queue in reading.Rows.OfType<SystemQueue>())
        {
            if (queue.Type is "topic" or "stream")
            {
                AddLog(queue, groups[queue.Name], queue.ReadAt ?? reading.At);
                continue;
            }

            var depth = queue.State == SystemStates.Unknown ? null : queue.Depth;
            TrendReading? read = depth is null ? null : new(depth.Value, queue.Appended);
            Set.Add(queue.Name, null, queue.ReadAt ?? reading.At, read);
        }

        foreach (var replica in readers.Where(reader => reader.Type != "group"))
        {
            Set.Add(replica.Name, replica.Reads, reading.At, ReadingOf(replica, replica.Parts.Sum(part => part.End)));
        }

        Set.EndRound(reading.At, isComplete: reading.Gaps.Count == 0);
    }

    private static long PositionOf(SystemLag reader) =>
        reader.Parts.Aggregate(0L, (sum, part) => unchecked(sum + part.Position));

    private void AddLog(SystemQueue log, IEnumerable<SystemLag> groups, DateTimeOffset at)
    {
        var consumed = groups.Any() ? long.MaxValue : (long?)null;
        var basis = 0;
        foreach (var group in groups)
        {
            var read = ReadingOf(group, log.Appended, log.Generation);
            Set.Add(group.Name, group.Reads, group.ReadAt ?? at, read);
            basis = unchecked(basis + (read?.Basis ?? 0));
            if (read?.Out is null || read.Value.Out < consumed)
            {
                consumed = read?.Out;
            }
        }

        var backlog = log.State == SystemStates.Unknown ? null : log.Backlog;
        TrendReading? own = backlog is null ? null : new(backlog.Value, log.Appended, consumed, basis, log.Generation);
        Set.Add(log.Name, null, at, own);
    }
}
