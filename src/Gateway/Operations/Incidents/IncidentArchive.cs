using System.Runtime.CompilerServices;
using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>
/// Resolved incidents in the archive. Records are immutable, so each version of an incident is a record at the incident's end, and a reader merges them.
/// Every query is a range of the primary key (kind, region, time, key).
/// </summary>
internal sealed class IncidentArchive(ArchiveIntake intake, ArchiveStore archive, RegionSet regions)
{
    /// <summary>An alert can be in several incidents, and an incident can reopen.</summary>
    private const int MaxEnds = 16;

    private const int MaxVersions = 250;

    public bool IsEnabled => archive.IsEnabled;

    public static IEnumerable<RecordRow> RowsOf(Incident incident, string region, DateTimeOffset end)
    {
        var row = RecordRow.Of(RecordKinds.Incident, region, end, "", incident);
        row = row with { Key = $"{incident.Id}-{RecordRow.KeyOf(row.Body)}" };

        // A copy at the previous end tells a scan that the versions there are outdated.
        RecordRow[] copy = incident.Episodes() is [.., { End: { } previous }, _]
            ? [row with { At = previous.ToUnixTimeMilliseconds() }]
            : [];
        return incident.Views().Select(alert => alert.Id).Union(incident.Ids())
            .Select(id => new RecordRow(RecordKinds.IncidentId, id, row.At, incident.Id, "{}"))
            .Append(row).Concat(copy);
    }

    public static bool IsId(string text) => text.All(char.IsAsciiHexDigitLower);

    /// <summary>Ignores an open incident.</summary>
    public void Add(Incident incident) => intake.Add(incident.End() is { } end ? RowsOf(incident, regions.First.Id, end) : []);

    /// <param name="id">The id of an incident or of one of its alerts.</param>
    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public async Task<Incident?> FindAsync(string id, CancellationToken cancel) => !IsEnabled || !IsId(id) ? null : await archive.ReadAsync(
        async (database, limit) =>
        {
            var ends = await database.RecordsAsync(new(RecordKinds.IncidentId, id, 0, long.MaxValue) { NewestFirst = true, Limit = MaxEnds }, limit);
            var wanted = (ends.Find(end => end.Key == id) ?? ends.FirstOrDefault())?.Key;
            Incident? found = null;
            foreach (var end in ends.Where(end => end.Key == wanted))
            {
                var versions = await database.RecordsAsync(
                    new(RecordKinds.Incident, regions.First.Id, end.At, end.At) { After = (end.At, end.Key), Limit = MaxVersions }, limit);
                found = versions.Where(row => IdOf(row) == wanted).Select(row => row.Read<Incident>())
                    .Aggregate(found, (all, next) => all?.Merge(next) ?? next);
            }

            return found;
        },
        cancel);

    /// <summary>Reads incidents by their end and id, newest first.</summary>
    /// <exception cref="RefusedRequestException">The archive is unavailable.</exception>
    public async IAsyncEnumerable<Incident> ScanAsync((long End, string Id)? after, [EnumeratorCancellation] CancellationToken cancel)
    {
        Incident? current = null;
        var at = 0L;
        await foreach (var row in archive.ScanAsync(new(RecordKinds.Incident, regions.First.Id, null, null), after, cancel))
        {
            if (current is not null && (current.Id != IdOf(row) || at != row.At))
            {
                if (IsLatest())
                {
                    yield return current;
                }

                current = null;
            }

            current = current?.Merge(row.Read<Incident>()) ?? row.Read<Incident>();
            at = row.At;
        }

        if (current is not null && IsLatest())
        {
            yield return current;
        }

        bool IsLatest() => !(current!.End()?.ToUnixTimeMilliseconds() > at);
    }

    private static string IdOf(RecordRow row) => row.Key.Split('-')[0];
}
