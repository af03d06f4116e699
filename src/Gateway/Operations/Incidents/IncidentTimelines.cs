using Quorate.Gateway.Permissions;

namespace Quorate.Gateway.Incidents;

/// <summary>Builds one timeline from an incident's own entries and from what happened nearby.</summary>
internal sealed class IncidentTimelines(NearbyEntries nearby, IncidentStore store, TimeProvider time)
{
    private const int MaxNearby = 300;
    private const int MaxKeyWrites = 50;

    private static readonly TimeSpan Before = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan After = TimeSpan.FromMinutes(1);

    /// <summary>Gateways record the same alert, or read the same external system, up to this far apart.</summary>
    private static readonly TimeSpan Skew = TimeSpan.FromSeconds(30);

    /// <param name="details">The part of the incident that the caller may read.</param>
    public async Task<IncidentTimeline> ReadAsync(Incident incident, IncidentDetails details, Rights rights, CancellationToken cancel)
    {
        var (view, now, withActions) = (details.Incident, time.GetUtcNow(), rights.Reads(AccessAreas.Audit, null));
        var (from, to) = (view.Start - Before, view.End is { } end && end + After < now ? end + After : now);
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

        var distinct = WithActors(Distinct(found[false])).ToLookup(IncidentEntries.IsKeyWrite);
        var kept = InTurns(distinct[true], entry => entry.Actor, entry => (entry.Event.At - view.Start).Duration()).Take(MaxKeyWrites)
            .Concat(InTurns(distinct[false], entry => entry.Kind, entry => Distance(entry.Event.At)).Take(MaxNearby));
        return new IncidentTimeline(
            from,
            to,
            [.. kept.Concat(OwnEntries(incident, details, rights)).OrderBy(entry => entry.Event.At)],
            truncated || found.Contains(true) || distinct[true].Count() > MaxKeyWrites || distinct[false].Count() > MaxNearby,
            HidesActions: !withActions,
            failure);

        TimeSpan Distance(DateTimeOffset at) => at - view.Start < to - at ? (at - view.Start).Duration() : to - at;
    }

    /// <summary>Returns the nearest entry of each group, then the second nearest, and so on. A cap then cuts only the groups with the most entries.</summary>
    private static IEnumerable<IncidentEntry> InTurns(
        IEnumerable<IncidentEntry> entries, Func<IncidentEntry, string?> groupOf, Func<IncidentEntry, TimeSpan> distanceOf) =>
        entries.OrderBy(distanceOf).GroupBy(groupOf).SelectMany(group => group.Index()).OrderBy(each => each.Index).Select(each => each.Item);

    private static IEnumerable<IncidentEntry> OwnEntries(Incident incident, IncidentDetails details, Rights rights)
    {
        var view = details.Incident;
        var alerts = incident.Occurrences().IntersectBy(details.Alerts.Select(alert => alert.Id), alert => alert.Id).SelectMany(IncidentEntries.Of);
        var acknowledgements = IncidentViews.AcknowledgementsOf(incident, details.Alerts, rights).Select(each => ByAccount(
            IncidentEntryKinds.Acknowledgement, each.At, each.By, $"Acknowledged{(each.Reason is null || view.IsRestricted ? "." : $": {each.Reason}")}"));
        var notes = details.Notes.Select(note => ByAccount(IncidentEntryKinds.Note, note.At, note.By, note.Text));
        return alerts.Concat(acknowledgements).Concat(notes).Select(entry => entry with { Relation = IncidentRelations.Incident });

        IncidentEntry ByAccount(string kind, DateTimeOffset at, string account, string text) =>
            IncidentEntries.Of(new EventView(0, at, $"system.incident.{kind}", ProblemSeverities.Info, null, text, account), view.Region)
                with { Kind = kind, Actor = account };
    }

    /// <summary>Of the copies of an action, keeps the one that has its operation.</summary>
    private static List<IncidentEntry> Distinct(IEnumerable<IncidentEntry> entries)
    {
        var (distinct, seenAt) = (new List<IncidentEntry>(), new Dictionary<(string?, string, string?, string, string?), DateTimeOffset>());
        foreach (var entry in entries.OrderBy(entry => (entry.Event.At, entry.OperationId is null)))
        {
            var key = (entry.Event.Region, entry.Event.Topic, entry.Event.Subject, entry.Event.Message, entry.Actor);
            var tolerance = entry is { Kind: IncidentEntryKinds.Leader, System: not SystemView.Own } ? Skew : TimeSpan.Zero;
            if (!seenAt.TryGetValue(key, out var at) || entry.Event.At - at > tolerance)
            {
                seenAt[key] = entry.Event.At;
                distinct.Add(entry);
            }
        }

        return distinct;
    }

    /// <summary>An action and the change that it made have the time of the same log entry, and name the same object. They become one entry.</summary>
    private static List<IncidentEntry> WithActors(List<IncidentEntry> entries)
    {
        var actions = entries.Where(entry => entry.OperationId is not null).ToLookup(entry => (entry.Event.Region, entry.Event.At));
        var joined = new HashSet<IncidentEntry>();
        var all = entries.ConvertAll(entry =>
        {
            if (entry is not { Event: { Kind: "key" or "queue" or "lock", Subject: { } subject } change }
                || actions[(change.Region, change.At)].Where(action => IsAbout(action, change.Kind, subject)).ToList() is not [var only])
            {
                return entry;
            }

            joined.Add(only);
            return entry with { Actor = only.Actor, OperationId = only.OperationId, Result = only.Result };
        });
        all.RemoveAll(joined.Contains);
        return all;

        static bool IsAbout(IncidentEntry action, string kind, string subject) =>
            action.Event.Subject?.Split('/') is [var area, var name, ..] && area == (kind == "key" ? "kv" : $"{kind}s")
                && Uri.UnescapeDataString(name) == subject;
    }
}
