using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Upgrades;

namespace Quorate.Gateway.Operations.Rounds;

/// <summary>An alert for which a message may be due.</summary>
/// <param name="View">Its current view, with its incident and its silence.</param>
internal sealed record Candidate(RegionAlerts Region, TrackedAlert Alert, AlertView View);

/// <summary>Reads what one channel has received, from the records of the alerts and of their incidents.</summary>
/// <param name="byIncident">The alerts of all gateways.</param>
internal sealed class ChannelDeliveries(
    AlertChannel channel, ILookup<string?, Candidate> byIncident, IncidentIndex incidents, DateTimeOffset now)
{
    private readonly string _name = channel.View.Name;

    private readonly ChannelRole _role = channel switch
    {
        { FollowsIncidents: true } => ChannelRole.Pager,
        { IsForPeople: true } => ChannelRole.People,
        { View.Kind: AlertChannelKinds.Alertmanager } => ChannelRole.Alertmanager,
        _ => ChannelRole.Webhook,
    };

    public static int OrderOf(AlertView alert) => ProblemGrouping.Order(alert.Problem.Severity);

    public DeliveryState StateOf(Candidate alert)
    {
        var state = new DeliveryState(_role, ToldOf(alert))
        {
            Sent = alert.Alert.Record.Sent?.GetValueOrDefault(_name) ?? OldAlerts.GradesOf(ToldOf(alert)),
            IsAccepted = channel.Accepts(alert.View.Problem),
        };

        // The rest searches the incidents, and matters only to a channel that has the alert.
        if (!IsOpen(alert))
        {
            return state;
        }

        if (alert.Alert.Fires)
        {
            return state with { IsAcknowledged = AcknowledgerOf(alert) is not null, HasMoved = HasMoved(alert.View) };
        }

        return state with
        {
            IsHeld = IsHeld(alert),
            AwaitsSuccessor = FiringWith(alert).Any(IsAboutToOpen),
            Others = OthersOf(alert),
        };
    }

    /// <summary>The alerts of an incident whose end the channel has not received.</summary>
    public IEnumerable<Candidate> OpenIn(string? incidentId) => byIncident[incidentId].Where(IsOpen);

    /// <summary>The alerts that keep the incident of an alert open for this channel.</summary>
    public IEnumerable<Candidate> RemainingWith(Candidate alert) => byIncident[alert.View.IncidentId]
        .Where(each => each.Alert.Fires ? channel.Includes(each.View.Problem) : IsHeld(each));

    /// <summary>The account that has acknowledged the alert, or else its incident.</summary>
    public string? AcknowledgerOf(Candidate alert)
    {
        if (alert.View.AcknowledgedBy is { } account)
        {
            return account;
        }

        if (incidents.Of(alert.View) is not { } incident || incident.Views().All(each => each.AcknowledgedBy is null))
        {
            return null;
        }

        // An acknowledgement of alerts that only other channels receive must not stop this channel's escalation.
        var received = incident.Occurrences().FindAll(each => channel.Includes(each.Problem));
        var recorded = incident.Acknowledgements.Where(each => received.Exists(own => own.AcknowledgedBy == each.By));
        return AcknowledgementRule.Of(incident, received, recorded).By;
    }

    /// <summary>The messages since the incident's last resolution, newest first.</summary>
    public IEnumerable<IncidentDelivery> UnresolvedIn(Incident? incident) =>
        (incident?.Deliveries ?? []).Where(each => each.Channel == _name).Reverse()
            .TakeWhile(each => each.State != AlertStates.Resolved);

    /// <summary>
    /// After people have been notified that a problem is back, they receive its end only when it has stayed away. This
    /// bounds the messages about a flapping problem.
    /// </summary>
    public bool IsHeld(Candidate alert)
    {
        var view = alert.View;
        if (!channel.IsForPeople || view.ResolvedAt is null || !IsOpen(alert)
            || view.Ending?.Code == AlertEndings.RuleChanged
            || incidents.Of(view)?.FirstEndBefore(view) is not { } firstEnd)
        {
            return false;
        }

        var isPending = alert.Region.Evaluation.Verdicts
            .Any(verdict =>
                verdict.Rule == view.Rule && verdict.Problem.Subject == view.Problem.Subject && !verdict.IsUnknown);
        return UnresolvedIn(incidents.Of(view)).Any(each => each.State == AlertStates.Firing && each.At > firstEnd)
            && now - view.ResolvedAt < (isPending ? 2 : 1) * IncidentScope.ReopenWindow;
    }

    private string? ToldOf(Candidate alert) => alert.Alert.Record.Told.GetValueOrDefault(_name);

    private bool IsOpen(Candidate alert) => ToldOf(alert) is not (null or AlertStates.Resolved);

    private bool IsAboutToOpen(Candidate alert) =>
        !IsOpen(alert) && NextMessage.Of(alert.View, StateOf(alert)) is not null;

    private IEnumerable<Candidate> FiringWith(Candidate alert) =>
        byIncident[alert.View.IncidentId].Where(each => each.Alert.Fires);

    private bool HasMoved(AlertView alert) =>
        channel.IsForPeople && incidents.Of(alert) is { } own && !UnresolvedIn(own).Any()
        && incidents.WithSameProblems(alert).Any(other => other.Deliveries.Any(each => each.Channel == _name));

    private OtherAlerts OthersOf(Candidate alert)
    {
        var remaining = RemainingWith(alert).ToList();
        if (remaining.Count == 0)
        {
            return OtherAlerts.None;
        }

        var areEnding = remaining.TrueForAll(each => each.Alert is { Fires: true, IsEnding: true, IsOwn: true });
        return areEnding ? OtherAlerts.Ending : OtherAlerts.Open;
    }
}
