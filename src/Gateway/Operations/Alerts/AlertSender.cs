using Microsoft.EntityFrameworkCore;
using Quorate.Gateway.Archive;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Notifications;
using Quorate.Gateway.Records;
using Quorate.Gateway.Timeline;

namespace Quorate.Gateway.Alerts;

/// <summary>Tells each channel once that an alert of this gateway fires, and once that it is resolved; what fails is tried again. Who was told stands with the alert.</summary>
internal sealed class AlertSender(Region region, AlertLedger ledger, AlertChannels channels, ArchiveStore archive, GatewayId gateway, TimeProvider time)
{
    /// <summary>An Alertmanager forgets what it does not hear again.</summary>
    private static readonly TimeSpan Refresh = TimeSpan.FromMinutes(1);

    /// <summary>For the gateway that claimed a message to send it.</summary>
    private static readonly TimeSpan ClaimLasts = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ArchiveLimit = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(string Id, string Channel), Delivery> _deliveries = [];

    public async Task SendAsync(CancellationToken cancel)
    {
        var own = ledger.Read().Where(alert => alert.Value.Value.Gateway == gateway.Value).ToDictionary(alert => alert.Key, alert => alert.Value.Value);
        var (silenced, ids) = (ledger.Silenced(time.GetUtcNow()), own.Values.Select(alert => alert.View.Id).ToHashSet());
        foreach (var gone in _deliveries.Keys.Where(key => !ids.Contains(key.Id)))
        {
            _deliveries.Remove(gone);
        }

        // What was tried longest ago comes first: a message that is always refused must not hold up the others.
        var due = from channel in channels.All
                  from alert in own
                  let delivery = DeliveryOf(alert.Value.View, channel)
                  where IsDue(alert.Value, channel, delivery, silenced(alert.Value.View) is not null)
                  orderby delivery.TriedAt
                  select (Name: alert.Key, alert.Value.View, Channel: channel, Delivery: delivery);
        foreach (var (name, view, channel, delivery) in due.Where(each => each.Channel.RetryAt <= time.GetUtcNow()))
        {
            if (Find(name, view)?.Value is not { } alert || alert.View.State != view.State || alert.Gateway != gateway.Value)
            {
                continue;
            }

            // Noting it may take several attempts, and sending must not.
            delivery.TriedAt = time.GetUtcNow();
            var isRefresh = alert.Told.GetValueOrDefault(channel.View.Name) == view.State;
            delivery.IsSent = (delivery.IsSent && !isRefresh) || await (ledger.IsUnsaved(name) && !isRefresh ? SendUndecidedAsync(channel, view, delivery, cancel) : channel.SendAsync(view, delivery.TriedAt, cancel));
            while (delivery.IsSent && !isRefresh && Find(name, view) is var (now, revision)
                && !await ledger.SaveAsync(name, now with { Told = now.Told.SetItem(channel.View.Name, view.State) }, revision, cancel))
            {
                // Somebody changed it meanwhile, and the mirror has that by now.
            }
        }

        // Should it end before such a channel is back, that one still hears of it.
        foreach (var (name, view, channel, _) in due.Where(each => each.Channel.View.Failure is not null))
        {
            if (Find(name, view) is var (alert, revision) && !alert.Told.ContainsKey(channel.View.Name))
            {
                await ledger.SaveAsync(name, alert with { Told = alert.Told.Add(channel.View.Name, AlertStates.Pending) }, revision, cancel);
            }
        }
    }

    private Shared<AlertRecord>? Find(string name, AlertView alert) => ledger.Read().GetValueOrDefault(name) is { } found && found.Value.View.Id == alert.Id ? found : null;

    private Delivery DeliveryOf(AlertView alert, AlertChannel channel) => _deliveries.GetValueOrDefault((alert.Id, channel.View.Name)) is { } known && known.State == alert.State
        ? known
        : _deliveries[(alert.Id, channel.View.Name)] = new Delivery(alert.State, time.GetUtcNow());

    private bool IsDue(AlertRecord alert, AlertChannel channel, Delivery delivery, bool isSilenced) => (alert.View.State, alert.Told.GetValueOrDefault(channel.View.Name)) switch
    {
        (AlertStates.Firing, AlertStates.Firing) => !isSilenced && channel.View.Kind == AlertChannel.Alertmanager && time.GetUtcNow() - delivery.TriedAt >= Refresh,
        (AlertStates.Firing, _) => !isSilenced && TimelineQuery.Rank(alert.View.Problem.Severity) >= TimelineQuery.Rank(channel.View.Severity),
        (AlertStates.Resolved, AlertStates.Firing or AlertStates.Pending) => true,
        _ => false,
    };

    /// <summary>Where the cluster cannot say whose alert it is, the database does. Where neither can, twice is better than never.</summary>
    /// <returns>Whether some gateway has sent it.</returns>
    private async Task<bool> SendUndecidedAsync(AlertChannel channel, AlertView alert, Delivery delivery, CancellationToken cancel)
    {
        var claim = RecordRow.Of(RecordKinds.Claim, region.Id, new DateTimeOffset(alert.Problem.Since.UtcDateTime.Date), $"{alert.Id} {alert.State} {channel.View.Name}", gateway.Value);
        var sent = claim with { Key = $"{claim.Key} sent" };
        var known = await NoteAsync(claim, cancel);
        if (known.ContainsKey(sent.Key))
        {
            return true;
        }

        var mayTry = known.GetValueOrDefault(claim.Key, claim.Body) == claim.Body || time.GetUtcNow() - delivery.DueAt > ClaimLasts;
        if (!mayTry || !await channel.SendAsync(alert, time.GetUtcNow(), cancel))
        {
            return false;
        }

        await NoteAsync(sent, cancel);
        return true;
    }

    /// <returns>Who came first with this note and those that go on from it; nothing while the database is away.</returns>
    private async Task<Dictionary<string, string>> NoteAsync(RecordRow note, CancellationToken cancel)
    {
        try
        {
            return await archive.UseAsync(InsertAsync, ArchiveLimit, cancel);
        }
        catch (ArchiveException)
        {
            return [];
        }

        async Task<Dictionary<string, string>> InsertAsync(ArchiveDatabase database, CancellationToken limit)
        {
            await using (var transaction = await database.Database.BeginTransactionAsync(limit))
            {
                await database.InsertAsync([note], limit);
                await transaction.CommitAsync(limit);
            }

            return await database.Records.Where(row => row.Kind == note.Kind && row.Region == note.Region && row.At == note.At && row.Key.StartsWith(note.Key))
                .ToDictionaryAsync(row => row.Key, row => row.Body, limit);
        }
    }

    /// <summary>Of one state of an alert to one channel, by this process.</summary>
    private sealed record Delivery(string State, DateTimeOffset DueAt)
    {
        public DateTimeOffset TriedAt { get; set; }

        public bool IsSent { get; set; }
    }
}
