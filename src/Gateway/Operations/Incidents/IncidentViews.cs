using Quorate.Gateway.Operations.Overview;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Builds the part of an incident that a caller may read. The list, the live topic, the timeline and the report all start from it.</summary>
internal sealed class IncidentViews(IncidentTracker tracker, IncidentStore store, RegionSet regions)
{
    private readonly IncidentSummaries _summaries = new(tracker, store);

    /// <summary>The order of lists is descending. Open incidents come before all times, the most severe first.</summary>
    public static (long Rank, string Id) PositionOf(IncidentView incident) => (
        incident.End?.ToUnixTimeMilliseconds()
            ?? ((4L - ProblemGrouping.Order(incident.Severity)) << 50) + NewsOf(incident).ToUnixTimeMilliseconds(),
        incident.Id);

    public static IEnumerable<IncidentView> Sorted(IEnumerable<IncidentView> incidents) =>
        incidents.OrderByDescending(incident => PositionOf(incident).Rank).ThenByDescending(incident => incident.Id, StringComparer.Ordinal);

    /// <summary>A caller that may read only some alerts sees its own acknowledgements, and those of the accounts that acknowledged these alerts.</summary>
    public static IEnumerable<IncidentAcknowledgement> AcknowledgementsOf(Incident incident, IReadOnlyList<AlertView> visible, Rights rights) =>
        IsRestricted(incident, rights)
            ? incident.Acknowledgements.Where(each => each.By == rights.View.Account || visible.Any(alert => alert.AcknowledgedBy == each.By))
            : incident.Acknowledgements;

    /// <returns>Null if the caller may read none of its alerts.</returns>
    public IncidentDetails? Of(StoredIncident stored, Rights rights)
    {
        var incident = stored.Incident;
        var alerts = incident.Occurrences().Where(alert => rights.Sees(alert.Problem))
            .Select(alert => Complete(incident, alert, rights)).ToList();
        if (alerts.Count == 0)
        {
            return null;
        }

        var whole = Incident.GroupOf(alerts);
        var order = whole.All.Select(Incident.KeyOf).Index().ToDictionary(each => each.Item, each => each.Index);
        var group = _summaries.Of(incident, whole, alerts);
        var isRestricted = IsRestricted(incident, rights);
        var end = incident.End();
        var isOver = alerts.TrueForAll(alert => alert.ResolvedAt is not null);
        var peak = isRestricted || !rights.SeesProblem(group.Cause.Kind, null) ? 0 : incident.Peaks.FirstOrDefault(each => each.Group == group.Key)?.Count ?? 0;

        // A note can name any object of the incident.
        var notes = incident.Notes.Where(note => !isRestricted || note.By == rights.View.Account).ToList();
        var episodes = Incident.EpisodesOf(alerts);
        var acknowledgement = AcknowledgementRule.Of(incident, alerts, AcknowledgementsOf(incident, alerts, rights));
        var view = new IncidentView(
            incident.Id,
            end is null ? IncidentStates.Open : IncidentStates.Resolved,
            group.Severity,
            alerts.Min(alert => alert.Problem.Since),
            end,
            ViewOf(group, Math.Max(peak, group.Members.Count), isOver),
            NamesCause(group),
            alerts.Count,
            alerts.Count(alert => alert.ResolvedAt is null))
        {
            Region = whole.Cause.Region ?? regions.First.Id,
            MostAtOnce = group.MostAtOnce,
            Ending = end is null ? null : AlertOutcome.Unrepaired(alerts)?.Ending,
            AcknowledgedBy = acknowledgement.By,
            AcknowledgedAt = acknowledgement.At,
            EpisodeCount = episodes.Count,
            NoteCount = notes.Count,
            IsRestricted = isRestricted,
            IsReplicated = stored.IsReplicated,
        };
        return new IncidentDetails(
            view, [.. alerts.OrderBy(alert => order[Incident.KeyOf(alert.Problem)])], notes, incident.Truncated)
        {
            Episodes = episodes,
            Deliveries = rights.Reads(AccessAreas.Cluster, null) ? incident.Deliveries : [],
        };
    }

    /// <summary>A new wave moves an old incident to the top.</summary>
    private static DateTimeOffset NewsOf(IncidentView incident) =>
        incident.Group.Items.Concat(incident.Group.Related).Max(problem => problem.RenewedAt) ?? incident.Start;

    private static bool IsRestricted(Incident incident, Rights rights) => incident.Views().Any(alert => !rights.Sees(alert.Problem));

    /// <summary>Only a rule's own finding counts as a cause: failed nodes, a system's stated reason, a lock's holder, or a missing consumer.</summary>
    private static bool NamesCause(ProblemGroup group) => group.Cause.Kind switch
    {
        ProblemKinds.NoQuorum or ProblemKinds.NoSpareVoter => group.Nodes.Count > 0,
        ProblemKinds.SystemAway or ProblemKinds.RegionAway => group.Consequences.Count > 0 || group.Cause.Cause is not null,
        ProblemKinds.LockAwaited => group.Cause.Evidence.Lock?.HolderCount > 0,
        _ when group.Cause.Info.IsDiagnosis => true,
        _ => group.Cause.Cause is not null,
    };

    private AlertView Complete(Incident incident, AlertView stored, Rights rights)
    {
        var alert = AlertOutcome.Of(tracker.Refresh(stored with { Evidence = incident.EvidenceOf(stored) }));
        return alert with
        {
            IncidentId = incident.Id,
            Evidence = alert.Evidence is not { } evidence ? null : evidence with
            {
                Documents =
                    [.. evidence.Documents.Where(each => rights.AllowsDocument(AccessLevels.Read, each.Collection, each.Key))],
                Prefixes = incident.PrefixesOf(stored),
            },
        };
    }

    /// <param name="count">The size of the group, including the problems that have no alert.</param>
    private ProblemGroupView ViewOf(ProblemGroup group, int count, bool isOver)
    {
        var cause = regions.Options.AreOff ? group.Cause with { Region = null } : group.Cause;
        var message = (group with { Members = [.. Enumerable.Repeat(cause, count)] }).Summary(new Tense(IsPast: isOver));
        return new ProblemGroupView(
            group.Key,
            group.Severity,
            group.Since,
            message,
            count,
            [.. group.Members.Take(OverviewComposer.ListedProblems)],
            group.Consequences.Count,
            [.. group.Consequences.OrderBy(problem => problem.Kind != ProblemKinds.NodeAway).Take(OverviewComposer.ListedProblems)],
            group.Nodes)
        {
            NodeFaults = group.NodeFaults,
        };
    }
}
