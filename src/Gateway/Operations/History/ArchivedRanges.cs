using System.Diagnostics;
using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.History;

/// <summary>A record passes the recorder, the intake and the buffer before it is in the database.</summary>
internal sealed class ArchivedRanges(ArchiveIntake intake, ArchiveWriter writer, ArchiveStore store) : IArchivedRanges
{
    /// <summary>The annotations of a loss that can affect any list or series.</summary>
    private static readonly string[] LossCodes =
        ["archive.buffer_overflow", "archive.buffer_lost", "archive.buffer_lost_before", "archive.record_too_large"];

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(25);

    /// <summary>The usual time between an event and the batch that has it, or that reports its loss.</summary>
    private TimeSpan Delay => intake.Options.Interval + TimeSpan.FromSeconds(2);

    public async Task RequireWholeAsync(DateTimeOffset? from, DateTimeOffset? to, HttpContext context)
    {
        if (MissingRecords.AreAccepted(context) || !intake.Options.Enabled)
        {
            return;
        }

        var region = context.RequestServices.GetRequiredService<Region>();
        var isPast = to < writer.WrittenUntil - Delay;
        if (!isPast)
        {
            await CatchUpAsync(region, context.RequestAborted);
        }

        var marks = new RecordRange(RecordKinds.Mark, region.Id, from, isPast ? to + Delay : null);
        await foreach (var row in store.ScanAsync(marks, null, context.RequestAborted))
        {
            var mark = row.Read<EventView>();
            if (LossCodes.Contains(mark.Code))
            {
                var detail = $"Records were lost shortly before {mark.At:u}. {mark.Message} {MissingRecords.Advice}";
                throw new RefusedRequestException(new ProblemResult(MissingRecords.Kind, detail));
            }
        }
    }

    private async Task CatchUpAsync(Region region, CancellationToken cancel)
    {
        var began = Stopwatch.GetTimestamp();
        var patience = region.Cluster.Deadlines.Of(Patience);
        var passes = intake.PassesOf(region.Id);
        await AwaitAsync(() => intake.PassesOf(region.Id) > passes);

        var batches = writer.Flush();
        await AwaitAsync(() => writer.HasWritten(batches));

        async Task AwaitAsync(Func<bool> isDone)
        {
            while (!isDone())
            {
                // The archive can be readable while the gateway cannot write to it.
                if (writer.Status.MissingSince is not null || Stopwatch.GetElapsedTime(began) > patience)
                {
                    var detail = $"What this gateway recorded since {writer.WrittenUntil:u} is not in the archive yet. "
                        + MissingRecords.Advice;
                    throw new RefusedRequestException(new ProblemResult(RecordReader.Unavailable, detail));
                }

                await Task.Delay(Poll, cancel);
            }
        }
    }
}
