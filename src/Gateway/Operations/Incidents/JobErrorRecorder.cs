using Quorate.Gateway.Adapters;
using Quorate.Gateway.Alerts;
using Quorate.Gateway.Redis;

namespace Quorate.Gateway.Incidents;

/// <summary>
/// Records the errors of failed jobs in their incident, because a repair deletes them. It reads one queue at a time.
/// </summary>
internal sealed class JobErrorRecorder(
    IReadOnlyList<MonitoredRegion> regions, IncidentStore store, IncidentRecords records, TimeProvider time)
{
    private const int MaxErrors = 10;

    /// <summary>A queue with more failed jobs is read again only when their number has doubled.</summary>
    private const int ManyJobs = 1000;

    /// <summary>The pause after a read, as a multiple of its duration.</summary>
    private const int PauseFactor = 10;

    private static readonly TimeSpan QueueInterval = TimeSpan.FromSeconds(10);

    /// <summary>The errors can change while their number does not.</summary>
    private static readonly TimeSpan QuietInterval = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    private volatile IReadOnlyList<AlertView> _firing = [];

    /// <summary>For each alert: the last attempt, and the number of failed jobs at the last success.</summary>
    private Dictionary<string, (DateTimeOffset At, double Failed)> _reads = [];

    /// <summary>Selects this gateway's alerts about failed jobs.</summary>
    public void Queue(IReadOnlyList<RegionAlerts> updated) => _firing =
    [
        .. from alert in updated.SelectMany(region => region.Alerts)
           where alert is { IsOwn: true, Fires: true, IsEnding: false, Current.Problem.Kind: ProblemKinds.JobsFailed }
           select alert.Current,
    ];

    public async Task RecordAsync(CancellationToken cancel)
    {
        var began = time.GetUtcNow();
        var firing = _firing;
        _reads = firing.DistinctBy(alert => alert.Id).ToDictionary(alert => alert.Id, alert => _reads.GetValueOrDefault(alert.Id));
        if (firing.Where(alert => IsDue(alert, began)).MinBy(alert => _reads[alert.Id].At) is not { } next)
        {
            return;
        }

        _reads[next.Id] = (began, _reads[next.Id].Failed);
        if (await ReadAsync(next, cancel) is var (errors, policy) && store.Index.Of(next) is { } incident)
        {
            _reads[next.Id] = (began, next.Problem.Value ?? 0);
            var alerts = incident.Alerts.Select(alert => alert.View.Id == next.Id ? WithErrors(alert, errors, policy) : alert);
            store.Merge(incident with { Alerts = [.. alerts] });
        }

        var pause = (time.GetUtcNow() - began).Duration() * PauseFactor;
        await Task.Delay(pause < MaxPause ? pause : MaxPause, time, cancel);
    }

    private static AlertError Combine(IEnumerable<AlertError> same) => same.MaxBy(error => error.Count)! with
    {
        FirstAt = same.Min(error => error.FirstAt),
        LastAt = same.Max(error => error.LastAt),
    };

    private bool IsDue(AlertView alert, DateTimeOffset now)
    {
        var (at, failed) = _reads[alert.Id];
        var value = alert.Problem.Value;
        var hasChanged = value > ManyJobs ? value > 2 * failed : value != failed || now - at >= QuietInterval;
        return hasChanged && now - at >= QueueInterval;
    }

    /// <summary>Adds a reading to the earlier ones, because a repair deletes jobs and retried jobs can fail differently.</summary>
    private IncidentAlert WithErrors(IncidentAlert alert, List<AlertError> read, string? policy)
    {
        var earlier = records.Decrypt(alert.View, alert.Errors).ToList();
        var all = earlier.Concat(read).GroupBy(error => ErrorPattern.Of(error.Example ?? error.Error)).Select(Combine)
            .OrderByDescending(error => error.Count).Take(MaxErrors).ToList();
        if (all.SequenceEqual(earlier))
        {
            return alert;
        }

        var failed = Math.Max(alert.Errors?.Failed ?? 0, read.Sum(error => error.Count));
        return alert with { Errors = new(failed, policy, records.Encrypt(all), (alert.Errors?.Version ?? 0) + 1) };
    }

    /// <returns>Null if the errors cannot or must not be read now.</returns>
    private async Task<(List<AlertError> Errors, string? Policy)?> ReadAsync(AlertView alert, CancellationToken cancel)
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
            return (errors, watch.View.Payloads);
        }
        catch (RefusedRequestException)
        {
            // The system is unavailable or busy. The alert stays due.
            return null;
        }
    }
}
