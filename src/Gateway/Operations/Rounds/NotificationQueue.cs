using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Views;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Rounds;

/// <summary>
/// The last stage of a round: lists what each channel has not received yet. The alerts' records hold the delivery status, so each
/// round replaces the whole queue, and a restart loses nothing.
/// </summary>
internal sealed class NotificationQueue(
    ChannelRouting routing, IncidentRecords records, JobErrorRecorder errors, GatewayId gateway, TimeProvider time)
{
    private volatile IReadOnlyList<QueuedNotification> _all = [];

    public IReadOnlyList<QueuedNotification> All => _all;

    public void Replace(IReadOnlyList<RegionAlerts> regions, IReadOnlyList<AlertCluster> clusters, IncidentIndex incidents)
    {
        var assigned = regions.Select(region => IncidentSenders.Apply(region, incidents, gateway.Value)).ToList();
        if (!assigned.SequenceEqual(regions))
        {
            regions = assigned;
            clusters = AlertCluster.Of(assigned);
        }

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
            var unalerted = region.Silences.Active().Any() ? region.Unalerted : [];
            silenced.UnionWith(unalerted.Select(verdict => new AlertView("", verdict.Rule, "", verdict.Problem, null))
                .Concat(region.Alerts.Select(alert => alert.Current))
                .Where(alert => covering(alert) is not null).Select(alert => alert.Problem));
        }

        var byIncident = alerts.ToLookup(each => each.View.IncidentId);
        var queued = new List<QueuedNotification>();
        foreach (var channel in channels)
        {
            var deliveries = new ChannelDeliveries(channel, byIncident, incidents, time.GetUtcNow());
            var plan = new ChannelPlan(channel, deliveries, clusters, silenced, incidents, records, errors, gateway);
            queued.AddRange(plan.NotificationsOf(alerts));
        }

        _all = queued;
    }
}
