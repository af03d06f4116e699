using Quorate.Gateway.Alerts;
using Quorate.Gateway.Incidents;
using Quorate.Gateway.Notifications;
using Quorate.Gateway.Views;

namespace Quorate.Gateway.Rounds;

/// <summary>
/// The last stage of a round: lists what each channel has not received yet. The alerts' records hold the delivery status, so each
/// round replaces the whole queue, and a restart loses nothing.
/// </summary>
internal sealed class NotificationQueue(ChannelRouting routing, IncidentRecords records, TimeProvider time)
{
    private volatile IReadOnlyList<QueuedNotification> _all = [];

    public IReadOnlyList<QueuedNotification> All => _all;

    public void Replace(IReadOnlyList<RegionAlerts> regions, IReadOnlyList<AlertCluster> clusters, IncidentIndex incidents)
    {
        var channels = routing.Refresh(time.GetUtcNow()).All;
        var alerts = new List<Candidate>();
        var silenced = new HashSet<HealthProblem>(ReferenceEqualityComparer.Instance);
        foreach (var region in channels.Count == 0 ? [] : regions)
        {
            var covering = region.Silences.Covering();
            alerts.AddRange(region.Alerts.Select(alert => new Candidate(region, alert, alert.Current with
            {
                IncidentId = incidents.Of(alert.Current)?.Id ?? alert.Current.Id,
                SilencedUntil = covering(alert.Current)?.Until,
            })));
            silenced.UnionWith(region.Unalerted.Select(verdict => new AlertView("", verdict.Rule, "", verdict.Problem, null))
                .Concat(region.Alerts.Select(alert => alert.Current))
                .Where(alert => covering(alert) is not null).Select(alert => alert.Problem));
        }

        var firing = alerts.Where(each => each.Alert.Fires).ToLookup(each => each.View.IncidentId);
        var plans = channels.Select(channel => new Plan(channel, firing, clusters, silenced, incidents, records));
        _all = [.. plans.SelectMany(plan => plan.NotificationsOf(alerts))];
    }

    private sealed record Candidate(RegionAlerts Region, TrackedAlert Alert, AlertView View);

    /// <summary>What one channel receives.</summary>
    /// <param name="firing">The firing alerts of all gateways, by the id of their incident.</param>
    private sealed class Plan(
        AlertChannel channel, ILookup<string?, Candidate> firing, IReadOnlyList<AlertCluster> clusters,
        HashSet<HealthProblem> silenced, IncidentIndex incidents, IncidentRecords records)
    {
        private IReadOnlyList<ProblemGroup>? _visible;

        public IEnumerable<QueuedNotification> NotificationsOf(List<Candidate> alerts) =>
            from alert in alerts
            where alert.Alert.IsOwn
            let next = NextOf(alert)
            where next is not null
            let due = DueOf(alert, next)
            group due by (next, due.IsRepeat, Incident: channel.FollowsIncidents ? due.View.IncidentId : null) into alike
            let parts = alike.Key.next == AlertStates.Resolved ? ResolvedParts(alike) : FiringParts(alike)
            let byProblem = alike.ToLookup<DueAlert, HealthProblem>(due => due.View.Problem, ReferenceEqualityComparer.Instance)
            from combined in ProblemGrouping.Combine(parts)
            let reported = combined.All.SelectMany(problem => byProblem[problem]).ToList()
            where reported.Count > 0
            select NotificationOf(combined, reported);

        private static IEnumerable<ProblemGroup> ResolvedParts(IEnumerable<DueAlert> due) =>
            due.GroupBy(each => each.View.IncidentId)
                .Select(incident => ProblemGrouping.OfIncident(incident.Select(each => each.View.Problem)));

        /// <summary>
        /// Problems without an alert count towards a notification. Unrelated alerts that were sent earlier do not.
        /// </summary>
        private IEnumerable<ProblemGroup> FiringParts(IEnumerable<DueAlert> due)
        {
            var problems = new HashSet<HealthProblem>(due.Select(each => each.View.Problem), ReferenceEqualityComparer.Instance);
            return clusters.Where(cluster => !cluster.IsCauseAlerted || cluster.Group.All.Any(problems.Contains))
                .Select(cluster => cluster.Group.Only(problem => problems.Contains(problem) || IsVisible(problem)))
                .OfType<ProblemGroup>();
        }

        private bool IsVisible(HealthProblem problem) => channel.Includes(problem) && !silenced.Contains(problem);

        private string? ToldOf(Candidate alert) => alert.Alert.Record.Told.GetValueOrDefault(channel.View.Name);

        private bool IsOpenAtChannel(Candidate alert) => ToldOf(alert) is not (null or AlertStates.Resolved);

        private string? AcknowledgerOf(Candidate alert) =>
            firing[alert.View.IncidentId].Select(each => each.View.AcknowledgedBy)
                .FirstOrDefault(account => account is not null);

        /// <returns>Null if the channel receives nothing about the alert now.</returns>
        private string? NextOf(Candidate alert) => (alert.View.State, ToldOf(alert)) switch
        {
            (AlertStates.Firing, AlertStates.Firing) when channel.FollowsIncidents && AcknowledgerOf(alert) is not null =>
                AlertRecord.Acknowledged,

            // Alertmanager resolves an alert that is not repeated, so this continues during a silence.
            (AlertStates.Firing, AlertStates.Firing) when channel.View.Kind == AlertChannelKinds.Alertmanager =>
                AlertStates.Firing,
            (AlertStates.Firing, AlertStates.Firing or AlertRecord.Acknowledged) => null,
            (AlertStates.Firing, _) when alert.View.SilencedUntil is null && channel.Accepts(alert.View.Problem) =>
                AlertStates.Firing,
            (AlertStates.Resolved, _) when IsOpenAtChannel(alert) && !AwaitsSuccessor(alert) => AlertStates.Resolved,
            _ => null,
        };

        /// <summary>
        /// Whether the channel is about to receive another alert of the incident, and must not end it before that.
        /// </summary>
        private bool AwaitsSuccessor(Candidate alert) => channel.FollowsIncidents
            && firing[alert.View.IncidentId].Any(other => !IsOpenAtChannel(other) && NextOf(other) is not null);

        private DueAlert DueOf(Candidate alert, string next)
        {
            var due = new DueAlert(alert.Region.Ledger, alert.View, ToldOf(alert), next);
            if (next != AlertStates.Resolved)
            {
                return next == AlertStates.Firing
                    ? due
                    : due with { View = alert.View with { AcknowledgedBy = AcknowledgerOf(alert) } };
            }

            var incident = incidents.Of(alert.View);
            return due with
            {
                View = AlertOutcome.Of(channel.View.ErrorTexts == false ? alert.View : records.ForChannels(incident, alert.View)),
                Repairs = [.. incident?.RepairsOf([alert.View]).Select(IncidentRecords.WithoutAccount) ?? []],
                Caveats = [.. CaveatsOf(alert)],
            };
        }

        private IEnumerable<string> CaveatsOf(Candidate alert)
        {
            var view = alert.View;
            if (!alert.Region.Evaluation.Answers.ContainsKey(view.Rule))
            {
                yield return $"The rule {view.Rule} was disabled or deleted. Its condition may still hold.";
            }

            var remaining = alert.Region.Silences.Active()
                .Where(each => each.IncidentId is null && AlertSilences.Matches(each, view));
            if (remaining.MaxBy(each => each.Until) is { } silence)
            {
                yield return $"The rule {view.Rule} stays silenced until {GroupedNotification.Time(silence.Until)}.";
            }

            var sameIncident = firing[view.IncidentId].Where(each => !each.Alert.IsEnding).Select(each => each.View.Problem);
            _visible ??= ProblemGrouping.Combine(clusters.Where(cluster => !cluster.Alerts.Any(each => each.IsEnding))
                .Select(cluster => cluster.Group.Only(IsVisible)).OfType<ProblemGroup>());
            var rest = _visible.FirstOrDefault(group => group.Key == ProblemGrouping.KeyOf(view.Problem))?.Message
                ?? sameIncident.FirstOrDefault(IsVisible)?.Message;
            if (rest is not null)
            {
                yield return $"Still firing: {rest}";
            }
        }

        private QueuedNotification NotificationOf(ProblemGroup group, List<DueAlert> due)
        {
            var first = due[0];
            var notification = new QueuedNotification(channel, group, due);
            return !channel.FollowsIncidents || first.Next == AlertStates.Firing ? notification : notification with
            {
                FormerIds = [.. due.SelectMany(each => incidents.IdsOf(each.View)).Except([first.View.IncidentId!])],
                IsQuiet = first.Next == AlertStates.Resolved && firing[first.View.IncidentId].Any(IsOpenAtChannel),
            };
        }
    }
}
