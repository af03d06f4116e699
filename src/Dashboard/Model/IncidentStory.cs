namespace Quorate.Dashboard.Model;

/// <summary>One account of an incident: its related timeline entries, with its notes, notifications and returns.</summary>
internal static class IncidentStory
{
    public const string Delivery = "delivery";

    /// <summary>The channels receive one notification within this time.</summary>
    private static readonly TimeSpan SameNotification = TimeSpan.FromSeconds(30);

    /// <summary>A channel receives the parts of one notification, such as those for each key, within this time.</summary>
    private static readonly TimeSpan SameMoment = TimeSpan.FromSeconds(5);

    /// <param name="timeline">
    /// Null until it is read. It can be older than the incident, which therefore supplies notes and repairs.
    /// </param>
    public static List<IncidentEntry> Of(IncidentDetails details, IncidentTimeline? timeline, Text text)
    {
        // The second alert of a full server says the same as the first.
        var repeated = AffectedObject.Of(details.Alerts)
            .SelectMany(each => each.Alerts.Where(alert => alert.Rule == ProblemKinds.SystemDegraded)
                .DistinctBy(alert => alert.Problem.Subject).Skip(1))
            .Select(alert => ((string?)alert.Problem.Kind, alert.Problem.Subject)).ToHashSet();
        var related = (timeline?.Entries ?? []).Where(entry => !entry.IsNearby() && entry.Kind != IncidentEntryKinds.Note)
            .Where(entry => !repeated.Contains((entry.Event.Who, entry.Event.Subject)))
            .SelectMany(entry => Dated(entry, details, text)).ToList();
        related = [.. related.Where((entry, index) => index == 0 || !Repeats(entry, related[index - 1]))];
        var repairs = details.Repairs.Where(
            repair => !related.Exists(entry => entry.IsRepair && entry.Event.At == repair.Event.At));
        var notes = details.Notes.Select(note => Own(IncidentEntryKinds.Note, note.At, note.Text) with { Actor = note.By });
        var returns = details.Episodes.Skip(1).Select(each => Own(IncidentEntryKinds.Event, each.Start, text["Incident.Returned"]));
        var deliveries = Deliveries(details, text);
        return
        [
            .. returns.Concat(related).Concat(repairs.Select(repair => repair with { IsRepair = true, IsRelated = true }))
                .Concat(notes).Concat(deliveries).OrderBy(entry => entry.Event.At),
        ];
    }

    /// <summary>The alert whose end an entry reports; null for any other entry.</summary>
    public static AlertView? EndedBy(this IncidentDetails details, IncidentEntry entry) => details.Alerts.FirstOrDefault(alert =>
        alert.ResolvedAt == entry.Event.At && alert.Problem.Kind == entry.Event.Who
            && alert.Problem.Subject == entry.Event.Subject);

    /// <summary>An alert of a closed incident whose condition held at its last end; null without one.</summary>
    public static AlertView? Unrepaired(this IncidentDetails details) =>
        details.Incident.End is null ? null : AlertOutcome.Unrepaired(details.Alerts);

    /// <summary>An application can declare its queue at every start.</summary>
    private static bool Repeats(IncidentEntry entry, IncidentEntry previous) =>
        entry is { Kind: IncidentEntryKinds.Configuration, IsRepair: false } && entry.Actor == previous.Actor
        && entry.Event.Message == previous.Event.Message && entry.Event.Region == previous.Event.Region;

    /// <summary>
    /// The entries of an alert's start and end have figures from other times. They lose them, and the peak becomes an
    /// entry at the time of its measurement.
    /// </summary>
    private static IncidentEntry[] Dated(IncidentEntry entry, IncidentDetails details, Text text)
    {
        var item = entry.Event;
        var alert = details.EndedBy(entry) ?? details.Alerts.FirstOrDefault(
            each => each.Problem.Since == item.At && each.Problem.Kind == item.Who && each.Problem.Subject == item.Subject);
        var isEnd = item.Code is "alert.resolved" or "alert.ended";
        if (!(isEnd || item.Code == "alert.fired") || alert?.Peak is not { } peak)
        {
            return [entry];
        }

        var rule = alert.Rule == alert.Problem.Kind ? text.State(StateWords.Of(alert.Problem)) : alert.Rule;
        var name = text.ShortTitle(alert.Problem with { Region = null }, isResolved: true)
            ?? $"{rule.Replace('_', ' ')} {alert.Problem.Target.Name ?? alert.Problem.Subject}".Trim();
        var measured = text.Of(AlertOutcome.AtPeak(alert));
        if (isEnd)
        {
            return [Worded("ended", item.At, text["Story.Ended", name])];
        }

        var beganAt = item.At == alert.Problem.Since ? alert.Problem.BeganAt : item.At;
        if ((peak.At - beganAt).Duration() < TimeSpan.FromSeconds(1) && item.Message == peak.Message)
        {
            return [entry];
        }

        return [Worded("began", beganAt, text["Story.Began", name]), Worded("peak", peak.At, text["Story.Peak", measured])];

        IncidentEntry Worded(string topic, DateTimeOffset at, string words) =>
            entry with { Event = item with { At = at, Topic = topic, Message = words, Code = null, Arguments = null } };
    }

    /// <summary>One entry for each notification, which names all its channels.</summary>
    private static IEnumerable<IncidentEntry> Deliveries(IncidentDetails details, Text text)
    {
        var sent = new List<(string State, DateTimeOffset At, List<string> Channels)>();
        var worded = details.Deliveries.Where(each => text.Has($"Delivery.{each.State}"));
        foreach (var delivery in worded.OrderBy(each => each.At))
        {
            var same = sent.FindLastIndex(
                each => each.State == delivery.State && delivery.At - each.At <= SameNotification);
            if (same < 0 || (sent[same].Channels.Contains(delivery.Channel) && delivery.At - sent[same].At > SameMoment))
            {
                sent.Add((delivery.State, delivery.At, [delivery.Channel]));
                continue;
            }

            sent[same].Channels.Add(delivery.Channel);
        }

        return sent.Select(
            each => Own(Delivery, each.At, text[$"Delivery.{each.State}", text.Join([.. each.Channels.Distinct()])]));
    }

    private static IncidentEntry Own(string kind, DateTimeOffset at, string words) =>
        new(kind, IncidentRelations.Incident, SystemView.Own, null, new(0, at, "", ProblemSeverities.Info, null, words));
}
