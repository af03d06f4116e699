using System.Diagnostics.CodeAnalysis;
using Quorate.Gateway.Health;

namespace Quorate.Gateway.Incidents;

/// <param name="Version">Counts the changes of the alert, so that gateways can merge their copies without comparing clocks.</param>
internal sealed record IncidentAlert(AlertView View, int Version = 0);

internal sealed record IncidentAcknowledgement(DateTimeOffset At, string By, string? Reason);

/// <summary>The most problems that a group had at one time. A rule has only a limited number of alerts.</summary>
internal sealed record IncidentPeak(string Group, int Count);

/// <summary>An incident as gateways store it. Every change is a merge, so copies that were changed without a quorum converge afterwards.</summary>
/// <param name="Id">The id of the alert that opened it.</param>
/// <param name="Alerts">Never empty.</param>
internal sealed record Incident(string Id, IReadOnlyList<IncidentAlert> Alerts)
{
    public const int MaxAlerts = 300;
    public const int MaxNotes = 100;

    private const int MaxAcknowledgements = 20;

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<IncidentAcknowledgement> Acknowledgements { get; init; } = [];

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<IncidentNote> Notes { get; init; } = [];

    public IReadOnlyList<IncidentPeak> Peaks { get; init; } = [];

    public bool Truncated { get; init; }

    /// <summary>A problem that fired several times counts once, with its latest values.</summary>
    public static IReadOnlyList<ProblemGroup> GroupsOf(IEnumerable<AlertView> alerts) => ProblemGrouping.Group(
        alerts.OrderByDescending(alert => alert.ResolvedAt ?? DateTimeOffset.MaxValue).Select(alert => alert.Problem)
            .DistinctBy(problem => (problem.Region, problem.Kind, problem.Subject)));

    /// <summary>Whether an incident from a file or from another gateway has everything that a gateway relies on.</summary>
    public static bool IsIntact([NotNullWhen(true)] Incident? incident) =>
        incident is { Id: not null, Alerts.Count: > 0, Acknowledgements: not null, Notes: not null, Peaks: not null }
        && incident.Alerts.All(alert => alert is
        {
            View: { Id: not null, Rule: not null, Problem: { Kind: not null, Severity: not null, Message: not null, Advice: not null, Region: not null } },
        })
        && incident.Acknowledgements.All(each => each is { By: not null })
        && incident.Notes.All(note => note is { Id: not null, By: not null, Text: not null })
        && incident.Peaks.All(peak => peak is { Group: not null });

    public static (string? Region, string Rule, string? Subject) KeyOf(AlertView alert) => (alert.Problem.Region, alert.Rule, alert.Problem.Subject);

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
            if (latest.TryGetValue(KeyOf(alert), out var index) && all[index] is var first && !(first.ResolvedAt <= alert.Problem.Since))
            {
                var (kept, other) = first.ResolvedAt is null || first.ResolvedAt >= alert.ResolvedAt ? (first, alert) : (alert, first);
                all[index] = kept with
                {
                    Problem = kept.Problem with { Since = first.Problem.Since },
                    AcknowledgedBy = kept.AcknowledgedBy ?? (other.State == kept.State ? other.AcknowledgedBy : null),
                };
            }
            else
            {
                latest[KeyOf(alert)] = all.Count;
                all.Add(alert);
            }
        }

        return all;
    }

    public IEnumerable<AlertView> Firing() => Views().Where(alert => alert.ResolvedAt is null);

    /// <summary>Null while an alert fires.</summary>
    public DateTimeOffset? End() => Firing().Any() ? null : Views().Max(alert => alert.ResolvedAt);

    /// <summary>The group that names the incident.</summary>
    public ProblemGroup Headline() => GroupsOf(Views())[0];

    public bool Has(string alertId) => Alerts.Any(alert => alert.View.Id == alertId);

    /// <summary>Gateways without a quorum can open the same incident with different alerts first, and so under different ids.</summary>
    public bool IsSameAs(Incident other) =>
        Id == other.Id || (Views().IntersectBy(other.Views().Select(alert => alert.Id), alert => alert.Id).Any() && Headline().Key == other.Headline().Key);

    /// <summary>Where both have the same version of an alert or a note, the other's is kept.</summary>
    public Incident Merge(Incident other)
    {
        var alerts = other.Alerts.Concat(Alerts).GroupBy(alert => alert.View.Id)
            .Select(copies => copies.MaxBy(alert => (alert.Version, alert.View.ResolvedAt is not null))!)
            .OrderBy(alert => alert.View.Problem.Since).ThenBy(alert => alert.View.Id, StringComparer.Ordinal).ToList();

        // The first alert is always kept, because it dates the incident.
        var kept = alerts.Skip(1).OrderByDescending(alert => alert.View.ResolvedAt ?? DateTimeOffset.MaxValue)
            .ThenBy(alert => ProblemGrouping.Order(alert.View.Problem.Severity)).Prepend(alerts[0]).Take(MaxAlerts).Select(alert => alert.View.Id).ToHashSet();
        return new Incident(string.CompareOrdinal(Id, other.Id) <= 0 ? Id : other.Id, alerts.FindAll(alert => kept.Contains(alert.View.Id)))
        {
            Acknowledgements =
                [.. Acknowledgements.Union(other.Acknowledgements).OrderBy(each => each.At).ThenBy(each => each.By, StringComparer.Ordinal)
                    .TakeLast(MaxAcknowledgements)],
            Notes = [.. other.Notes.UnionBy(Notes, note => note.Id).OrderBy(note => note.At).ThenBy(note => note.Id, StringComparer.Ordinal)],
            Peaks = [.. Peaks.Concat(other.Peaks).OrderByDescending(peak => peak.Count).DistinctBy(peak => peak.Group)
                .OrderBy(peak => peak.Group, StringComparer.Ordinal)],
            Truncated = Truncated || other.Truncated || alerts.Count > MaxAlerts,
        };
    }
}
