namespace Quorate.Dashboard.Model;

/// <summary>The few words of the top bar: the open incidents, or else a fault that has no incident yet.</summary>
/// <param name="Tone">One of <see cref="RowSeverities"/>.</param>
internal sealed record BarStatus(string Tone, string Words, string Address)
{
    /// <param name="health">The health of the cluster and of the attached systems.</param>
    /// <param name="page">The open page's path and query.</param>
    public static BarStatus Of(QuorumSentence health, TabIncidents incidents, string page, Text text)
    {
        var open = incidents.Value ?? new(0, []);
        var isFiltered = (SystemPlaces.Filter(page) ?? ViewPlaces.Chosen(page)) is not null;
        var isUnreported = health.Severity is Severity.Critical or Severity.Unknown
            ? !open.Items.Concat(isFiltered ? open.Outside : []).Any(row => row.Severity == ProblemSeverities.Critical)
            : health.Severity != Severity.Healthy && open.Count == 0 && !isFiltered;
        if (isUnreported)
        {
            return new(health.Severity.Name(), health.Brief ?? health.Sentence, Addresses.Overview);
        }

        var none = text[isFiltered ? "Incident.NoneInView" : "Incident.NoneOpen"];
        var summary = text.Summary(incidents) ?? new(RowSeverities.Healthy, none);
        return new(summary.Severity, summary.Sentence, SystemPlaces.Incidents(page));
    }
}
