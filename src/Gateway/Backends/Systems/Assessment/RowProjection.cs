using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;

namespace Quorate.Gateway.Backends.Systems.Assessment;

/// <summary>Builds the public rows of an attached system from their assessments. It decides nothing.</summary>
internal static class RowProjection
{
    public static SystemLag RowOf(ReaderAssessment assessed, string system)
    {
        var reader = assessed.Reader;
        SystemPosition[] parts = [.. assessed.Parts.Select(PositionOf)];

        // A replica has the state of its server.
        var state = reader.IsDown && assessed.State == SystemStates.Stopped ? SystemStates.Unreachable : assessed.State;
        return new(reader.Name, reader.Type, state, reader.Reads, reader.Unit, reader.Members, parts)
        {
            System = system,
            LastState = assessed.LastState,
            Caveats = reader.Caveats,
            BehindSeconds = assessed.Age.Value,
            IsAtLeast = assessed.Age.IsAtLeast,
            CaughtUpInSeconds = assessed.Trend?.EmptyInSeconds,
            ReadsPerSecond = assessed.ReadsTopic ? assessed.Trend?.OutPerSecond : null,
            ReadAt = reader.ReadAt,
            LastReadAt = reader.LastReadAt,
            AdvancedAt = assessed.MovedAt,
            StillSince = assessed.Stillest?.StillSince,
            Pending = reader.Pending,
            ConsumerCount = reader.ConsumerCount,
            Consumers = reader.Consumers,
            PendingEntries = reader.PendingEntries,
            Trend = assessed.Trend,
        };
    }

    /// <param name="groups">The groups that read a topic or stream.</param>
    public static SystemQueue RowOf(QueueAssessment assessed, IReadOnlyList<ReaderAssessment> groups, string system)
    {
        var row = assessed.Queue.Counts with { System = system, Trend = assessed.Trend };
        if (assessed.Jobs?.BusyWith is { } work)
        {
            row = row with { Jobs = row.Jobs! with { WorkersBusyWith = work } };
        }

        if (!row.IsLog)
        {
            return row;
        }

        row = LogBacklog.Of(row, groups);
        return row.Type == "topic" ? row with { WritesPerSecond = row.Trend?.InPerSecond } : row;
    }

    private static SystemPosition PositionOf(PartitionObservation part) =>
        new(part.Partition, part.Position, part.End, part.NextAt, part.Cursor)
        {
            OpenTransactionAt = part.OpenTransactionAt,
            Lost = part.Lost,
            Caveat = part.Caveat,
            IsCountCapped = part.IsCountCapped,
        };
}
