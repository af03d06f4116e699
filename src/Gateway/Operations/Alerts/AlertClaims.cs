using System.Diagnostics;
using Quorate.Gateway.Operations.Archive;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Alerts;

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
    public static readonly TimeSpan ArchiveLimit = TimeSpan.FromSeconds(5);

    private const int MaxAttempts = 2;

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
        // Gateways claim at the same moment. If the row's partition does not exist yet, all but one fail to create it, and succeed at the next attempt.
        var (began, left) = (Stopwatch.GetTimestamp(), ArchiveLimit);
        for (var attempt = 0; attempt < MaxAttempts && left > TimeSpan.Zero; attempt++, left = ArchiveLimit - Stopwatch.GetElapsedTime(began))
        {
            try
            {
                return await archive.UseAsync(InsertAndReadAsync, left, cancel);
            }
            catch (ArchiveException)
            {
                // If the last attempt fails too, the gateway sends the notification.
            }
        }

        return [];

        async Task<Dictionary<string, string>> InsertAndReadAsync(ArchiveDatabase database, CancellationToken limit)
        {
            await database.AddAsync(note, limit);
            var rows = await database.RecordsAsync(new(note.Kind, note.Region, note.At, note.At) { Keys = [note.Key, SentRow(note).Key] }, limit);
            return rows.ToDictionary(row => row.Key, row => row.Body);
        }
    }
}
