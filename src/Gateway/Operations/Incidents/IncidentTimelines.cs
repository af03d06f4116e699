using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Builds one timeline from an incident's own entries and from what happened nearby.</summary>
internal sealed class IncidentTimelines(NearbyEntries nearby, IncidentStore store, TimeProvider time)
{
    private const int MaxNearby = 300;
    private const int MaxKeyWrites = 50;

    public static readonly TimeSpan Before = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan After = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Skew = EntryMerging.Skew;

    /// <param name="details">The part of the incident that the caller may read.</param>
    public async Task<IncidentTimeline> ReadAsync(Incident incident, IncidentDetails details, Rights rights, CancellationToken cancel)
    {
        var (view, now, withActions) = (details.Incident, time.GetUtcNow(), rights.Reads(AccessAreas.Audit, null));
        var (from, to) = (view.Start - Before, view.End is { } end && end + After < now ? end + After : now);
        if (WrongClock.IsAhead(view.Start, to))
        {
            view = view with { Start = to };
            from = to - Before;
        }

        var (rows, truncated, failure) = await nearby.ReadArchiveAsync(from, view.Start, to, withActions, cancel);
        var archived = NearbyEntries.Parse(rows, view.Start, MaxKeyWrites + 1, entry => IncidentEntries.IsVisible(entry, rights));

        // Incidents have their alerts even without a quorum. The archive adds the alerts of older incidents.
        var others = store.All.SelectMany(stored => stored.Incident.Occurrences()).Where(alert => !incident.Has(alert.Id))
            .DistinctBy(alert => alert.Id).ToList();
        var known = others.Concat(incident.Views()).ToLookup(alert => (alert.Problem.Region, (string?)alert.Problem.Kind, alert.Problem.Subject));
        var found = archived.Where(entry => entry.Kind != IncidentEntryKinds.Alert || !known[(entry.Event.Region, entry.Event.Who, entry.Event.Subject)]
                .Any(alert => entry.Event.At >= alert.Problem.Since - Skew && !(entry.Event.At > alert.ResolvedAt + Skew)))
            .Concat(others.Where(alert => alert.Problem.Since <= to && !(alert.ResolvedAt < from)).SelectMany(IncidentEntries.Of))
            .Concat(nearby.ReadRecent(from, to, withActions))
            .Where(entry => entry.Event.At >= from && entry.Event.At <= to && IncidentEntries.IsVisible(entry, rights))
            .ToLookup(entry => entry.Relation == ActivityRecorder.Omitted);

        // Related entries have a limit of their own, so that no amount of other entries can displace them.
        var affected = new AffectedObjects(details.Alerts.Concat(details.Alerts.Select(WithAllDocuments)));
        var all = EntryMerging.Merge(found[false]);
        var period = OwnPeriod(view, all.Where(affected.AreAlertedBy).Select(entry => entry.Event));
        var causes = CausesOfOutage(details) ?? affected;
        var merged = all.ToLookup(entry => IsOwn(entry.Event) && ObjectsAt(entry.Event.At).AreConcernedBy(entry));
        var related = InTurns(merged[true], entry => entry.Kind, entry => Distance(entry.Event.At)).Take(MaxNearby);
        var distinct = merged[false].ToLookup(IncidentEntries.IsKeyWrite);
        var kept = InTurns(distinct[true], entry => entry.Actor, entry => (entry.Event.At - view.Start).Duration()).Take(MaxKeyWrites)
            .Concat(InTurns(distinct[false], entry => entry.Kind, entry => Distance(entry.Event.At)).Take(MaxNearby))
            .Concat(related.Select(entry => entry with { IsRelated = true }));
        var entries = kept.Select(entry => WithoutSecondDuration(entry, details)).ToList();
        foreach (var repair in IncidentRecords.RepairsOf(incident, details, rights))
        {
            // The audit log has the same action, dated at the end of its request and without its count.
            var copy = entries.Where(
                entry => !entry.IsRepair && entry.Event.Message == repair.Event.Message && Gap(entry, repair) <= Skew)
                .MinBy(entry => Gap(entry, repair));
            entries.RemoveAll(entry => ReferenceEquals(entry, copy));
            entries.Add(repair);
        }

        return new IncidentTimeline(
            from,
            to,
            [.. entries.Concat(OwnEntries(incident, details, rights, now)).OrderBy(entry => (entry.Event.At, entry.Actor is null))],
            truncated || found.Contains(true) || distinct[true].Count() > MaxKeyWrites || distinct[false].Count() > MaxNearby
                || merged[true].Count() > MaxNearby,
            HidesActions: !withActions,
            failure);

        // What happened to an outage's victims before it began explains nothing.
        AffectedObjects ObjectsAt(DateTimeOffset at) => at < view.Start ? causes : affected;

        // A lock's holder can have acquired it in the moment that ended the previous incident.
        bool IsOwn(EventView item) => (item.At > period.From && item.At < period.To)
            || (item.Code == "lock.granted" && details.Alerts.Any(alert => IsHolder(item.Who, alert.Problem)));

        static bool IsHolder(string? owner, HealthProblem problem) => problem.Evidence.Lock?.Holders?.Contains(owner) == true;

        // An open alert lists only the documents that are still blocked.
        AlertView WithAllDocuments(AlertView alert) => alert with { Evidence = incident.EvidenceOf(alert) };

        TimeSpan Distance(DateTimeOffset at) => at - view.Start < to - at ? (at - view.Start).Duration() : to - at;
    }

    /// <summary>
    /// The entries up to the end of an earlier incident of the same objects belong to that incident, and likewise for
    /// a later one. The last entries of an incident follow its end, and the first precede its start.
    /// </summary>
    /// <param name="alerts">The starts and the ends of other alerts about the incident's objects.</param>
    private static (DateTimeOffset From, DateTimeOffset To) OwnPeriod(
        IncidentView incident, IEnumerable<EventView> alerts)
    {
        var from = DateTimeOffset.MinValue;
        var to = DateTimeOffset.MaxValue;
        foreach (var alert in alerts.OrderBy(each => each.At))
        {
            var isEnd = alert.Topic == "system.alert.resolved";
            if (isEnd && alert.At <= incident.Start)
            {
                from = alert.At + Margin(incident.Start - alert.At);
            }
            else if (!isEnd && incident.End is { } end && alert.At >= end)
            {
                to = alert.At - Margin(alert.At - end);
                break;
            }
        }

        return (from, to);

        static TimeSpan Margin(TimeSpan gap) => gap / 2 < Skew ? gap / 2 : Skew;
    }

    /// <returns>Null unless the incident is an outage with its effects.</returns>
    private static AffectedObjects? CausesOfOutage(IncidentDetails details)
    {
        var causes = details.Alerts
            .Where(alert => ProblemGrouping.IsRoot(alert.Problem) || ProblemGrouping.IsFailedNode(alert.Problem));
        return ProblemGrouping.IsRoot(details.Alerts[0].Problem) ? new(causes) : null;
    }

    private static TimeSpan Gap(IncidentEntry one, IncidentEntry other) => (one.Event.At - other.Event.At).Duration();

    /// <summary>
    /// A node counts the time without a leader only while it runs. The incident has the duration of a lost quorum.
    /// </summary>
    private static IncidentEntry WithoutSecondDuration(IncidentEntry entry, IncidentDetails details)
    {
        if (entry.Event is not { Code: "leader.elected_after_gap", Arguments: { } arguments } item
            || details.Alerts.All(alert => alert.Problem.Kind != ProblemKinds.NoQuorum))
        {
            return entry;
        }

        var message = CodedMessage.Of("leader.elected", [.. arguments.Where(each => each.Key != "leaderlessMs")
            .Select(each => (each.Key, (object?)each.Value))]);
        return entry
            with { Event = item with { Code = message.Code, Arguments = message.Arguments, Message = message.ToEnglish() } };
    }

    /// <summary>Returns the nearest entry of each group, then the second nearest, and so on. A cap then cuts only the groups with the most entries.</summary>
    private static IEnumerable<IncidentEntry> InTurns(
        IEnumerable<IncidentEntry> entries, Func<IncidentEntry, string?> groupOf, Func<IncidentEntry, TimeSpan> distanceOf) =>
        entries.OrderBy(distanceOf).GroupBy(groupOf).SelectMany(group => group.Index()).OrderBy(each => each.Index).Select(each => each.Item);

    private static IEnumerable<IncidentEntry> OwnEntries(
        Incident incident, IncidentDetails details, Rights rights, DateTimeOffset now)
    {
        var view = details.Incident;
        var alerts = incident.Occurrences().IntersectBy(details.Alerts.Select(alert => alert.Id), alert => alert.Id).SelectMany(IncidentEntries.Of);
        var acknowledgements = IncidentViews.AcknowledgementsOf(incident, details.Alerts, rights).Select(each => ByAccount(
            IncidentEntryKinds.Acknowledgement,
            CodedMessage.Of("incident.acknowledged", ("reason", view.IsRestricted ? null : each.Reason))
                .ToEvent(each.At, "", ProblemSeverities.Info, null, each.By)));
        var notes = details.Notes.Select(note => ByAccount(
            IncidentEntryKinds.Note, new(0, note.At, "", ProblemSeverities.Info, null, note.Text, note.By)));

        // The reason of a silence can name any object, and only readers of the cluster may list silences.
        var silences = IncidentSilence.EventsOf(incident, details, rights.Reads(AccessAreas.Cluster, null), now)
            .Select(item => ByAccount("silence", item) with { Kind = IncidentEntryKinds.Event });
        return alerts.Concat(acknowledgements).Concat(notes).Concat(silences)
            .Select(entry => entry with { Relation = IncidentRelations.Incident, IsRelated = true });

        IncidentEntry ByAccount(string kind, EventView item) =>
            IncidentEntries.Of(item with { Topic = $"system.incident.{kind}" }, view.Region)
                with { Kind = kind, Actor = item.Who };
    }
}
