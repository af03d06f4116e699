using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Hosting;
using static Quorate.Gateway.Operations.Rounds.ChannelDeliveries;

namespace Quorate.Gateway.Operations.Rounds;

/// <summary>Groups the messages that are due at one channel into notifications.</summary>
internal sealed class ChannelPlan(
    AlertChannel channel, ChannelDeliveries deliveries, IReadOnlyList<AlertCluster> clusters,
    HashSet<HealthProblem> silenced, IncidentIndex incidents, IncidentRecords records, JobErrorRecorder errors,
    GatewayId gateway)
{
    private static readonly string Returned = FormattableString.Invariant(
        $"The problem is back, and may come and go. Its end is reported after {QuietMinutes} quiet minutes.");

    private IReadOnlyList<ProblemGroup>? _visible;

    private static int QuietMinutes => IncidentScope.ReopenWindow.Minutes;

    public IEnumerable<QueuedNotification> NotificationsOf(IEnumerable<Candidate> alerts)
    {
        var due = alerts.Where(alert => alert.Alert.IsOwn).Select(DueOf).OfType<DueAlert>();

        // A pager never combines incidents.
        return due.GroupBy(each => (each.Next, each.IsRepeat, channel.FollowsIncidents ? each.View.IncidentId : null))
            .SelectMany(alike => Combine([.. alike]));
    }

    private static IEnumerable<ProblemGroup> IncidentParts(IEnumerable<DueAlert> due) =>
        due.GroupBy(each => each.View.IncidentId)
            .Select(incident => ProblemGrouping.OfIncident(incident.Select(each => each.View.Problem)));

    /// <param name="alike">The alerts that can share a notification.</param>
    private IEnumerable<QueuedNotification> Combine(List<DueAlert> alike)
    {
        var parts = alike[0].Next == AlertStates.Firing ? FiringParts(alike) : IncidentParts(alike);
        var byProblem =
            alike.ToLookup<DueAlert, HealthProblem>(due => due.View.Problem, ReferenceEqualityComparer.Instance);
        foreach (var group in ProblemGrouping.Combine(parts))
        {
            var reported = group.All.SelectMany(problem => byProblem[problem]).ToList();
            if (reported.Count > 0)
            {
                var notification = new QueuedNotification(channel, group, reported);
                yield return channel.FollowsIncidents ? WithPagerKeys(notification) : notification;
            }
        }
    }

    /// <summary>
    /// The problems of the same burst count towards a notification, also without an alert. Earlier problems do not.
    /// </summary>
    private IEnumerable<ProblemGroup> FiringParts(IEnumerable<DueAlert> due)
    {
        var problems =
            new HashSet<HealthProblem>(due.Select(each => each.View.Problem), ReferenceEqualityComparer.Instance);
        var burstAt = due.Min(each => each.RaisedAt) - TimeSpan.FromSeconds(2);
        var hasOld = due.Any(each => each.IsOld);
        return clusters.Where(cluster => IsOfBurst(cluster.Unalerted) || cluster.Group.All.Any(problems.Contains))
            .Select(cluster => cluster.Group.Only(problem => problems.Contains(problem) || IsVisible(problem)))
            .OfType<ProblemGroup>();

        bool IsOfBurst(Verdict? cause)
        {
            // A page describes one incident, so another object must not lead its summary.
            if (cause is null || channel.FollowsIncidents)
            {
                return false;
            }

            return cause.IsOld ? hasOld : !(cause.Note.At < burstAt);
        }
    }

    private bool IsVisible(HealthProblem problem) => channel.Includes(problem) && !silenced.Contains(problem);

    /// <returns>Null if no message is due.</returns>
    private DueAlert? DueOf(Candidate alert)
    {
        var state = deliveries.StateOf(alert);
        if (NextMessage.Of(alert.View, state) is not { } next)
        {
            return null;
        }

        var incident = incidents.Of(alert.View);
        var view = alert.View with { Evidence = alert.Alert.Evidence ?? incident?.EvidenceOf(alert.View) };
        var due = new DueAlert(alert.Region.Ledger, view, state.Told, next.State)
        {
            IsEscalation = next.IsEscalation,
            Owner = alert.Alert.Record.Gateway,
            IsOld = alert.Alert.IsOld,
            RaisedAt = alert.Alert.Record.Note?.At,
            Sent = state.Sent ?? [],
            EpisodeCount = incident?.Episodes().Count ?? 1,
        };
        if (next.State == AlertRecord.Acknowledged)
        {
            return due with { View = view with { AcknowledgedBy = deliveries.AcknowledgerOf(alert) } };
        }

        if (next.State == AlertStates.Firing)
        {
            var hasReturned = channel.IsForPeople && incident?.FirstEndBefore(view) is not null;
            return WithErrors(hasReturned ? due with { Caveats = [Returned] } : due, incident);
        }

        return due with
        {
            View = AlertOutcome.Of(channel.QuotesErrors ? records.ForChannels(incident, view) : view),
            Repairs = [.. incident?.RepairsOf([view]).Select(IncidentRecords.WithoutAccount) ?? []],
            Caveats = [.. CaveatsOf(alert)],
        };
    }

    /// <summary>The message about a wave quotes that wave's errors.</summary>
    private DueAlert WithErrors(DueAlert due, Incident? incident)
    {
        if (due.View.Problem.Failures?.NewSince is not { } since || !channel.QuotesErrors)
        {
            return due;
        }

        var hasErrors = incident?.ErrorsOf(due.View)?.Since == since;
        return due with
        {
            View = hasErrors ? records.ForChannels(incident, due.View) : due.View,
            AwaitsErrors = due.Owner == gateway.Value ? errors.IsReading(due.View) : !hasErrors,
        };
    }

    private IEnumerable<string> CaveatsOf(Candidate alert)
    {
        var view = alert.View;
        var remaining = alert.Region.Silences.Active()
            .Where(each => each.IncidentId is null && AlertSilences.Matches(each, view));
        if (remaining.MaxBy(each => each.Until) is { } silence)
        {
            yield return $"The rule {view.Rule} stays silenced until {GroupedNotification.Time(silence.Until)}.";
        }

        var sameIncident = deliveries.RemainingWith(alert)
            .Where(each => !(each.Alert.Fires && each.Alert.IsEnding && each.Alert.IsOwn));
        _visible ??= ProblemGrouping.Combine(clusters.Where(cluster => !cluster.Alerts.Any(each => each.IsEnding))
            .Select(cluster => cluster.Group.Only(IsVisible)).OfType<ProblemGroup>());
        var rest = _visible.FirstOrDefault(group => group.Key == ProblemGrouping.KeyOf(view.Problem))?.Message
            ?? sameIncident.FirstOrDefault(each =>
                each is { Alert.Fires: true, View.SilencedUntil: null })?.View.Problem.Message;
        if (rest is not null)
        {
            yield return $"Still firing: {rest}";
        }
        else if (sameIncident.Any(each => each.Alert.Fires))
        {
            yield return "The other alerts of the incident are silenced.";
        }
        else if (sameIncident.FirstOrDefault() is { } held)
        {
            yield return $"This may return: {AlertOutcome.Of(held.View).Problem.Message}";
        }
    }

    private QueuedNotification WithPagerKeys(QueuedNotification notification)
    {
        var due = notification.Alerts;
        var first = due[0];
        var order = due.Min(each => OrderOf(each.View));
        var open = deliveries.OpenIn(first.View.IncidentId)
            .ExceptBy(due.Select(each => each.View.Id), each => each.View.Id).ToList();
        if (first.Next != AlertStates.Firing)
        {
            var staysOpen = open.Exists(each => each.Alert.Fires || deliveries.IsHeld(each));
            var formerKeys = FormerKeysOf(due, order);
            var keys = formerKeys.Append(first.View.IncidentId!);
            return notification with
            {
                FormerIds = formerKeys,
                DoneKeys = [.. keys.Where(key => IsAcknowledged(first, key))],
                IsQuiet = first.Next == AlertStates.Resolved && staysOpen,
            };
        }

        // PagerDuty stays silent about a trigger for a key that was acknowledged there, which Quorate cannot see.
        var key = $"{first.View.IncidentId}-{first.View.Id}";
        if (due.FirstOrDefault(each => each.IsEscalation) is { } escalated)
        {
            return notification with { Key = $"{key}-{AlertGrades.LabelOf(escalated.View.Problem)}" };
        }

        var isWorse = open.Count > 0 && open.TrueForAll(each => OrderOf(each.View) > order);
        return isWorse ? notification with { Key = key } : notification;
    }

    /// <summary>An acknowledgement covers the alerts that join its incident, but a pager needs it only once.</summary>
    private bool IsAcknowledged(DueAlert due, string key) => due.Next == AlertRecord.Acknowledged
        && deliveries.OpenIn(due.View.IncidentId).Where(each => OrderOf(each.View) <= OrderOf(due.View))
            .Any(each => each.Alert.Record.HasAcknowledged(channel.View.Name, key));

    /// <summary>The further keys that an acknowledgement or a resolution applies to.</summary>
    /// <param name="order">
    /// The worst severity of the alerts. An acknowledgement omits the keys of more severe ones.
    /// </param>
    private List<string> FormerKeysOf(IReadOnlyList<DueAlert> due, int order)
    {
        var first = due[0];

        // A problem can return into another incident before the channel has received its end.
        // The earlier key ends with it.
        var inherited = incidents.WithSameProblems(first.View)
            .Where(other => deliveries.UnresolvedIn(other).Any() && !deliveries.OpenIn(other.Id).Any()).ToList();
        var keys = inherited.Append(incidents.Of(first.View)).SelectMany(deliveries.UnresolvedIn)
            .Where(each => first.Next == AlertStates.Resolved || ProblemGrouping.Order(each.Severity) >= order)
            .Select(each => each.Key).OfType<string>().Concat(inherited.SelectMany(other => other.Ids()));
        return [.. due.SelectMany(each => incidents.IdsOf(each.View)).Concat(keys).Except([first.View.IncidentId!])];
    }
}
