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
    private static readonly string Returned = FormattableString.Invariant(
        $"The problem is back, and may come and go. Its end is reported after {IncidentScope.ReopenWindow.Minutes} quiet minutes.");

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

        var byIncident = alerts.ToLookup(each => each.View.IncidentId);
        var plans = channels.Select(
            channel => new Plan(channel, byIncident, clusters, silenced, incidents, records, time.GetUtcNow()));
        _all = [.. plans.SelectMany(plan => plan.NotificationsOf(alerts))];
    }

    private sealed record Candidate(RegionAlerts Region, TrackedAlert Alert, AlertView View);

    /// <summary>What one channel receives.</summary>
    /// <param name="byIncident">The alerts of all gateways.</param>
    private sealed class Plan(
        AlertChannel channel, ILookup<string?, Candidate> byIncident, IReadOnlyList<AlertCluster> clusters,
        HashSet<HealthProblem> silenced, IncidentIndex incidents, IncidentRecords records, DateTimeOffset now)
    {
        private IReadOnlyList<ProblemGroup>? _visible;

        public IEnumerable<QueuedNotification> NotificationsOf(List<Candidate> alerts) =>
            from alert in alerts
            where alert.Alert.IsOwn
            let next = NextOf(alert)
            where next is not null
            let due = DueOf(alert, next)
            group due by (next, due.IsRepeat, Incident: channel.FollowsIncidents ? due.View.IncidentId : null) into alike
            let parts = alike.First().View.State == AlertStates.Resolved ? ResolvedParts(alike) : FiringParts(alike)
            let byProblem = alike.ToLookup<DueAlert, HealthProblem>(due => due.View.Problem, ReferenceEqualityComparer.Instance)
            from combined in ProblemGrouping.Combine(parts)
            let reported = combined.All.SelectMany(problem => byProblem[problem]).ToList()
            where reported.Count > 0
            select NotificationOf(combined, reported);

        private static int OrderOf(AlertView alert) => ProblemGrouping.Order(alert.Problem.Severity);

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

        private IEnumerable<Candidate> FiringWith(AlertView alert) => byIncident[alert.IncidentId].Where(each => each.Alert.Fires);

        /// <summary>An acknowledgement does not extend to a more severe alert.</summary>
        private string? AcknowledgerOf(Candidate alert) => FiringWith(alert.View)
            .Where(each => OrderOf(each.View) <= OrderOf(alert.View)).Select(each => each.View.AcknowledgedBy)
            .FirstOrDefault(account => account is not null);

        private IEnumerable<IncidentDelivery> UnresolvedIn(Incident? incident) =>
            (incident?.Deliveries ?? []).Where(each => each.Channel == channel.View.Name).Reverse()
                .TakeWhile(each => each.State != AlertStates.Resolved);

        /// <returns>Null if the channel receives nothing about the alert now.</returns>
        private string? NextOf(Candidate alert) => (alert.View.State, ToldOf(alert)) switch
        {
            (AlertStates.Firing, AlertStates.Firing or AlertRecord.Acknowledged) when HasMoved(alert.View) => AlertStates.Firing,
            (AlertStates.Firing, AlertStates.Firing) when channel.FollowsIncidents && AcknowledgerOf(alert) is not null =>
                AlertRecord.Acknowledged,

            // Alertmanager resolves an alert that is not repeated, so this continues during a silence.
            (AlertStates.Firing, AlertStates.Firing) when channel.View.Kind == AlertChannelKinds.Alertmanager =>
                AlertStates.Firing,
            (AlertStates.Firing, AlertStates.Firing or AlertRecord.Acknowledged) => null,
            (AlertStates.Firing, _) when alert.View.SilencedUntil is null && channel.Accepts(alert.View.Problem) =>
                AlertStates.Firing,
            (AlertStates.Resolved, _) when IsOpenAtChannel(alert) && !AwaitsSuccessor(alert) && !IsHeld(alert) => EndOf(alert),
            _ => null,
        };

        /// <summary>Whether people know an alert only from an earlier incident, whose end they have not received.</summary>
        private bool HasMoved(AlertView alert) => channel.IsForPeople && alert.SilencedUntil is null
            && incidents.Of(alert) is { } own && !UnresolvedIn(own).Any()
            && incidents.WithSameProblems(alert).Any(other => other.Deliveries.Any(each => each.Channel == channel.View.Name));

        /// <summary>People read "resolved" only when the whole incident is.</summary>
        private string? EndOf(Candidate alert)
        {
            var remaining = RemainingWith(alert).ToList();
            if (!channel.IsForPeople || channel.FollowsIncidents || remaining.Count == 0)
            {
                return AlertStates.Resolved;
            }

            var isAboutToEnd = remaining.TrueForAll(each => each.Alert is { Fires: true, IsEnding: true, IsOwn: true });
            return isAboutToEnd || ToldOf(alert) == AlertRecord.PartlyResolved ? null : AlertRecord.PartlyResolved;
        }

        private IEnumerable<Candidate> RemainingWith(Candidate alert) => byIncident[alert.View.IncidentId]
            .Where(each => each.Alert.Fires ? channel.Includes(each.View.Problem) : IsHeld(each));

        /// <summary>
        /// After people have been notified that a problem is back, they receive its end only when it has stayed away. This bounds
        /// the messages about a flapping problem.
        /// </summary>
        private bool IsHeld(Candidate alert)
        {
            var view = alert.View;
            if (!channel.IsForPeople || view.ResolvedAt is null || !IsOpenAtChannel(alert)
                || view.Ending?.Code == AlertEndings.RuleChanged || incidents.Of(view)?.FirstEndBefore(view) is not { } firstEnd)
            {
                return false;
            }

            var isPending = alert.Region.Evaluation.Verdicts
                .Any(verdict => verdict.Rule == view.Rule && verdict.Problem.Subject == view.Problem.Subject && !verdict.IsUnknown);
            return UnresolvedIn(incidents.Of(view)).Any(each => each.State == AlertStates.Firing && each.At > firstEnd)
                && now - view.ResolvedAt < (isPending ? 2 : 1) * IncidentScope.ReopenWindow;
        }

        /// <summary>
        /// Whether the channel is about to receive another alert of the incident, and must not end it before that.
        /// </summary>
        private bool AwaitsSuccessor(Candidate alert) => channel.FollowsIncidents
            && FiringWith(alert.View).Any(other => !IsOpenAtChannel(other) && NextOf(other) is not null);

        private DueAlert DueOf(Candidate alert, string next)
        {
            var incident = incidents.Of(alert.View);
            var view = alert.View with { Evidence = alert.Alert.Evidence ?? incident?.EvidenceOf(alert.View) };
            var due =
                new DueAlert(alert.Region.Ledger, view, ToldOf(alert), next) { EpisodeCount = incident?.Episodes().Count ?? 1 };
            if (next == AlertRecord.Acknowledged)
            {
                return due with { View = view with { AcknowledgedBy = AcknowledgerOf(alert) } };
            }

            if (next == AlertStates.Firing)
            {
                return channel.IsForPeople && incident?.FirstEndBefore(view) is not null ? due with { Caveats = [Returned] } : due;
            }

            return due with
            {
                View = AlertOutcome.Of(channel.View.ErrorTexts == false ? view : records.ForChannels(incident, view)),
                Repairs = [.. incident?.RepairsOf([view]).Select(IncidentRecords.WithoutAccount) ?? []],
                Caveats = [.. CaveatsOf(alert)],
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

            var sameIncident = RemainingWith(alert).Where(each => !(each.Alert.Fires && each.Alert.IsEnding && each.Alert.IsOwn));
            _visible ??= ProblemGrouping.Combine(clusters.Where(cluster => !cluster.Alerts.Any(each => each.IsEnding))
                .Select(cluster => cluster.Group.Only(IsVisible)).OfType<ProblemGroup>());
            var rest = _visible.FirstOrDefault(group => group.Key == ProblemGrouping.KeyOf(view.Problem))?.Message
                ?? sameIncident.FirstOrDefault(each => each is { Alert.Fires: true, View.SilencedUntil: null })?.View.Problem.Message;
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

        private QueuedNotification NotificationOf(ProblemGroup group, List<DueAlert> due)
        {
            var first = due[0];
            var notification = new QueuedNotification(channel, group, due);
            if (!channel.FollowsIncidents)
            {
                return notification;
            }

            var order = due.Min(each => OrderOf(each.View));
            var open = byIncident[first.View.IncidentId].Where(IsOpenAtChannel)
                .ExceptBy(due.Select(each => each.View.Id), each => each.View.Id)
                .ToList();
            if (first.Next == AlertStates.Firing)
            {
                // PagerDuty stays silent about a trigger for a key that was acknowledged there, which Quorate cannot see.
                var key = $"{first.View.IncidentId}-{first.View.Id}";
                if (due.Find(each => each.Told == AlertRecord.Raised) is { View.Problem: var raised })
                {
                    return notification with { Key = $"{key}-{raised.Severity}{(raised.Cause is null ? "" : $"-{raised.Cause}")}" };
                }

                var isWorse = open.Count > 0 && open.TrueForAll(each => OrderOf(each.View) > order);
                return isWorse ? notification with { Key = key } : notification;
            }

            // A problem can return into another incident before the channel has received its end. The earlier key ends with it.
            var inherited = incidents.WithSameProblems(first.View)
                .Where(other => UnresolvedIn(other).Any() && !byIncident[other.Id].Any(IsOpenAtChannel)).ToList();
            var keys = inherited.Append(incidents.Of(first.View)).SelectMany(UnresolvedIn)
                .Where(each => first.Next == AlertStates.Resolved || ProblemGrouping.Order(each.Severity) >= order)
                .Select(each => each.Key).OfType<string>().Concat(inherited.SelectMany(other => other.Ids()));
            return notification with
            {
                FormerIds = [.. due.SelectMany(each => incidents.IdsOf(each.View)).Concat(keys).Except([first.View.IncidentId!])],
                IsQuiet = first.Next == AlertStates.Resolved && open.Exists(each => each.Alert.Fires || IsHeld(each)),
            };
        }
    }
}
