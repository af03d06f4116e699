using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Rounds;

/// <summary>
/// Once a second, for all regions of the process: evaluates the rules, updates the alerts, groups them, assigns incidents and
/// queues notifications. Each stage takes the value of the one before. Work that can block has its own loop. See ADR 40.
/// </summary>
internal sealed class AlertRound(
    IReadOnlyList<MonitoredRegion> regions, IncidentTracker incidents, IncidentStore store, JobErrorRecorder errors,
    IncidentReplicator replicator, NotificationQueue queue, AlertSender sender, StallWatch stalls,
    SystemSet systems, IHostApplicationLifetime lifetime, MonitoringFaults faults) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>At a stop, a message in flight has this time to be recorded. Otherwise it is sent again.</summary>
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(2);

    public async Task RunAsync(CancellationToken cancel)
    {
        var updated = (await Task.WhenAll(regions.Select(region => UpdateAsync(region, cancel)))).OfType<RegionAlerts>().ToList();
        var groups = AlertCluster.Of(updated);

        // If this stage fails, the notifications are still sent. They keep the incident ids of earlier rounds.
        var assigned = store.Index;
        faults.Guard("incidents", () => assigned = Assign(updated, groups));
        errors.Queue(updated);
        queue.Replace(updated, groups, assigned);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // A stopping gateway closes its connections and can be slow. What it observes then must raise no alert.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, lifetime.ApplicationStopping);
        await Task.WhenAll(
        [
            Repeat("alert round", Interval, WatchedRoundAsync),
            Repeat("notifications", Interval, SendAsync),
            Repeat("job errors", Interval, errors.RecordAsync),
            .. regions.Select(region => Repeat($"silences {region.Id}", Interval, region.Ledger.SynchronizeAsync)),
            .. regions.Select(region => Repeat($"heartbeat {region.Id}", AlertKeeper.HeartbeatInterval, region.Keeper.BeatAsync)),
        ]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        Task Repeat(string name, TimeSpan pause, Func<CancellationToken, Task> round) =>
            faults.RepeatAsync(name, pause, round, stop.Token);

        Task WatchedRoundAsync(CancellationToken cancel)
        {
            var isLoading = regions.Any(region => region.Health.Current.IsLoading)
                || systems.Others.Any(system => system.View.Freshness == SystemFreshness.Connecting);
            stalls.NoteRound(isLoading);
            return RunAsync(cancel);
        }
    }

    private async Task SendAsync(CancellationToken stop)
    {
        using var abandon = new CancellationTokenSource();
        await using var stopping = stop.Register(() => abandon.CancelAfter(StopGrace));
        await sender.SendAsync(queue.All, abandon.Token);
    }

    private IncidentIndex Assign(List<RegionAlerts> updated, IReadOnlyList<AlertCluster> groups)
    {
        // An alert that another gateway has assigned must not open a second incident here.
        replicator.Receive();
        var assigned = incidents.Update(updated, groups);
        foreach (var alert in incidents.Lost)
        {
            regions.FirstOrDefault(region => region.Id == alert.Problem.Region)?.Keeper.Restore(alert);
        }

        foreach (var alerts in updated.Where(each => each.IsCurrent))
        {
            var recorded = store.All.SelectMany(stored => stored.Incident.Occurrences());
            regions.First(region => region.Id == alerts.Region).Timeline.Follow(alerts, recorded);
        }

        return assigned;
    }

    /// <returns>Null if the stages failed. The other regions continue.</returns>
    private async Task<RegionAlerts?> UpdateAsync(MonitoredRegion region, CancellationToken cancel)
    {
        RegionAlerts? alerts = null;
        await faults.GuardAsync($"health {region.Id}", EvaluateAndUpdateAsync, cancel);
        return alerts;

        async Task EvaluateAndUpdateAsync(CancellationToken stop)
        {
            var evaluation = region.Health.Evaluate(region.Keeper.Open(), region.Keeper.Notes());
            alerts = await region.Keeper.UpdateAsync(evaluation, stop);
        }
    }
}
