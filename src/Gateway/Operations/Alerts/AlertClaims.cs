using Quorate.Gateway.Archive;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Records;

namespace Quorate.Gateway.Alerts;

internal enum Claim
{
    Own,
    Foreign,
    Sent,

    /// <summary>The archive is unavailable too.</summary>
    Unknown,
}

/// <summary>Without a quorum, the cluster cannot decide which gateway sends a notification. The first gateway to insert a row in the archive does.</summary>
internal sealed class AlertClaims(ArchiveStore archive, GatewayId gateway)
{
    private static readonly TimeSpan ArchiveLimit = TimeSpan.FromSeconds(5);

    public async Task<Claim> ClaimAsync(AlertView alert, string channel, CancellationToken cancel)
    {
        var claim = RowOf(alert, channel);
        var known = await InsertAsync(claim, cancel);
        return known.ContainsKey(SentRow(claim).Key) ? Claim.Sent
            : !known.TryGetValue(claim.Key, out var owner) ? Claim.Unknown
            : owner == claim.Body ? Claim.Own
            : Claim.Foreign;
    }

    public Task MarkSentAsync(AlertView alert, string channel, CancellationToken cancel) => InsertAsync(SentRow(RowOf(alert, channel)), cancel);

    private static RecordRow SentRow(RecordRow claim) => claim with { Key = $"{claim.Key} sent" };

    private RecordRow RowOf(AlertView alert, string channel) => RecordRow.Of(
        RecordKinds.Claim, alert.Problem.Region!, new DateTimeOffset(alert.Problem.Since.UtcDateTime.Date),
        $"{alert.Id} {alert.State} {channel}", gateway.Value);

    /// <returns>The bodies of this row and of the row that marks it as sent; empty while the database is unavailable.</returns>
    private async Task<Dictionary<string, string>> InsertAsync(RecordRow note, CancellationToken cancel)
    {
        try
        {
            return await archive.UseAsync(InsertAndReadAsync, ArchiveLimit, cancel);
        }
        catch (ArchiveException)
        {
            return [];
        }

        async Task<Dictionary<string, string>> InsertAndReadAsync(ArchiveDatabase database, CancellationToken limit)
        {
            await database.AddAsync(note, limit);
            var rows = await database.RecordsAsync(new(note.Kind, note.Region, note.At, note.At) { Keys = [note.Key, SentRow(note).Key] }, limit);
            return rows.ToDictionary(row => row.Key, row => row.Body);
        }
    }
}
