namespace Quorate.Gateway.Notifications;

/// <summary>Finds the incident that a notification links to.</summary>
internal interface IIncidentIndex
{
    /// <param name="group">The alerts of the notification, cause first.</param>
    /// <returns>An id under which the incident can be read by now.</returns>
    string IncidentOf(AlertView alert, IReadOnlyList<AlertView> group);
}
