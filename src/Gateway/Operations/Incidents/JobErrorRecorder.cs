using Quorate.Gateway.Adapters;
using Quorate.Gateway.Alerts;

namespace Quorate.Gateway.Incidents;

/// <summary>
/// Records the errors of failed jobs in their incident, because a repair deletes them. It reads one queue at a time.
/// </summary>
internal sealed class JobErrorRecorder(
    IReadOnlyList<MonitoredRegion> regions, IncidentStore store, IncidentRecords records, TimeProvider time)
{
    private const int MaxErrors = 5;

    /// <summary>A queue with more failed jobs is read again only when their number has doubled.</summary>
    private const int ManyJobs = 1000;

    /// <summary>The pause after a read, as a multiple of its duration.</summary>
    private const int PauseFactor = 10;

    private static readonly TimeSpan QueueInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    private volatile IReadOnlyList<AlertView> _due = [];

    /// <summary>For each due alert: the last attempt, and the number of failed jobs at the last success.</summary>
    private Dictionary<string, (DateTimeOffset At, double Failed)> _reads = [];

    /// <summary>Selects this gateway's alerts that have more failed jobs than their incident has recorded.</summary>
    public void Queue(IReadOnlyList<RegionAlerts> updated, IncidentIndex incidents) => _due =
    [
        .. from alert in updated.SelectMany(region => region.Alerts)
           where alert is { IsOwn: true, Fires: true, IsEnding: false, Current.Problem.Kind: ProblemKinds.JobsFailed }
           let recorded = incidents.Of(alert.Current)?.Alerts.First(each => each.View.Id == alert.Current.Id).Errors?.Failed ?? 0
           where alert.Current.Problem.Value > (recorded > ManyJobs ? 2 * recorded : recorded)
           select alert.Current,
    ];

    public async Task RecordAsync(CancellationToken cancel)
    {
        var began = time.GetUtcNow();
        var due = _due;
        _reads = due.DistinctBy(alert => alert.Id).ToDictionary(alert => alert.Id, alert => _reads.GetValueOrDefault(alert.Id));
        var next = due.Where(alert => alert.Problem.Value > _reads[alert.Id].Failed).MinBy(alert => _reads[alert.Id].At);
        if (next is null || began - _reads[next.Id].At < QueueInterval)
        {
            return;
        }

        _reads[next.Id] = (began, _reads[next.Id].Failed);
        var errors = await ReadAsync(next, cancel);
        if (errors is not null && store.Index.Of(next) is { } incident)
        {
            _reads[next.Id] = (began, next.Problem.Value ?? 0);
            var alerts = incident.Alerts.Select(alert => alert.View.Id == next.Id ? alert with { Errors = errors } : alert);
            store.Merge(incident with { Alerts = [.. alerts] });
        }

        var pause = (time.GetUtcNow() - began).Duration() * PauseFactor;
        await Task.Delay(pause < MaxPause ? pause : MaxPause, time, cancel);
    }

    /// <returns>Null if the errors cannot or must not be read now.</returns>
    private async Task<JobErrors?> ReadAsync(AlertView alert, CancellationToken cancel)
    {
        var target = alert.Problem.Target;
        var watch = regions.First(region => region.Id == alert.Problem.Region).Systems.Find(target.System);
        if (watch is null || watch.View.Payloads == PayloadPolicies.None
            || watch.View.Freshness is SystemFreshness.Down or SystemFreshness.Denied)
        {
            return null;
        }

        try
        {
            var groups = await watch.UseAsync(
                async system =>
                {
                    var jobs = system.Get<IJobCatalog>();
                    await jobs.OpenAsync(target.Name!);
                    return (await jobs.GroupFailuresAsync(target.Name!, JobStates.Failed, byPattern: true)).Groups;
                },
                cancel);
            var errors = groups.Where(group => group.Error != "").Take(MaxErrors)
                .Select(group => new AlertError(group.Pattern ?? group.Error, group.Count)
                {
                    Example = group.Error,
                    ExampleJob = group.ExampleJob,
                    FirstAt = group.FirstAt,
                    LastAt = group.LastAt,
                }).ToList();

            // A repair may have begun since the last poll, so the jobs that remain must not replace an earlier reading.
            var failed = alert.Problem.Value > ManyJobs ? alert.Problem.Value.Value : groups.Sum(group => group.Count);
            return groups.Count == 0 ? null : new JobErrors(failed, watch.View.Payloads, records.Encrypt(errors));
        }
        catch (RefusedRequestException)
        {
            // The system is unavailable or busy. The alert stays due.
            return null;
        }
    }
}
