using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>Records what fills a Redis, because a repair deletes it. One partial scan serves all alerts of an incident.</summary>
internal sealed class KeyPrefixRecorder(Region region, SystemSet systems, IncidentStore store, MonitoringFaults faults)
    : BackgroundService
{
    private const int MaxPages = 3;
    private const int PageRows = 100;
    private const int MaxPrefixes = 5;

    /// <summary>The alerts for which a scan was tried. A server in trouble gets no second one.</summary>
    private readonly HashSet<string> _tried = [];

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        faults.RepeatAsync($"key prefixes {region.Id}", TimeSpan.FromSeconds(1), RecordAsync, stoppingToken);

    private static async Task<List<AlertPrefix>> ScanAsync(AttachedSystem system)
    {
        var found = new List<AlertPrefix>();
        string? cursor = null;
        for (var page = 0; page < MaxPages && (page == 0 || cursor is not null); page++)
        {
            var keys = await system.Get<IKeyBrowser>()
                .ListAsync(new("", [""], new(PageRows, cursor, IsPart: false)) { Delimiter = ":" });
            found.AddRange(keys.Folders.Select(folder => new AlertPrefix($"{folder.Prefix}*", folder.Keys, folder.MemoryBytes)));
            found.AddRange(keys.Keys.Select(key => new AlertPrefix(key.Name, 1, key.MemoryBytes)).Except(found).ToList());
            cursor = keys.NextCursor;
        }

        var sums = found.GroupBy(each => each.Name).Select(same => new AlertPrefix(
            same.Key, same.Sum(each => each.Keys), same.All(each => each.Bytes is null) ? null : same.Sum(each => each.Bytes)));
        return [.. sums.OrderByDescending(each => (each.Bytes, each.Keys)).Take(MaxPrefixes)];
    }

    private async Task RecordAsync(CancellationToken cancel)
    {
        var incidents = store.All.Select(stored => stored.Incident).Where(incident => incident.Alerts.Any(IsDue)).ToList();
        _tried.IntersectWith(incidents.SelectMany(incident => incident.Firing()).Select(alert => alert.Id));
        foreach (var incident in incidents)
        {
            var first = incident.Alerts.First(IsDue).View;
            var watch = systems.Find(first.Problem.Target.System);
            if (watch?.View.Capabilities?.Contains(SystemCapabilities.Keys) != true || !_tried.Add(first.Id))
            {
                continue;
            }

            try
            {
                var prefixes = await watch.UseAsync(ScanAsync, cancel);
                store.Merge(incident with { Alerts = [.. incident.Alerts.Select(each =>
                    IsDue(each) ? each with { Prefixes = prefixes } : each)] });
            }
            catch (RefusedRequestException)
            {
                // The record stays without prefixes.
            }
        }
    }

    private bool IsDue(IncidentAlert alert) => alert.View.Problem.Region == region.Id
        && alert is { Prefixes: null,
            View: { ResolvedAt: null, Problem.Cause: SystemCauses.OutOfMemory or SystemCauses.Evictions } };
}
