using Quorate.Gateway.Archive;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.History;

/// <summary>Refuses the export of a time range whose records have not all reached the archive.</summary>
internal static class ArchivedRange
{
    /// <summary>The annotations of a loss that can affect any list or series.</summary>
    private static readonly string[] LossCodes =
        ["archive.buffer_overflow", "archive.buffer_lost", "archive.buffer_lost_before", "archive.record_too_large"];

    /// <exception cref="RefusedRequestException">Records are delayed or lost, and the caller needs all.</exception>
    public static async Task RequireWholeAsync(DateTimeOffset? from, DateTimeOffset? to, HttpContext context)
    {
        if (MissingRecords.AreAccepted(context))
        {
            return;
        }

        var services = context.RequestServices;
        RequireWritten(to, services.GetRequiredService<ArchiveWriter>());
        var marks = new RecordRange(RecordKinds.Mark, services.GetRequiredService<Region>().Id, from, to);
        await foreach (var row in services.GetRequiredService<ArchiveStore>().ScanAsync(marks, null, context.RequestAborted))
        {
            var mark = row.Read<EventView>();
            if (LossCodes.Contains(mark.Code))
            {
                var detail = $"The time range includes a loss at {mark.At:u}. {mark.Message} {MissingRecords.Advice}";
                throw new RefusedRequestException(new ProblemResult(MissingRecords.Kind, detail));
            }
        }
    }

    /// <summary>The archive can be readable while the gateway cannot write to it.</summary>
    private static void RequireWritten(DateTimeOffset? to, ArchiveWriter writer)
    {
        if (writer is not { DelayedSince: { } since, Status.MissingSince: not null } || to <= since)
        {
            return;
        }

        var detail = $"What this gateway recorded since {since:u} is not in the archive yet. {MissingRecords.Advice}";
        throw new RefusedRequestException(new ProblemResult(RecordReader.Unavailable, detail));
    }
}
