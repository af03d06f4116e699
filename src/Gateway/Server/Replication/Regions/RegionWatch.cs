using Quorate.Core.StateMachine.Regions;
using Quorate.Core.StateMachine.Regions.Exchange;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;

namespace Quorate.Server.Replication.Regions;

/// <summary>Tells operators when a region loses the coordinator or finds it again, a deletion guard begins or ceases to hold deletions, or a clock is not believed.</summary>
internal sealed class RegionWatch(RegionSet regions, RegionAgents agents, RegionMonitor monitor, ChangeFeed feed, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, bool> _connected = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _skewed = new(StringComparer.Ordinal);
    private readonly HashSet<string> _ahead = new(StringComparer.Ordinal);
    private readonly HashSet<(string Region, string Collection)> _guarded = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (regions.Options.AreOff)
        {
            return;
        }

        using var timer = new PeriodicTimer(Interval, time.OnSharedTicks());
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            foreach (var region in monitor.Current.Regions.Where(region => region.Local))
            {
                TellConnection(region);
                TellClocks(region);
            }

            TellDeletionGuards();
        }
    }

    private void TellConnection(RegionView region)
    {
        var connected = region.Phase == RegionPhases.Streaming;
        var known = _connected.TryGetValue(region.Id, out var was);
        if (region.Phase is not (RegionPhases.Streaming or RegionPhases.Disconnected) || (known && was == connected))
        {
            return;
        }

        _connected[region.Id] = connected;
        if (connected && known)
        {
            Report("system.region.connected", "info", region.Id, CodedMessage.Of("region.connected", ("region", region.Id)));
        }
        else if (!connected && known)
        {
            Report(
                "system.region.disconnected",
                "warning",
                region.Id,
                CodedMessage.Of("region.disconnected", ("region", region.Id), ("reason", region.Error)));
        }
    }

    private void TellClocks(RegionView region)
    {
        var refused = agents.Find(region.Id)?.Status.Failures.GetValueOrDefault(RefusalCodes.ClockSkew) ?? 0;
        if (refused > _skewed.GetValueOrDefault(region.Id))
        {
            var count = refused - _skewed.GetValueOrDefault(region.Id);
            Report(
                "system.clock.refused",
                "critical",
                region.Id,
                CodedMessage.Of("clock.changes_rejected", ("region", region.Id), ("count", count)));
        }

        _skewed[region.Id] = refused;
        var ahead = region.ClockOffsetMs > regions.Options.Limits.ClockBudgetMs;
        if (ahead ? _ahead.Add(region.Id) : _ahead.Remove(region.Id))
        {
            Report(
                ahead ? "system.clock.ahead" : "system.clock.right",
                ahead ? "critical" : "info",
                region.Id,
                CodedMessage.Of(ahead ? "clock.ahead" : "clock.recovered", ("region", region.Id), ("offsetMs", region.ClockOffsetMs)));
        }
    }

    private void TellDeletionGuards()
    {
        foreach (var region in regions.Served.Where(region => !region.Cluster.IsReplaying))
        {
            var pulled = region.Cluster.Peek(state => state.Regions.DeletionGuards.Active.ToDictionary(guard => guard.Collection, StringComparer.Ordinal));
            foreach (var guard in pulled.Values.Where(guard => _guarded.Add((region.Id, guard.Collection))))
            {
                ReportBlocked(region.Id, guard);
            }

            foreach (var gone in _guarded.Where(item => item.Region == region.Id && !pulled.ContainsKey(item.Collection)).ToList())
            {
                _guarded.Remove(gone);
                var cleared = CodedMessage.Of("deletion_guard.cleared", ("collection", gone.Collection), ("region", region.Id));
                Report("system.brake.released", "info", gone.Collection, cleared);
            }
        }
    }

    /// <summary>A gateway that starts finds guards that have blocked for long, and may have reported them.</summary>
    private void ReportBlocked(string region, DeletionGuard guard)
    {
        const string Topic = "system.brake.pulled";
        var now = time.GetUtcNow();
        var since = Times.Of(guard.Since) ?? now;
        if (feed.HasReported(entry => entry.Topic == Topic && entry.Subject == guard.Collection && entry.At == since))
        {
            return;
        }

        var message = CodedMessage.Of(
            "deletion_guard.blocked", ("collection", guard.Collection), ("region", region), ("count", guard.Held));
        feed.Report(since, new Notice(Topic, "critical", guard.Collection, message.Measured(now, since)));
    }

    private void Report(string topic, string severity, string subject, CodedMessage message) =>
        feed.Report(time.GetUtcNow(), new Notice(topic, severity, subject, message));
}
