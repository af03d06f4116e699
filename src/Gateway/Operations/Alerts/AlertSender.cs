using Quorate.Gateway.Health;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Notifications;
using Quorate.Gateway.Views;

namespace Quorate.Gateway.Alerts;

/// <summary>
/// Notifies each channel once when an alert of this gateway fires, and once when it is resolved. Failed deliveries are retried. One sender serves all
/// regions of the process, because a group can span regions. The alert's record holds what each channel has received.
/// </summary>
internal sealed class AlertSender(
    RegionSet regions, IServiceProvider services, ChannelRouting routing, AlertClaims claims, AlertOrigin origin, GatewayId gateway, TimeProvider time)
{
    /// <summary>Alertmanager resolves an alert that is not repeated, so this continues during a silence.</summary>
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    /// <summary>A group is sent when no alert has joined it for this long, so that a cause and its consequences arrive together.</summary>
    private static readonly TimeSpan GroupWait = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan MaxGroupWait = TimeSpan.FromSeconds(10);

    /// <summary>The minimum time between two summaries of the same group.</summary>
    private static readonly TimeSpan GroupInterval = TimeSpan.FromSeconds(30);

    /// <summary>The time that another gateway has to send what it claimed.</summary>
    private static readonly TimeSpan ClaimTimeout = TimeSpan.FromSeconds(30);

    private Dictionary<(string Id, string State, string Channel), Delivery> _deliveries = [];
    private Dictionary<(string Channel, string Group, string State), DateTimeOffset> _summarizedAt = [];

    public async Task SendAsync(CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var sources = regions.Served.Select(region => new Source(region, services.GetRequiredService<RegionServices>().Of(region))).ToList();
        var due = FindDue(sources, now);
        var firing = new Lazy<List<HealthProblem>>(() => [.. sources.SelectMany(source => Firing(source, now))]);
        _summarizedAt = _summarizedAt.Where(each => now - each.Value < GroupInterval).ToDictionary();

        // The least recently tried batch comes first, so that a message that is always rejected does not block the others.
        var batches = from each in due
                      where each.Channel.RetryAt <= now
                      group each by (each.Channel, each.View.State, each.IsRepeat) into alike
                      let others = alike.Key.State == AlertStates.Firing ? firing.Value.FindAll(alike.Key.Channel.Includes) : []
                      from batch in GroupedNotification.Group(alike, each => each.View, others)
                      where alike.Key.IsRepeat || IsReady(batch.Group, batch.Alerts, now)
                      orderby batch.Alerts.Min(each => each.Delivery.TriedAt)
                      select batch;
        foreach (var (group, alerts) in batches.ToList())
        {
            await DeliverAsync(group, alerts, firing, cancel);
        }

        // If the alert ends before the channel recovers, the channel still receives the resolution.
        foreach (var each in due.Where(each => each.Channel.IsDown))
        {
            if (each.Find() is var (alert, revision) && !alert.Told.ContainsKey(each.ChannelName))
            {
                await each.Source.Ledger.SaveAsync(each.Name, alert with { Told = alert.Told.Add(each.ChannelName, AlertStates.Pending) }, revision, cancel);
            }
        }
    }

    private static bool IsDue(Due each, DateTimeOffset now) => (each.View.State, each.Told) switch
    {
        (AlertStates.Firing, AlertStates.Firing) => each.Channel.View.Kind == AlertChannelKinds.Alertmanager && now - each.Delivery.TriedAt >= RepeatInterval,
        (AlertStates.Firing, _) => each.View.SilencedUntil is null && each.Channel.Accepts(each.View.Problem),
        (AlertStates.Resolved, AlertStates.Firing or AlertStates.Pending) => true,
        _ => false,
    };

    /// <summary>Keeps "resolved" from being read as "all is well".</summary>
    private static IEnumerable<string> ResolutionNotes(ProblemGroup group, List<Due> alerts, List<HealthProblem> firing)
    {
        foreach (var each in alerts.DistinctBy(each => each.View.Rule))
        {
            if (!each.Source.Services.GetRequiredService<ActiveRules>().Read().Exists(rule => rule.Name == each.View.Rule && rule.Enabled))
            {
                yield return $"The rule {each.View.Rule} was disabled or deleted. Its condition may still hold.";
            }
        }

        if (ProblemGrouping.Group(firing.Where(alerts[0].Channel.Includes)).FirstOrDefault(other => other.Key == group.Key) is { } rest)
        {
            yield return $"Still firing: {rest.Message}";
        }
    }

    /// <summary>A record has the values from the time when its alert fired. A silence or a restart can delay the notification for hours.</summary>
    private static AlertView WithCurrentValues(AlertView alert, List<HealthProblem> firing) => alert is { State: AlertStates.Firing, Problem: var then }
        && firing.Find(now => (now.Region, now.Kind, now.Subject) == (then.Region, then.Kind, then.Subject)) is { } current
            ? alert with { Problem = then with { Value = current.Value, Detail = current.Detail, Message = current.Message } }
            : alert;

    private List<Due> FindDue(List<Source> sources, DateTimeOffset now)
    {
        var channels = routing.Refresh(now).All;
        var all = (
            from source in channels.Count == 0 ? [] : sources
            let silenced = source.Ledger.Silenced(now)
            let records = source.Ledger.Read()
            let repeated = source.Ledger.Repeated()
            from record in records
            where record.Value.Value.Gateway == gateway.Value && !repeated.Contains(record.Key)
            let view = record.Value.Value.View with { SilencedUntil = silenced(record.Value.Value.View) }
            from channel in channels
            let delivery = _deliveries.GetValueOrDefault((view.Id, view.State, channel.View.Name)) ?? new Delivery(now)
            select new Due(source, record.Key, view, record.Value.Value.Told.GetValueOrDefault(channel.View.Name), channel, delivery)).ToList();
        _deliveries = all.DistinctBy(each => (each.View.Id, each.View.State, each.ChannelName))
            .ToDictionary(each => (each.View.Id, each.View.State, each.ChannelName), each => each.Delivery);
        return all.FindAll(each => IsDue(each, now));
    }

    /// <summary>The problems of a region that fire and are not silenced, including those without an alert of their own.</summary>
    private IEnumerable<HealthProblem> Firing(Source source, DateTimeOffset now)
    {
        var silenced = source.Ledger.Silenced(now);
        return from verdict in source.Services.GetRequiredService<HealthMonitor>().Verdicts
               where verdict.Fires && (source.Region.Id == regions.First.Id || !AlertKeeper.IsOfProcess(verdict.Rule))
               where silenced(new AlertView("", verdict.Rule, AlertStates.Firing, verdict.Problem, null)) is null
               select verdict.Problem with { Region = source.Region.Id };
    }

    private bool IsReady(ProblemGroup group, List<Due> alerts, DateTimeOffset now) =>
        ((now - alerts.Max(each => each.Delivery.DueAt)).Duration() >= GroupWait || now - alerts.Min(each => each.Delivery.DueAt) >= MaxGroupWait)
        && !_summarizedAt.ContainsKey((alerts[0].ChannelName, group.Key, alerts[0].View.State));

    private async Task DeliverAsync(ProblemGroup group, List<Due> batch, Lazy<List<HealthProblem>> firing, CancellationToken cancel)
    {
        var channel = batch[0].Channel;
        if (channel.RetryAt > time.GetUtcNow())
        {
            return;
        }

        // Earlier batches took time, in which an alert can have changed its state or its owner.
        batch.RemoveAll(each => each.Find()?.Value is not { } alert || alert.View.State != each.View.State || alert.Gateway != gateway.Value);
        batch.ForEach(each => each.Delivery.TriedAt = time.GetUtcNow());
        if (await ClaimAsync(batch.FindAll(each => each.IsRepeat || !each.Delivery.IsSent), cancel) is [var first, ..] own)
        {
            var notes = first.View.State == AlertStates.Resolved ? ResolutionNotes(group, own, firing.Value) : [];
            var notification = GroupedNotification.Compose(group, own.ConvertAll(each => WithCurrentValues(each.View, firing.Value)), origin, notes);
            foreach (var part in own.Zip(notification.Alerts).Chunk(channel.View.Kind == AlertChannelKinds.Webhook ? 1 : own.Count))
            {
                if (!await channel.SendAsync(notification with { Alerts = [.. part.Select(each => each.Second)] }, time.GetUtcNow(), cancel))
                {
                    break;
                }

                Array.ForEach(part, each => each.First.Delivery.IsSent = true);
            }

            if (channel.Summarizes && first.Delivery.IsSent)
            {
                _summarizedAt[(first.ChannelName, group.Key, first.View.State)] = time.GetUtcNow();
            }
        }

        foreach (var each in batch.Where(each => each.Delivery.IsSent && !each.IsRepeat))
        {
            await RecordAsync(each, cancel);
        }
    }

    /// <summary>Returns the alerts that this gateway sends. If neither the cluster nor the archive can decide, a duplicate is better than a loss.</summary>
    private async Task<List<Due>> ClaimAsync(List<Due> unsent, CancellationToken cancel)
    {
        var (own, hasArchive) = (new List<Due>(), true);
        foreach (var each in unsent)
        {
            var claim = hasArchive && !each.IsRepeat && each.Source.Ledger.IsUnsaved(each.Name)
                ? await claims.ClaimAsync(each.View, each.ChannelName, cancel)
                : (Claim?)null;
            hasArchive &= claim != Claim.Unknown;
            each.Delivery.HasClaim = claim is Claim.Own or Claim.Foreign;
            if (claim == Claim.Sent)
            {
                each.Delivery.IsSent = true;
            }
            else if (claim != Claim.Foreign || time.GetUtcNow() - each.Delivery.DueAt > ClaimTimeout)
            {
                own.Add(each);
            }
            else if (own.Count == 0)
            {
                // The gateway that claimed the cause also sends its consequences.
                break;
            }
        }

        return own;
    }

    private async Task RecordAsync(Due each, CancellationToken cancel)
    {
        if (each.Delivery.HasClaim)
        {
            await claims.MarkSentAsync(each.View, each.ChannelName, cancel);
        }

        while (each.Find() is var (alert, revision)
            && !await each.Source.Ledger.SaveAsync(each.Name, alert with { Told = alert.Told.SetItem(each.ChannelName, each.View.State) }, revision, cancel))
        {
            // The record has changed, and the mirror has that change by now.
        }
    }

    private sealed record Source(Region Region, IServiceProvider Services)
    {
        public AlertLedger Ledger { get; } = Services.GetRequiredService<AlertLedger>();
    }

    /// <summary>An alert and a channel.</summary>
    /// <param name="Told">The state that the channel last received.</param>
    private sealed record Due(Source Source, string Name, AlertView View, string? Told, AlertChannel Channel, Delivery Delivery)
    {
        public string ChannelName => Channel.View.Name;

        public bool IsRepeat => Told == View.State;

        public Shared<AlertRecord>? Find() => Source.Ledger.Read().GetValueOrDefault(Name) is { } found && found.Value.View.Id == View.Id ? found : null;
    }

    /// <summary>This process's attempts to send one state of an alert to one channel.</summary>
    private sealed class Delivery(DateTimeOffset dueAt)
    {
        public DateTimeOffset DueAt => dueAt;

        public DateTimeOffset TriedAt { get; set; }

        /// <summary>Recording a delivery can take several attempts, which must not send it again.</summary>
        public bool IsSent { get; set; }

        public bool HasClaim { get; set; }
    }
}
