namespace Quorate.Dashboard.Model;

/// <summary>One account of an incident: its related timeline entries, with its notes, notifications and returns.</summary>
internal static class IncidentStory
{
    public const string Delivery = "delivery";

    /// <summary>The channels receive one notification within this time.</summary>
    private static readonly TimeSpan SameNotification = TimeSpan.FromSeconds(30);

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
            .Where(entry => !repeated.Contains((entry.Event.Who, entry.Event.Subject))).ToList();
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

    /// <summary>
    /// Whether an entry has the time at which a problem began, but the value with which its alert fired after a delay.
    /// </summary>
    public static bool HasLaterValue(this IncidentDetails details, IncidentEntry entry) =>
        entry.Event.Topic == "system.alert.fired" && details.Alerts.Select(alert => alert.Problem)
            .Where(problem => problem.Kind == entry.Event.Who && problem.Subject == entry.Event.Subject)
            .Any(problem => problem.Value is not null && HasDelay(problem));

    /// <summary>The alert whose end an entry reports; null for any other entry.</summary>
    public static AlertView? EndedBy(this IncidentDetails details, IncidentEntry entry) => details.Alerts.FirstOrDefault(alert =>
        alert.ResolvedAt == entry.Event.At && alert.Problem.Kind == entry.Event.Who
            && alert.Problem.Subject == entry.Event.Subject);

    /// <summary>An alert of a closed incident whose condition held at its last end; null without one.</summary>
    public static AlertView? Unrepaired(this IncidentDetails details) =>
        details.Incident.End is null ? null : AlertOutcome.Unrepaired(details.Alerts);

    private static bool HasDelay(HealthProblem problem) =>
        problem.Kind == ProblemKinds.Custom || problem.Info.After > TimeSpan.Zero;

    /// <summary>One entry for each notification, which names all its channels.</summary>
    private static IEnumerable<IncidentEntry> Deliveries(IncidentDetails details, Text text)
    {
        var sent = new List<(string State, DateTimeOffset At, List<string> Channels)>();
        var worded = details.Deliveries.Where(each => text.Has($"Delivery.{each.State}"));
        foreach (var delivery in worded.OrderBy(each => each.At))
        {
            var same = sent.FindLastIndex(
                each => each.State == delivery.State && delivery.At - each.At <= SameNotification);
            if (same < 0 || sent[same].Channels.Contains(delivery.Channel))
            {
                sent.Add((delivery.State, delivery.At, [delivery.Channel]));
                continue;
            }

            sent[same].Channels.Add(delivery.Channel);
        }

        return sent.Select(each => Own(Delivery, each.At, text[$"Delivery.{each.State}", text.Join(each.Channels)]));
    }

    private static IncidentEntry Own(string kind, DateTimeOffset at, string words) =>
        new(kind, IncidentRelations.Incident, SystemView.Own, null, new(0, at, "", ProblemSeverities.Info, null, words));
}
