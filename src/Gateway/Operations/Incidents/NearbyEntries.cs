using Quorate.Gateway.Archive;
using Quorate.Gateway.Audit;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Records;
using Quorate.Gateway.Timeline;

namespace Quorate.Gateway.Incidents;

/// <summary>Reads what happened in all regions of the process within a period. The sources overlap, and nothing is filtered by permissions yet.</summary>
internal sealed class NearbyEntries(ArchiveStore archive, RegionSet regions, RegionServices services, IServiceProvider process)
{
    /// <summary>The records of one kind and region that are read before the start, after the start and before the end.</summary>
    private const int Slice = 150;

    private const int RecentActions = 200;

    private static readonly TimeSpan ArchiveTimeout = TimeSpan.FromSeconds(5);

    /// <summary>What this gateway has itself. The archive receives it some seconds later, and a shared archive receives nothing without a quorum.</summary>
    public IEnumerable<IncidentEntry> ReadRecent(DateTimeOffset from, DateTimeOffset to, bool withActions)
    {
        var first = regions.First.Id;
        var own = regions.Served.SelectMany(region =>
            services.Of(region).GetRequiredService<TimelineStore>().All().Where(each => each.At >= from && each.At <= to)
                .Select(each => IncidentEntries.Of(each, region.Id))
                .Concat(services.Of(region).GetRequiredService<ActivityRecorder>().Recent()));
        if (!withActions || process.GetService<AuditRecorder>() is not { Logs: [var actions, ..] })
        {
            return own;
        }

        // Without a quorum, the audit log does not have the action that stopped a node yet.
        var unreported = process.GetRequiredService<AuditReporter>().Unreplicated().Select(note => new AuditEntry(
            0, DateTimeOffset.FromUnixTimeMilliseconds(note.AtMs), note.Context.Account, "", note.Context.Level, note.Context.Operation, note.Context.Resource,
            null, note.Result, 0, null, note.Reason, "", null));
        return own.Concat(unreported.Concat(actions.Before(long.MaxValue, from, []).Take(RecentActions))
            .Select(each => IncidentEntries.Of(each, first)).OfType<IncidentEntry>());
    }

    public async Task<(List<IncidentEntry> Entries, bool Truncated, string? Failure)> ReadArchiveAsync(
        DateTimeOffset from, DateTimeOffset start, DateTimeOffset to, bool withActions, CancellationToken cancel)
    {
        string[] kinds = [RecordKinds.Mark, RecordKinds.Change, ActivityRecorder.Kind, ActivityRecorder.KeyWriteKind];
        var queries = regions.Served.SelectMany(_ => withActions ? kinds : kinds[..^1], (region, kind) => (Kind: kind, Region: region.Id))
            .Concat(withActions ? [(RecordKinds.Audit, regions.First.Id)] : [])
            .Select(each => new RecordQuery(each.Kind, each.Region, from.ToUnixTimeMilliseconds(), to.ToUnixTimeMilliseconds()) { Limit = Slice }).ToList();
        try
        {
            var (rows, truncated) = await archive.ReadAsync(
                (database, limit) => ReadSlicesAsync(database, queries, start.ToUnixTimeMilliseconds(), limit), cancel)
                .WaitAsync(ArchiveTimeout, cancel);
            return ([.. rows.Select(EntryOf).OfType<IncidentEntry>()], truncated, null);
        }
        catch (Exception error) when (error is RefusedRequestException or TimeoutException)
        {
            return ([], false, (error as RefusedRequestException)?.Problem.Detail ?? $"The database did not respond within {ArchiveTimeout.TotalSeconds:0} s.");
        }
    }

    private static async Task<(List<RecordRow> Rows, bool Truncated)> ReadSlicesAsync(
        ArchiveDatabase database, List<RecordQuery> queries, long start, CancellationToken cancel)
    {
        var (rows, truncated) = (new List<RecordRow>(), false);
        foreach (var query in queries)
        {
            var before = await database.RecordsAsync(query with { To = start - 1, NewestFirst = true }, cancel);
            var after = await database.RecordsAsync(query with { From = start }, cancel);
            var last = after.Count < Slice ? [] : await database.RecordsAsync(query with { From = after[^1].At, NewestFirst = true }, cancel);
            rows.AddRange([.. before, .. after, .. last]);
            truncated |= before.Count == Slice || last.Count == Slice;
        }

        return (rows, truncated);
    }

    private static IncidentEntry? EntryOf(RecordRow row) => row.Kind switch
    {
        RecordKinds.Audit => IncidentEntries.Of(row.Read<AuditEntry>(), row.Region),
        RecordKinds.Mark or RecordKinds.Change => IncidentEntries.Of(row.Read<EventView>(), row.Region),
        _ => row.Read<IncidentEntry>(),
    };
}
