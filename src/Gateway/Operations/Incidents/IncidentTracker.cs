using Quorate.Gateway.Alerts;
using Quorate.Gateway.Health;
using Quorate.Gateway.Hosting;
using Quorate.Gateway.Notifications;

namespace Quorate.Gateway.Incidents;

/// <summary>Follows the alerts of all regions of the process, and records them in incidents. It evaluates no health of its own.</summary>
internal sealed class IncidentTracker(IncidentStore store, RegionSet regions, IServiceProvider services, TimeProvider time) : BackgroundService, IIncidentIndex
{
    /// <summary>An alert that was raised without a quorum is lost when its gateway restarts. Its gateway has this many rounds to replicate it.</summary>
    private const int MissingRounds = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Dictionary<string, AlertView> _seen = [];
    private Dictionary<string, int> _missing = [];
    private volatile Dictionary<(string? Region, string Rule, string? Subject), HealthProblem> _current = [];

    /// <summary>Gives a firing alert the current values of its problem.</summary>
    public AlertView Refresh(AlertView alert) => alert.ResolvedAt is null && _current.TryGetValue(Incident.KeyOf(alert), out var problem)
        ? alert with { Problem = problem with { Since = alert.Problem.Since } }
        : alert;

    /// <summary>Acknowledges those of the alerts that still fire. The alerts' ledger replicates that when it can.</summary>
    public void Acknowledge(IEnumerable<AlertView> alerts, string by)
    {
        foreach (var alert in alerts.Where(alert => alert.ResolvedAt is null && alert.AcknowledgedBy != by))
        {
            if (regions.Find(alert.Problem.Region!) is { } region)
            {
                Service<AlertLedger>(region).Pending.Acknowledge(alert, by);
            }
        }

        Observe();
    }

    public string IncidentOf(AlertView alert, IReadOnlyList<AlertView> group)
    {
        if (store.Find(alert.Id) is null)
        {
            Observe();
        }

        // Of the incidents that have the alert, the one that also has the group's cause is meant.
        var known = store.All.Select(stored => stored.Incident).Where(incident => incident.Has(alert.Id))
            .OrderBy(incident => (incident.Has(group[0].Id), incident.Views().Max(each => each.Problem.Since))).LastOrDefault();
        return (known ?? store.Find(group[0].Id)?.Incident)?.Id ?? alert.Id;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            await Task.Delay(Interval, time.OnSharedTicks(), stoppingToken);
            Observe();
            EndMissingAlerts();
        }
    }

    private T Service<T>(Region region)
        where T : notnull => services.GetRequiredService<RegionServices>().Of(region).GetRequiredService<T>();

    private List<Incident> Open() => [.. store.All.Select(stored => stored.Incident).Where(incident => incident.End() is null)];

    private void Observe()
    {
        lock (_gate)
        {
            var alerts = regions.Served.SelectMany(region => Service<AlertLedger>(region).Read().Values, (_, record) => record.Value.View)
                .DistinctBy(alert => alert.Id).ToDictionary(alert => alert.Id);

            // Only changes are recorded, so that gateways which see an alert differently do not overwrite each other in turn.
            Record(alerts.Values.Where(alert => alert.State != AlertStates.Pending && Differs(alert, _seen.GetValueOrDefault(alert.Id))));
            _seen = alerts;
            Assign([.. alerts.Values.Where(alert => alert.State == AlertStates.Firing)]);
            store.Save();
        }
    }

    private static bool Differs(AlertView alert, AlertView? other) =>
        alert.State != other?.State || (alert.AcknowledgedBy is not null && alert.AcknowledgedBy != other.AcknowledgedBy);

    private void Record(IEnumerable<AlertView> changed)
    {
        var byId = changed.ToDictionary(alert => alert.Id);
        foreach (var incident in byId.Count == 0 ? [] : store.All.Select(stored => stored.Incident))
        {
            var updated = incident.Alerts.Select(known => byId.TryGetValue(known.View.Id, out var alert) && Differs(alert, known.View)
                ? new IncidentAlert(alert, known.Version + 1)
                : known).ToList();
            if (!updated.SequenceEqual(incident.Alerts))
            {
                store.Merge(incident with { Alerts = updated });
            }
        }
    }

    private void Assign(List<AlertView> firing)
    {
        var verdicts = (
            from region in firing.Count == 0 ? [] : regions.Served
            from verdict in Service<HealthMonitor>(region).Verdicts
            where verdict.Fires && (region.Id == regions.First.Id || !AlertKeeper.IsOfProcess(verdict.Rule))
            select (verdict.Rule, Problem: verdict.Problem with { Region = region.Id })).ToList();
        foreach (var (group, alerts) in GroupedNotification.Group(firing, alert => alert, verdicts.Select(verdict => verdict.Problem)))
        {
            if (IncidentAssignment.Assign(group, alerts, Open()) is { } incident)
            {
                store.Merge(incident);
            }
        }

        var current = firing.Join(
            verdicts,
            Incident.KeyOf,
            verdict => (verdict.Problem.Region, verdict.Rule, verdict.Problem.Subject),
            (alert, verdict) => (Key: Incident.KeyOf(alert), verdict.Problem)).DistinctBy(each => each.Key).ToDictionary();
        if (current.Count != _current.Count || current.Except(_current).Any())
        {
            _current = current;
            store.Publish();
        }
    }

    /// <summary>Whether this gateway can tell that an alert of the region has ended. It cannot for a region that only other gateways serve.</summary>
    private bool IsCurrent(string? id) =>
        (regions.Served.FirstOrDefault(region => region.Id == id) ?? (regions.Options.All.Contains(id) ? null : regions.First))
            ?.Cluster.IsCurrent() == true;

    private void EndMissingAlerts()
    {
        lock (_gate)
        {
            var missing = Open().SelectMany(incident => incident.Firing()).DistinctBy(alert => alert.Id)
                .Where(alert => _seen.GetValueOrDefault(alert.Id)?.State is null or AlertStates.Resolved)
                .Where(alert => IsCurrent(alert.Problem.Region)).ToList();
            _missing = missing.ToDictionary(alert => alert.Id, alert => _missing.GetValueOrDefault(alert.Id) + 1);
            Record(missing.Where(alert => _missing[alert.Id] >= MissingRounds)
                .Select(alert => alert with { State = AlertStates.Resolved, ResolvedAt = time.GetUtcNow() }));
        }
    }
}
