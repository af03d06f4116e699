using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace Quorate.Gateway.Operations.Incidents;

internal sealed record IncidentAcknowledgement(DateTimeOffset At, string By, string? Reason);

/// <summary>
/// The most problems of one rule at one time. Only version 0.3.0 recorded it, because its incidents had unrelated objects.
/// </summary>
internal sealed record IncidentPeak(string Group, int Count);

/// <summary>An incident as gateways store it. Every change is a merge, so copies that were changed without a quorum converge afterwards.</summary>
/// <param name="Id">The id of the alert that opened it.</param>
/// <param name="Alerts">Never empty.</param>
internal sealed record Incident(string Id, IReadOnlyList<IncidentAlert> Alerts)
{
    public const int MaxAlerts = 300;
    public const int MaxNotes = 100;
    public const int MaxDeliveries = 100;

    private const int MaxAcknowledgements = 20;

    /// <summary>An alert is resolved only after a longer absence, so a shorter gap lies between two different problems.</summary>
    private static readonly TimeSpan MinGap = TimeSpan.FromSeconds(4);

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<IncidentAcknowledgement> Acknowledgements { get; init; } = [];

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<IncidentNote> Notes { get; init; } = [];

    public IReadOnlyList<IncidentPeak> Peaks { get; init; } = [];

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<IncidentDelivery> Deliveries { get; init; } = [];

    /// <summary>Oldest first; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<IncidentSilence>? Silences { get; init; }

    public bool Truncated { get; init; }

    /// <summary>The ids of the incidents that were merged into this one.</summary>
    public IReadOnlyList<string> FormerIds { get; init; } = [];

    /// <summary>The nodes that were down when the quorum was lost or endangered, including those of older incidents.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>
    /// A problem that fired several times counts once, from its first start: as it fires now, or else at its worst.
    /// </summary>
    public static ProblemGroup GroupOf(IEnumerable<AlertView> alerts) => ProblemGrouping.OfIncident(
        from alert in alerts
        group alert by KeyOf(alert.Problem) into same
        let worst = same.Aggregate(default(AlertPeak), (peak, alert) => AlertOutcome.Worst(alert.Problem, peak, alert.Peak))
        let shown = same.MaxBy(alert =>
            (alert.ResolvedAt is null, !alert.Problem.IsCutOff, alert.Peak == worst, alert.ResolvedAt))!
        select shown.Problem with { Since = same.Min(alert => alert.Problem.Since) });

    /// <summary>Whether an incident from a file or from another gateway has everything that a gateway relies on.</summary>
    public static bool IsIntact([NotNullWhen(true)] Incident? incident) =>
        incident is { Id: not null, Alerts.Count: > 0, Acknowledgements: not null, Notes: not null, Peaks: not null }
        && incident is { FormerIds: not null, Nodes: not null } && !incident.FormerIds.Concat(incident.Nodes).Contains(null)
        && incident.Alerts.All(alert => alert is
        {
            View: { Id: not null, Rule: not null, Problem: { Kind: not null, Severity: not null, Message: not null, Advice: not null, Region: not null } },
            View.Peak: null or { Message: not null },
            View.Ending: null or { Code: not null, Message: not null },
            Errors: null or { Encrypted: not null },
            Evidence: null or { Figures: not null, Documents: not null },
        })
        && incident.Alerts.SelectMany(alert => alert.Evidence?.Figures ?? []).All(each => each is { Name: not null })
        && incident.Alerts.SelectMany(alert => alert.Evidence?.Documents ?? [])
            .All(each => each is { Collection: not null, Key: not null, ConflictId: not null, Url: not null })
        && incident.Alerts.SelectMany(alert => alert.Prefixes ?? []).All(each => each is { Name: not null })
        && incident.Deliveries?.All(each => each is { Channel: not null, State: not null, Severity: not null }) == true
        && incident.Alerts.SelectMany(alert => alert.Repairs ?? [])
            .All(repair => repair is { Event: { Topic: not null, Message: not null } })
        && (incident.Silences ?? []).All(each => each is { Silence: { Id: not null, Rule: not null, By: not null } })
        && incident.Acknowledgements.All(each => each is { By: not null })
        && incident.Notes.All(note => note is { Id: not null, By: not null, Text: not null })
        && incident.Peaks.All(peak => peak is { Group: not null });

    /// <summary>The subject of a custom rule's problem contains the rule's name.</summary>
    public static (string? Region, string Kind, string? Subject) KeyOf(HealthProblem problem) =>
        (problem.Region, problem.Kind, problem.Subject);

    public IEnumerable<string> Ids() => FormerIds.Prepend(Id);

    public IEnumerable<AlertView> Views() => Alerts.Select(alert => alert.View);

    /// <summary>
    /// The alerts as users see them. A gateway that restarts raises a problem again under a new id, until it has the replicated alert. Alerts of one problem
    /// that overlap in time are therefore one occurrence, from the first start to the last end.
    /// </summary>
    public List<AlertView> Occurrences()
    {
        var (all, latest) = (new List<AlertView>(), new Dictionary<(string?, string, string?), int>());
        foreach (var alert in Views().OrderBy(alert => alert.Problem.Since))
        {
            if (latest.TryGetValue(KeyOf(alert.Problem), out var index) && all[index] is var first
                && !(first.ResolvedAt <= alert.Problem.Since))
            {
                var (kept, other) = first.ResolvedAt is null || first.ResolvedAt >= alert.ResolvedAt ? (first, alert) : (alert, first);
                all[index] = kept with
                {
                    Problem = kept.Problem with { Since = first.Problem.Since },
                    Peak = AlertOutcome.Worst(kept.Problem, kept.Peak, other.Peak),
                    AcknowledgedBy = kept.AcknowledgedBy ?? (other.State == kept.State ? other.AcknowledgedBy : null),
                };
            }
            else
            {
                latest[KeyOf(alert.Problem)] = all.Count;
                all.Add(alert);
            }
        }

        return all;
    }

    public IEnumerable<AlertView> Firing() => Views().Where(alert => alert.ResolvedAt is null);

    /// <summary>Null while an alert fires.</summary>
    public DateTimeOffset? End() => Firing().Any() ? null : Views().Max(alert => alert.ResolvedAt);

    /// <summary>The periods in which at least one of some alerts fired, oldest first.</summary>
    public static List<IncidentEpisode> EpisodesOf(IEnumerable<AlertView> alerts)
    {
        var episodes = new List<IncidentEpisode>();
        foreach (var alert in alerts.OrderBy(each => each.Problem.Since))
        {
            if (episodes.Count == 0 || alert.Problem.Since - episodes[^1].End > MinGap)
            {
                episodes.Add(new(alert.Problem.Since, alert.ResolvedAt));
            }
            else if (episodes[^1].End is { } end && !(alert.ResolvedAt <= end))
            {
                episodes[^1] = episodes[^1] with { End = alert.ResolvedAt };
            }
        }

        return episodes;
    }

    public List<IncidentEpisode> Episodes() => EpisodesOf(Views());

    /// <summary>When the alert's problem first ended in this incident; null unless the alert is a return of it.</summary>
    public DateTimeOffset? FirstEndBefore(AlertView alert)
    {
        var same = OccurrencesOf([alert]).Select(each => each.View).ToList();
        var since = same.Find(each => each.Id == alert.Id)?.Problem.Since;
        return same.Select(each => each.ResolvedAt).Where(end => end < since).Min();
    }

    public AlertEvidence? EvidenceOf(AlertView alert) => Alerts.FirstOrDefault(each => each.View.Id == alert.Id)?.Evidence;

    /// <summary>What filled the server of an alert.</summary>
    public IReadOnlyList<AlertPrefix> PrefixesOf(AlertView alert) =>
        Alerts.FirstOrDefault(each => each.View.Id == alert.Id)?.Prefixes ?? [];

    /// <summary>The group that names the incident.</summary>
    public ProblemGroup Headline() => GroupOf(Views());

    /// <summary>The errors of an alert's problem, or else from another of its occurrences.</summary>
    public JobErrors? ErrorsOf(AlertView alert) => OccurrencesOf([alert]).Where(each => each.Errors is not null)
        .MaxBy(each => (each.View.Id == alert.Id, each.Errors!.Failed))?.Errors;

    /// <summary>The actions on the objects of some alerts, oldest first.</summary>
    public IEnumerable<IncidentEntry> RepairsOf(IEnumerable<AlertView> alerts) =>
        OccurrencesOf(alerts).SelectMany(each => each.Repairs ?? [])
            .DistinctBy(repair => (repair.Event.At, repair.Event.Message)).OrderBy(repair => repair.Event.At);

    /// <summary>Acknowledges one alert, and the incident too unless another firing alert lacks that. Notices need none.</summary>
    public Incident WithAcknowledged(string alertId, IncidentAcknowledgement acknowledgement)
    {
        var changed = this with { Alerts = [.. Alerts.Select(Acknowledge)] };
        var isUnattended = changed.Firing()
            .Any(alert => alert.AcknowledgedBy is null && alert.Problem.Severity != ProblemSeverities.Info);
        return isUnattended ? changed : changed with { Acknowledgements = [.. Acknowledgements, acknowledgement] };

        // The version stays, so that this copy cannot replace one in which the alert is resolved.
        IncidentAlert Acknowledge(IncidentAlert alert) => alert.View.Id == alertId
            ? alert with { View = alert.View with { AcknowledgedBy = acknowledgement.By } }
            : alert;
    }

    public bool Has(string alertId) => Alerts.Any(alert => alert.View.Id == alertId);

    /// <summary>Gateways without a quorum can open the same incident with different alerts first, and so under different ids.</summary>
    public bool IsSameAs(Incident other) => Ids().Any(other.Ids().Contains)
        || (Views().Join(other.Views(), own => own.Id, theirs => theirs.Id, Overlap).Contains(true)
            && Headline().Key == other.Headline().Key);

    /// <summary>Where both have the same version of an alert or a note, the other's is kept.</summary>
    public Incident Merge(Incident other)
    {
        var alerts = Alerts.Concat(other.Alerts).GroupBy(alert => alert.View.Id)
            .Select(copies => copies.Aggregate((merged, copy) => merged.Merge(copy)))
            .OrderBy(alert => alert.View.Problem.Since).ThenBy(alert => alert.View.Id, StringComparer.Ordinal).ToList();

        // The first alert is always kept, because it dates the incident.
        var kept = alerts.Skip(1).OrderByDescending(alert => alert.View.ResolvedAt ?? DateTimeOffset.MaxValue)
            .ThenBy(alert => ProblemGrouping.Order(alert.View.Problem.Severity)).Prepend(alerts[0]).Take(MaxAlerts).Select(alert => alert.View.Id).ToHashSet();
        var ids = Ids().Union(other.Ids()).Order(StringComparer.Ordinal).ToList();
        return new Incident(ids[0], alerts.FindAll(alert => kept.Contains(alert.View.Id)))
        {
            FormerIds = ids[1..],
            Nodes = [.. Nodes.Union(other.Nodes).Order(StringComparer.Ordinal)],
            Acknowledgements =
                [.. Acknowledgements.Union(other.Acknowledgements).OrderBy(each => each.At).ThenBy(each => each.By, StringComparer.Ordinal)
                    .TakeLast(MaxAcknowledgements)],
            Notes = [.. other.Notes.UnionBy(Notes, note => note.Id).OrderBy(note => note.At).ThenBy(note => note.Id, StringComparer.Ordinal)],
            Peaks = [.. Peaks.Concat(other.Peaks).OrderByDescending(peak => peak.Count).DistinctBy(peak => peak.Group)
                .OrderBy(peak => peak.Group, StringComparer.Ordinal)],
            Deliveries = [.. Deliveries.Union(other.Deliveries).OrderBy(each => each.At)
                .ThenBy(each => $"{each.Channel} {each.State} {each.Severity} {each.Key}", StringComparer.Ordinal)
                .TakeLast(MaxDeliveries)],
            Silences = IncidentSilence.Merge(Silences, other.Silences),
            Truncated = Truncated || other.Truncated || alerts.Count > MaxAlerts,
        };
    }

    private static bool Overlap(AlertView one, AlertView other) =>
        !(one.ResolvedAt < other.Problem.Since || other.ResolvedAt < one.Problem.Since);

    private IEnumerable<IncidentAlert> OccurrencesOf(IEnumerable<AlertView> alerts)
    {
        var keys = alerts.Select(alert => KeyOf(alert.Problem)).ToHashSet();
        return Alerts.Where(each => keys.Contains(KeyOf(each.View.Problem)));
    }
}
