using Quorate.Gateway.Adapters;
using Quorate.Gateway.Metrics;

namespace Quorate.Gateway.Systems;

/// <summary>Records the queues and readers of each poll of an attached system, and gives them their trends.</summary>
internal sealed class SystemTrends
{
    /// <summary>
    /// The <see cref="ServerIdentity"/> of the system that the tracks describe; null if it is unknown.
    /// </summary>
    public string? Server { get; private set; }

    public TrendSet Set { get; private set; } = new();

    /// <param name="appended">The counter of the reader's source; null if it has none.</param>
    /// <returns>Null if the lag is unknown or only a bound.</returns>
    public static TrendReading? ReadingOf(SystemLag reader, long? appended, int generation = 0)
    {
        if (reader.State == SystemStates.Unknown || reader.IsCountCapped || reader is { Node: not null, Parts: [] })
        {
            return null;
        }

        // An operator can reset a stuck reader, which is no consumption.
        var consumed = ConsumedBy(reader);
        var isStill = reader is { State: SystemStates.Stopped } or { State: SystemStates.Stalled, Parts.Count: 1 };
        var hasParts = reader is { Parts.Count: > 1, Behind: > 0 };
        return new(reader.Behind, appended, consumed)
        {
            Basis = isStill ? ~(consumed ?? 0) : reader.Parts.Count,
            Generation = generation,
            Parts = hasParts ? [.. reader.Parts.Select(part => (float)Math.Max(part.End - part.Position, 0))] : null,
            UsualPause = reader.UsualPause.TotalSeconds,
            IsStuck = reader.IsDeserted || reader.State is SystemStates.Stopped or SystemStates.Stalled,
        };
    }

    public void Restore(string? server, IEnumerable<SavedTrack> tracks)
    {
        if (!ServerIdentity.AreDifferent(server, Server))
        {
            Server ??= server;
            Set.Restore(tracks);
        }
    }

    /// <param name="judged">The readers of the poll, as <see cref="LagJudge"/> returns them.</param>
    /// <returns>All rows of the poll.</returns>
    public List<SystemRow> Observe(Reading reading, IEnumerable<SystemLag> judged)
    {
        var server = ServerIdentity.Of(reading.ServerIds) ?? Server;
        if (ServerIdentity.AreDifferent(server, Server))
        {
            Set = new();
        }

        Server = server;
        var logs = reading.Rows.OfType<SystemQueue>().Where(queue => queue.IsLog).ToLookup(log => log.Name);
        var readers = judged
            .Select(reader => Observe(reader, logs[reader.Reads].FirstOrDefault(), reading.At)).ToList();
        var groups = readers.Where(reader => reader.Type == "group").ToLookup(reader => reader.Reads);
        List<SystemRow> rows = [];
        foreach (var row in reading.Rows.Where(row => row is not SystemLag))
        {
            rows.Add(row switch
            {
                SystemQueue { IsLog: true } log => Observe(log, [.. groups[log.Name]], reading.At),
                SystemQueue queue => Observe(queue, reading.At),
                _ => row,
            });
        }

        Set.EndRound(reading.At, isComplete: reading.Gaps.Count == 0);
        return [.. rows, .. readers];
    }

    /// <summary>Unlike a Kafka group's commit, a position also moves when unread records are deleted.</summary>
    private static long? ConsumedBy(SystemLag reader)
    {
        var sum = 0L;
        foreach (var part in reader.Parts)
        {
            var isCommit = long.TryParse(part.Cursor, CultureInfo.InvariantCulture, out var commit);
            if (!isCommit && part.Lost > 0)
            {
                return null;
            }

            sum = unchecked(sum + (isCommit ? commit : part.Position));
        }

        return sum;
    }

    private SystemQueue Observe(SystemQueue queue, DateTimeOffset at)
    {
        TrendReading? read = null;
        if (queue is { State: not SystemStates.Unknown, Depth: { } depth })
        {
            var isStuck = queue.Jobs is { IsPaused: true } or { Workers: 0, Active: 0 };
            read = new(depth, queue.Appended) { IsStuck = isStuck };
        }

        return queue with { Trend = Set.Add(queue.Name, null, queue.ReadAt ?? at, read) };
    }

    /// <param name="log">Null for a replica, and if the poll lacks the group's topic or stream.</param>
    private SystemLag Observe(SystemLag reader, SystemQueue? log, DateTimeOffset at)
    {
        var appended = reader.Type == "group" ? log?.Appended : reader.Parts.Sum(part => part.End);
        var read = ReadingOf(reader, appended, log?.Generation ?? 0);
        if (reader.Type == "group" && log is { Type: "stream", Appended: null } && read is { } uncounted)
        {
            // Before Redis 7, a group's position is no counter.
            read = uncounted with { Out = null };
        }

        // A slow poll reads the ends of a topic long after it began.
        var readAt = reader.ReadAt ?? log?.ReadAt ?? at;
        if (readAt == at && log?.AppendedAt > at)
        {
            readAt = log.AppendedAt.Value;
        }

        var trend = Set.Add(reader.Name, reader.Reads, readAt, read);
        reader = reader.WithTrend(trend);
        if (log?.Type == "topic")
        {
            reader = reader with { ReadsPerSecond = trend?.OutPerSecond };
        }

        // A restored track knows the reader's cycle before this run of the gateway has seen one.
        if (reader is { State: SystemStates.Ok, ExceedsInterval: true, Trend.GrowthPerSecond: not null })
        {
            reader = reader with { State = SystemStates.CatchingUp };
        }

        // A reader that is far behind gets a warning only when it is known not to catch up.
        var isNotGaining = trend?.GrowthPerSecond >= 0 || (reader.IsCountCapped && reader.HasPace);
        if (reader.State == SystemStates.CatchingUp && isNotGaining)
        {
            return reader with { State = SystemStates.Slow };
        }

        return reader;
    }

    private SystemQueue Observe(SystemQueue log, List<SystemLag> groups, DateTimeOffset at)
    {
        // The groups decide the direction. The own track supplies the sparkline and the rate of arrivals.
        TrendReading? read = null;
        if (log is { State: not SystemStates.Unknown, Backlog: { } backlog })
        {
            read = new(backlog, log.Appended) { Generation = log.Generation };
        }

        var trend = Set.Add(log.Name, null, log.ReadAt ?? log.AppendedAt ?? at, read);
        log = LogBacklog.Of(log with { Trend = trend }, groups);
        return log.Type == "topic" ? log with { WritesPerSecond = log.Trend?.InPerSecond } : log;
    }
}
