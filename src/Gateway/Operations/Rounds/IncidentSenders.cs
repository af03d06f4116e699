using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Notifications;

namespace Quorate.Gateway.Operations.Rounds;

/// <summary>
/// Chooses the gateway that sends all messages of an incident: the owner of its first alert. All gateways derive that
/// from the same records, and the takeover of a failed owner also replaces the sender. See ADR 22.
/// </summary>
internal static class IncidentSenders
{
    /// <summary>Sets <see cref="TrackedAlert.IsOwn"/> for the alerts whose messages a gateway sends.</summary>
    /// <returns>The same instance if each alert is sent by its owner.</returns>
    public static RegionAlerts Apply(RegionAlerts region, IncidentIndex incidents, string gateway)
    {
        // Without a quorum, the sender may be down unnoticed.
        var shared = region.Alerts.Where(alert => region.IsCurrent && alert.Record.FiredAt is not null)
            .OrderBy(alert => alert.Record.FiredAt).ThenBy(alert => alert.Current.Id, StringComparer.Ordinal).ToList();
        if (shared.TrueForAll(alert => alert.Record.Gateway == shared[0].Record.Gateway))
        {
            return region;
        }

        // No other gateway can send an alert that the cluster has not stored.
        shared.RemoveAll(alert => region.Ledger.IsUnsaved(NameOf(alert.Current)));
        var senders = SendersOf(shared, incidents);
        return region with { Alerts = [.. region.Alerts.Select(WithSender)] };

        TrackedAlert WithSender(TrackedAlert alert)
        {
            var sender = senders.GetValueOrDefault(alert.Current.Id, alert.Record.Gateway);
            return sender == alert.Record.Gateway ? alert : AsOwnerSees(alert) with { IsOwn = sender == gateway };
        }
    }

    private static string NameOf(AlertView alert) => AlertLedger.NameOf(alert.Rule, alert.Problem.Subject);

    /// <param name="alerts">In the order in which they fired.</param>
    /// <returns>By the id of each alert.</returns>
    private static Dictionary<string, string> SendersOf(List<TrackedAlert> alerts, IncidentIndex incidents)
    {
        var senders = new Dictionary<string, string>();
        var lastOfRule = new Dictionary<string, AlertRecord>();
        foreach (var incident in alerts.GroupBy(alert => incidents.Of(alert.Current)?.Id ?? alert.Current.Id))
        {
            var first = incident.First().Record;
            var sender = first.Gateway;

            // Gateways race for the alerts of a burst, whose incidents share one message.
            var previous = lastOfRule.GetValueOrDefault(first.View.Rule);
            if (previous is not null && first.FiredAt - previous.FiredAt < AlertSender.GroupWait)
            {
                sender = senders[previous.View.Id];
            }

            lastOfRule[first.View.Rule] = first;
            foreach (var alert in incident)
            {
                senders[alert.Current.Id] = sender;
            }
        }

        return senders;
    }

    /// <summary>The sender has another reading than the owner, which alone decides about an escalation.</summary>
    private static TrackedAlert AsOwnerSees(TrackedAlert alert)
    {
        var stored = alert.Record.View;
        if (AlertGrades.LabelOf(alert.Current.Problem) == AlertGrades.LabelOf(stored.Problem))
        {
            return alert;
        }

        return alert with { Current = stored, Evidence = null };
    }
}
