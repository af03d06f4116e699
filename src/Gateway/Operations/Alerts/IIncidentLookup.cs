namespace Quorate.Gateway.Operations.Alerts;

/// <summary>The incidents as earlier rounds have stored them.</summary>
internal interface IIncidentLookup
{
    /// <returns>Null if the alert has no incident.</returns>
    string? IdOf(AlertView alert);

    /// <param name="id">The id of an incident or of one of its alerts.</param>
    IncidentScope? ScopeOf(string id);

    /// <summary>The actions on the object of an alert, oldest first.</summary>
    IEnumerable<IncidentEntry> RepairsOf(AlertView alert);

    /// <summary>Acknowledges an alert's incident, once no other alert of it needs an acknowledgement.</summary>
    void Acknowledge(AlertView acknowledged, string? reason);

    /// <summary>Records a silence in the open incidents to which it applies.</summary>
    /// <param name="deletedBy">The account that has just ended the silence; null if it is active.</param>
    void NoteSilence(string region, SilenceView silence, string? deletedBy = null);

    void Note(string incidentId, IncidentDelivery delivery);

    /// <summary>Records a message to a channel that receives every transition.</summary>
    void NoteTransition(string incidentId, IncidentDelivery delivery);
}

/// <summary>What a silence needs to know about its incident.</summary>
internal sealed record IncidentScope(string Id, DateTimeOffset? End, IEnumerable<AlertView> Alerts)
{
    /// <summary>A problem that returns within this time reopens its incident.</summary>
    public static readonly TimeSpan ReopenWindow = TimeSpan.FromMinutes(5);
}
