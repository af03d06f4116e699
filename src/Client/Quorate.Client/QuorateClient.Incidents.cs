namespace Quorate.Client;

public sealed partial class QuorateClient
{
    /// <summary>Lists open incidents, most severe first, and then resolved incidents, newest first. Works without a quorum.</summary>
    /// <param name="state">One of <see cref="IncidentStates"/>; null lists both.</param>
    /// <param name="search">A part of the id, or of the rule, subject or message of an alert.</param>
    public Task<Page<IncidentView>> ListIncidentsAsync(
        string? state = null, string? search = null, string? cursor = null, int? limit = null, CancellationToken cancellation = default) =>
        GetAsync<Page<IncidentView>>(
            WithQuery(Routes.Incidents, ("state", state), ("search", search), ("cursor", cursor), ("limit", Text(limit))), cancellation);

    /// <summary>Lists and counts the open incidents, as the console shows them. Works without a quorum.</summary>
    /// <param name="system">The name of a system; null for all.</param>
    /// <param name="view">The name of a saved view; null for none.</param>
    public Task<OpenIncidentsView> GetOpenIncidentsAsync(
        string? system = null, string? view = null, CancellationToken cancellation = default) =>
        GetAsync<OpenIncidentsView>(WithQuery(Routes.OpenIncidents, ("system", system), ("view", view)), cancellation);

    /// <summary>Returns an incident with its alerts and notes.</summary>
    /// <param name="id">The id of the incident or of one of its alerts.</param>
    /// <exception cref="QuorateException"><c>incident_not_found</c>: there is no such incident, or the caller may read none of its alerts.</exception>
    public Task<IncidentDetails> GetIncidentAsync(string id, CancellationToken cancellation = default) =>
        GetAsync<IncidentDetails>(Routes.Incident(id), cancellation);

    /// <summary>Returns what happened in all systems from shortly before an incident until its end.</summary>
    public Task<IncidentTimeline> GetIncidentTimelineAsync(string id, CancellationToken cancellation = default) =>
        GetAsync<IncidentTimeline>(Routes.IncidentTimeline(id), cancellation);

    /// <summary>Returns an incident as a Markdown report.</summary>
    public async Task<string> GetIncidentReportAsync(string id, CancellationToken cancellation = default)
    {
        using var request = Request(HttpMethod.Get, Routes.IncidentReport(id));
        using var response = await AnswerAsync(request, cancellation);
        return await response.Content.ReadAsStringAsync(cancellation);
    }

    /// <summary>Records that the caller is handling an incident and its firing alerts. Works without a quorum.</summary>
    public Task<IncidentDetails> AcknowledgeIncidentAsync(string id, string? reason = null, CancellationToken cancellation = default) =>
        SendAsync<IncidentDetails>(Request(HttpMethod.Post, Routes.AcknowledgeIncident(id), reason: reason), cancellation);

    /// <summary>Adds a note to an incident. Works without a quorum.</summary>
    public Task<IncidentDetails> AddIncidentNoteAsync(string id, string text, CancellationToken cancellation = default) =>
        PostAsync<IncidentDetails>(Routes.IncidentNotes(id), new AddIncidentNoteRequest(text), cancellation);
}
