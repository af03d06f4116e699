using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.History;
using Quorate.Gateway.Operations.Upgrades;
using Quorate.Server.Cluster.Timeline;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;
using Quorate.Server.Security.Audit;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Reads what happened in all regions of the process within a period. The sources overlap, and nothing is filtered by permissions yet.</summary>
internal sealed class NearbyEntries(ArchiveStore archive, RegionSet regions, RegionServices services, IServiceProvider process)
{
    /// <summary>The records of one kind and region that are read before the start, after the start and before the end.</summary>
    private const int Slice = 150;

    /// <summary>Covers the time before the start, even if three accounts use all of their allowance.</summary>
    private const int KeyWriterSlice = 600;

    private const int RecentActions = 200;

    /// <summary>A user's text cannot contain this, because its quotes are escaped.</summary>
    private const string KeyTopicJson = $"\"topic\":\"{IncidentEntries.KeyTopic}\"";

    private static readonly TimeSpan ArchiveTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Most changes of a busy period are key writes, of which a timeline keeps few. Only the visible ones nearest to the start are parsed.</summary>
    public static IEnumerable<IncidentEntry> Parse(List<RecordRow> rows, DateTimeOffset start, int maxKeyWrites, Func<IncidentEntry, bool> isVisible)
    {
        var startMs = start.ToUnixTimeMilliseconds();
        var byKind = rows.DistinctBy(row => (row.Kind, row.Region, row.At, row.Key))
            .ToLookup(row => row.Kind == RecordKinds.Change && row.Body.Contains(KeyTopicJson, StringComparison.Ordinal));
        return Visible(byKind[true].OrderBy(row => (Math.Abs(row.At - startMs), row.At))).Take(maxKeyWrites).Concat(Visible(byKind[false]));

        IEnumerable<IncidentEntry> Visible(IEnumerable<RecordRow> some) => some.Select(EntryOf).OfType<IncidentEntry>().Where(isVisible);
    }

    /// <summary>What this gateway has itself. The archive receives it some seconds later, and a shared archive receives nothing without a quorum.</summary>
    public IEnumerable<IncidentEntry> ReadRecent(DateTimeOffset from, DateTimeOffset to, bool withActions)
    {
        var first = regions.First.Id;
        var own = regions.Served.SelectMany(region =>
            services.Of(region).GetRequiredService<TimelineStore>().All().Where(each => !HistoryRecorder.IsCopy(each))
                .Where(each => each.At >= from && each.At <= to)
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
        return own.Concat(unreported.Select(NotedParts.Split).Concat(actions.Before(long.MaxValue, from, []).Take(RecentActions))
            .Select(each => IncidentEntries.Of(each, first)).OfType<IncidentEntry>());
    }

    /// <summary>The successful actions of a recent period, oldest first.</summary>
    public IEnumerable<IncidentEntry> RecentSuccesses(DateTimeOffset from, DateTimeOffset to)
    {
        var recent = ReadRecent(from, to, withActions: true).Where(entry => entry.Event.At >= from && entry.Event.At <= to);
        return EntryMerging.Merge(recent).Where(entry =>
            entry.Result is { } result && OperationWords.EffectOf(entry.OperationId ?? "", result) == AuditEffect.Done);
    }

    public async Task<(List<RecordRow> Rows, bool Truncated, string? Failure)> ReadArchiveAsync(
        DateTimeOffset from, DateTimeOffset start, DateTimeOffset to, bool withActions, CancellationToken cancel)
    {
        string[] kinds = [RecordKinds.Mark, RecordKinds.Notice, RecordKinds.Change, RecordKinds.Activity, RecordKinds.KeyWriter];
        var queries = regions.Served.SelectMany(_ => withActions ? kinds : kinds[..^1], (region, kind) => (Kind: kind, Region: region.Id))
            .Concat(withActions ? [(RecordKinds.Audit, regions.First.Id)] : [])
            .Select(each => new RecordQuery(each.Kind, each.Region, from.ToUnixTimeMilliseconds(), to.ToUnixTimeMilliseconds())
            {
                Limit = each.Kind == RecordKinds.KeyWriter ? KeyWriterSlice : Slice,
            }).ToList();
        try
        {
            var (rows, truncated) = await archive.ReadAsync(
                (database, limit) => ReadSlicesAsync(database, queries, start.ToUnixTimeMilliseconds(), limit), cancel)
                .WaitAsync(regions.First.Cluster.Deadlines.Of(ArchiveTimeout), cancel);
            return (rows, truncated, null);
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
            // Most kinds have few records in the period, and need only this query.
            var last = await database.RecordsAsync(query with { NewestFirst = true }, cancel);
            rows.AddRange(last);
            if (last.Count == query.Limit && last[^1] is var oldest)
            {
                var earlier = query with { To = Math.Min(start - 1, oldest.At), NewestFirst = true, After = (oldest.At, oldest.Key) };
                var before = await database.RecordsAsync(earlier, cancel);
                var after = oldest.At < start ? [] : await database.RecordsAsync(query with { From = start, To = oldest.At }, cancel);
                rows.AddRange([.. before, .. after]);
                truncated |= before.Count == query.Limit || after.Count == query.Limit;
            }
        }

        return (rows, truncated);
    }

    private static IncidentEntry? EntryOf(RecordRow row) => row.Kind switch
    {
        RecordKinds.Audit => IncidentEntries.Of(row.Read<AuditEntry>(), row.Region),
        RecordKinds.Mark or RecordKinds.Notice or RecordKinds.Change =>
            IncidentEntries.Of(StoredActions.WithArguments(row.Read<EventView>()), row.Region),
        _ => WithArguments(row.Read<IncidentEntry>()),
    };

    private static IncidentEntry WithArguments(IncidentEntry entry) =>
        entry with { Event = StoredActions.WithArguments(entry.Event) };
}
