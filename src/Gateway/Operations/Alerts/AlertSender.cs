using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>
/// Delivers the queued notifications, retries failed ones, and records in each alert what a channel has received.
/// </summary>
internal sealed class AlertSender(
    AlertClaims claims, AlertOrigin origin, IIncidentLookup incidents, TimeProvider time)
{
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    /// <summary>A group is sent when no alert has joined it for this long, so that a cause and its consequences arrive together.</summary>
    public static readonly TimeSpan GroupWait = TimeSpan.FromSeconds(2);

    /// <summary>
    /// A wave, or a burst beyond the limit of alerts, can still grow in the next poll of a watched system.
    /// </summary>
    private static readonly TimeSpan GrowthWait = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan MaxGroupWait = TimeSpan.FromSeconds(10);

    /// <summary>The minimum time between two summaries of the same group.</summary>
    private static readonly TimeSpan GroupInterval = TimeSpan.FromSeconds(30);

    /// <summary>The time that another gateway has to send what it claimed.</summary>
    private static readonly TimeSpan ClaimTimeout = TimeSpan.FromSeconds(30);

    private Dictionary<(string Id, string State, string Channel, string Grades), Delivery> _deliveries = [];
    private Dictionary<(string Channel, string Group, string State), DateTimeOffset> _summarizedAt = [];

    public async Task SendAsync(IReadOnlyList<QueuedNotification> queued, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        _summarizedAt = _summarizedAt.Where(each => (now - each.Value).Duration() < GroupInterval).ToDictionary();
        _deliveries = queued.SelectMany(each => each.Alerts, (each, alert) => KeyOf(alert, each.Channel)).Distinct()
            .ToDictionary(key => key, key => _deliveries.GetValueOrDefault(key) ?? new Delivery(now));

        // The least recently tried batch comes first, so that a message that is always rejected does not block the others.
        var batches = from each in queued
                      let batch =
                          each.Alerts.Select(alert => new Item(alert, each.Channel, _deliveries[KeyOf(alert, each.Channel)]))
                          .Where(item => !item.Alert.IsRepeat || now - item.Delivery.TriedAt >= RepeatInterval).ToList()
                      where batch.Count > 0
                      orderby batch.Min(item => item.Delivery.TriedAt)
                      select (Notification: each, Items: batch);
        foreach (var (notification, batch) in batches.ToList())
        {
            if (notification.Channel.RetryAt <= time.GetUtcNow() && IsReady(notification, batch, now))
            {
                await DeliverAsync(notification, batch, cancel);
            }

            // If the alert ends before the channel recovers, the channel still receives the resolution.
            foreach (var item in batch.Where(
                item => item.Channel.IsDown && item.Find()?.Value.Told.ContainsKey(item.ChannelName) == false))
            {
                await RecordAsync(item, AlertStates.Pending, cancel);
            }
        }
    }

    /// <summary>
    /// An escalation can be due in the round after the previous message, and is then another delivery.
    /// </summary>
    private static (string, string, string, string) KeyOf(DueAlert alert, AlertChannel channel) =>
        (alert.View.Id, alert.Next, channel.View.Name, string.Join(' ', alert.Sent));

    private static (string, string, string) KeyOf(QueuedNotification queued) =>
        (queued.Channel.View.Name, queued.Group.Key, queued.Alerts[0].Next);

    private static async Task RecordAsync(Item item, string state, CancellationToken cancel)
    {
        while (item.Find() is var (alert, revision) && !await item.Alert.Ledger.SaveAsync(
            item.Alert.Name, item.WithDelivery(alert, state), revision, cancel))
        {
            // The record has changed, and the mirror has that change by now.
        }
    }

    /// <summary>Whether the message would soon have a larger count, or the errors that it lacks.</summary>
    private static bool IsGrowing(QueuedNotification queued, List<Item> batch, DateTimeOffset now)
    {
        if (batch[0].Alert.Next != AlertStates.Firing)
        {
            return false;
        }

        var beyondLimit = Math.Max(queued.Group.Members.Count - Visibility.ShownOfAKind, 0);
        foreach (var item in batch)
        {
            var size = beyondLimit + (item.Alert.View.Problem.Failures?.NewCount ?? 0);
            if (size > item.Delivery.Size || item.Alert.AwaitsErrors)
            {
                item.Delivery.Size = size;
                item.Delivery.GrewAt = now;
            }
        }

        return batch.Exists(item => (now - item.Delivery.GrewAt).Duration() < GrowthWait);
    }

    private bool IsReady(QueuedNotification queued, List<Item> batch, DateTimeOffset now)
    {
        // An escalation is due only while its cause lasts, which can be shorter than the wait.
        var isGrowing = IsGrowing(queued, batch, now);
        var isSettled = batch.TrueForAll(item => item.Alert is { IsEscalation: true, IsRenewal: false })
            || ((now - batch.Max(item => item.Delivery.DueAt)).Duration() >= GroupWait && !isGrowing)
            || now - batch.Min(item => item.Delivery.DueAt) >= MaxGroupWait;
        return batch[0].Alert.IsRepeat || queued.IsQuiet || (isSettled && !_summarizedAt.ContainsKey(KeyOf(queued)));
    }

    private async Task DeliverAsync(QueuedNotification queued, List<Item> due, CancellationToken cancel)
    {
        // Since the round, an alert can have changed its state, its owner or its delivery status.
        var batch = due.FindAll(item => item.Find()?.Value is { } alert && alert.View.State == item.Alert.View.State
            && alert.Gateway == item.Alert.Owner
            && IsUnchanged(alert.Told.GetValueOrDefault(item.ChannelName), item.Alert.Told));
        foreach (var item in batch)
        {
            item.Delivery.TriedAt = time.GetUtcNow();
            item.Delivery.IsSent |= queued.IsQuiet;
        }

        var unsent = batch.FindAll(item => item.Alert.IsRepeat || !item.Delivery.IsSent);
        var own = await ClaimAsync(unsent, cancel);

        // Without a quorum, only the claims show what another gateway has sent. An incident without a message would
        // be announced again.
        NoteInIncidents(queued, [.. unsent.Except(own).Where(item => item.Delivery.IsSent)]);
        if (own.Count > 0)
        {
            await SendAsync(queued, own, cancel);
        }

        foreach (var item in batch.Where(item => item.Delivery.IsSent && !item.Alert.IsRepeat))
        {
            if (item.Delivery.HasClaim)
            {
                await claims.MarkSentAsync(item.Claimed, item.ChannelName, cancel);
            }

            await RecordAsync(item, item.Alert.Next, cancel);
        }

        static bool IsUnchanged(string? stored, string? queued) => stored == queued || stored == AlertStates.Pending;
    }

    private async Task SendAsync(QueuedNotification queued, List<Item> own, CancellationToken cancel)
    {
        var channel = queued.Channel;
        var notification = GroupedNotification.Compose(
            queued.Group, own.ConvertAll(item => item.Alert), origin, channel.QuotesErrors);

        // A retry continues after the keys that the pager has accepted.
        var done = own.SelectMany(item => item.Delivery.Keys).Concat(queued.DoneKeys).ToHashSet();
        foreach (var item in own)
        {
            item.Delivery.Keys = done;
        }

        foreach (var id in queued.FormerIds.Except(done).ToList())
        {
            if (!await channel.SendAsync(Under(id, notification), time, cancel))
            {
                return;
            }

            done.Add(id);
        }

        var isDone = done.Contains(own[0].Alert.View.IncidentId!);

        notification = queued.Key is null ? notification : Under(queued.Key, notification);
        foreach (var part in own.Zip(notification.Alerts).Chunk(channel.View.Kind == AlertChannelKinds.Webhook ? 1 : own.Count))
        {
            var message = notification with { Alerts = [.. part.Select(each => each.Second)] };
            var isSent = isDone || await channel.SendAsync(message, time, cancel);
            if (!isSent)
            {
                return;
            }

            Array.ForEach(part, each => each.First.Delivery.IsSent = true);
        }

        if (isDone && queued.FormerIds.All(queued.DoneKeys.Contains))
        {
            return;
        }

        if (channel.Summarizes)
        {
            _summarizedAt[KeyOf(queued)] = time.GetUtcNow();
        }

        NoteInIncidents(queued, own);

        static Notification Under(string id, Notification message) =>
            message with { Alerts = [.. message.Alerts.Select(each => each with { Group = each.Group! with { IncidentId = id } })] };
    }

    private void NoteInIncidents(QueuedNotification queued, List<Item> items)
    {
        var channel = queued.Channel;
        var reported = items.Select(item => item.Alert).Where(alert => channel.IsForPeople || !alert.IsRepeat);
        Action<string, IncidentDelivery> note = channel.IsForPeople ? incidents.Note : incidents.NoteTransition;
        foreach (var sent in reported.GroupBy(alert => alert.View.IncidentId!))
        {
            var severity = sent.Select(alert => alert.View.Problem.Severity).MinBy(ProblemGrouping.Order)!;
            var delivery = new IncidentDelivery(time.GetUtcNow(), channel.View.Name, sent.First().Next, severity, queued.Key);
            foreach (var id in queued.FormerIds.Prepend(sent.Key))
            {
                note(id, delivery);
            }
        }
    }

    /// <summary>Returns the alerts that this gateway sends. If neither the cluster nor the archive can decide, a duplicate is better than a loss.</summary>
    private async Task<List<Item>> ClaimAsync(List<Item> unsent, CancellationToken cancel)
    {
        var (own, hasArchive) = (new List<Item>(), true);
        foreach (var each in unsent)
        {
            var claim = hasArchive && !each.Alert.IsRepeat && each.Alert.Ledger.IsUnsaved(each.Alert.Name)
                ? await claims.ClaimAsync(each.Claimed, each.ChannelName, cancel)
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

    private sealed record Item(DueAlert Alert, AlertChannel Channel, Delivery Delivery)
    {
        public string ChannelName => Channel.View.Name;

        /// <summary>Each escalation and each acknowledgement has a claim of its own.</summary>
        public AlertView Claimed => Alert.View with { State = Alert.Message };

        public AlertRecord WithDelivery(AlertRecord record, string state)
        {
            if (state == AlertRecord.Acknowledged)
            {
                record = record.WithAcknowledged(ChannelName, Delivery.Keys.Append(Alert.View.IncidentId!));
            }

            return record.WithDelivery(ChannelName, state, Alert.View.Problem);
        }

        public Shared<AlertRecord>? Find() =>
            Alert.Ledger.Read().GetValueOrDefault(Alert.Name) is { } found && found.Value.View.Id == Alert.View.Id ? found : null;
    }

    /// <summary>This process's attempts to send one state of an alert to one channel.</summary>
    private sealed class Delivery(DateTimeOffset dueAt)
    {
        public DateTimeOffset DueAt => dueAt;

        public DateTimeOffset TriedAt { get; set; }

        public long Size { get; set; }

        public DateTimeOffset GrewAt { get; set; }

        /// <summary>Recording a delivery can take several attempts, which must not send it again.</summary>
        public bool IsSent { get; set; }

        public bool HasClaim { get; set; }

        /// <summary>The keys for which a pager has received this state.</summary>
        public HashSet<string> Keys { get; set; } = [];
    }
}
