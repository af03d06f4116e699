using System.Collections.Concurrent;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Operations.Alerts;

namespace Quorate.Gateway.Operations.Incidents;

/// <summary>
/// Records the errors of failed jobs and runs in their incident, because a repair deletes them. It reads one object at
/// a time.
/// </summary>
internal sealed class JobErrorRecorder(
    IReadOnlyList<MonitoredRegion> regions, IncidentStore store, IncidentRecords records, TimeProvider time)
{
    /// <summary>A queue with more failed jobs is read again only when their number has doubled.</summary>
    private const int ManyJobs = 1000;

    /// <summary>The pause after a read, as a multiple of its duration.</summary>
    private const int PauseFactor = 10;

    private static readonly TimeSpan QueueInterval = TimeSpan.FromSeconds(10);

    /// <summary>The errors can change while their number does not.</summary>
    private static readonly TimeSpan QuietInterval = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    /// <summary>
    /// For this long after its alert was raised or renewed, the message about a wave waits for the errors.
    /// </summary>
    private static readonly TimeSpan Urgent = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, Read> _reads = [];
    private volatile Dictionary<string, Candidate> _firing = [];
    private DateTimeOffset _pausedUntil;

    /// <summary>Selects this gateway's alerts about failed jobs and runs.</summary>
    public void Queue(IReadOnlyList<RegionAlerts> updated)
    {
        var alerts =
            from region in updated
            let monitored = regions.First(each => each.Id == region.Region)
            from alert in region.Alerts
            where alert is { IsOwn: true, Fires: true, IsEnding: false }
            where FailureErrors.CanRead(monitored, alert.Current.Problem)
            select new Candidate(monitored, alert.Current, alert.Record.Note?.At);
        _firing = alerts.DistinctBy(each => each.Alert.Id).ToDictionary(each => each.Alert.Id);
    }

    /// <summary>Whether the errors of an alert's new wave are about to be read.</summary>
    public bool IsReading(AlertView alert) =>
        _firing.TryGetValue(alert.Id, out var candidate) && IsUrgent(candidate, time.GetUtcNow());

    public async Task RecordAsync(CancellationToken cancel)
    {
        var firing = _firing;
        foreach (var ended in _reads.Keys.Except(firing.Keys))
        {
            _reads.TryRemove(ended, out _);
        }

        foreach (var wave in firing.Values.Where(each => IsUrgent(each, time.GetUtcNow())))
        {
            await RecordAsync(wave, cancel);
        }

        var began = time.GetUtcNow();
        var due = firing.Values.Where(each => began >= _pausedUntil && IsDue(each, began));
        if (due.MinBy(each => LastRead(each).At) is { } next)
        {
            await RecordAsync(next, cancel);
            var pause = (time.GetUtcNow() - began).Duration() * PauseFactor;
            _pausedUntil = time.GetUtcNow() + (pause < MaxPause ? pause : MaxPause);
        }
    }

    private static AlertError Combine(IEnumerable<AlertError> same) => same.MaxBy(error => error.Count)! with
    {
        FirstAt = same.Min(error => error.FirstAt),
        LastAt = same.Max(error => error.LastAt),
    };

    private Read LastRead(Candidate candidate) => _reads.GetValueOrDefault(candidate.Alert.Id);

    private bool IsUrgent(Candidate candidate, DateTimeOffset now)
    {
        var last = LastRead(candidate);
        var isFresh = candidate.Since is not null && (now - candidate.RaisedAt)?.Duration() < Urgent;
        return isFresh && candidate.DiffersFrom(last);
    }

    private bool IsDue(Candidate candidate, DateTimeOffset now)
    {
        var last = LastRead(candidate);
        var mayHaveChanged = candidate.Failed <= ManyJobs && now - last.At >= QuietInterval;
        return (candidate.DiffersFrom(last) || mayHaveChanged) && now - last.At >= QueueInterval;
    }

    private async Task RecordAsync(Candidate candidate, CancellationToken cancel)
    {
        // After a failure, the alert stays due.
        var view = candidate.Alert;
        var began = time.GetUtcNow();
        _reads[view.Id] = LastRead(candidate) with { At = began };
        if (await FailureErrors.ReadAsync(candidate.Region, view.Problem, cancel) is var (errors, policy)
            && store.Index.Of(view) is { } incident)
        {
            var alerts = incident.Alerts.Select(
                alert => alert.View.Id == view.Id ? WithErrors(alert, errors, policy, candidate) : alert);
            store.Merge(incident with { Alerts = [.. alerts] });
            _reads[view.Id] = new(began, candidate.Failed, candidate.Since);
        }
    }

    /// <summary>
    /// Adds a reading to the earlier ones of its wave, because a repair deletes jobs and retried jobs can fail
    /// differently. The older failures that remain after a repair do not replace a wave.
    /// </summary>
    private IncidentAlert WithErrors(IncidentAlert alert, List<AlertError> read, string? policy, Candidate candidate)
    {
        // A wave of retries is found minutes after its start, and a job can have run out of retries meanwhile.
        var since = candidate.Since;
        var known = alert.Errors;
        if (known?.Since is not null && !(since >= known.Since) && !RetryWave.IsIn(candidate.Alert.Problem))
        {
            return alert;
        }

        var sameWave = known?.Since == since ? known : null;
        var earlier = records.Decrypt(alert.View, sameWave).ToList();
        var all = earlier.Concat(read).GroupBy(error => ErrorPattern.Of(error.Example ?? error.Error)).Select(Combine)
            .OrderByDescending(error => error.Count).Take(FailureErrors.MaxErrors).ToList();
        if (all.SequenceEqual(earlier) && sameWave == known)
        {
            return alert;
        }

        var failed = Math.Max(sameWave?.Failed ?? 0, read.Sum(error => error.Count));
        var version = (known?.Version ?? 0) + 1;
        return alert with { Errors = new(failed, policy, records.Encrypt(all), version) { Since = since } };
    }

    /// <param name="RaisedAt">When the alert was raised or renewed.</param>
    private sealed record Candidate(MonitoredRegion Region, AlertView Alert, DateTimeOffset? RaisedAt)
    {
        public DateTimeOffset? Since => Alert.Problem.Failures?.NewSince;

        public double Failed => Alert.Problem.Failures?.NewCount ?? Alert.Problem.Value ?? 0;

        public bool DiffersFrom(Read last) =>
            Since != last.Since || (Failed > ManyJobs ? Failed > 2 * last.Failed : Failed != last.Failed);
    }

    /// <summary>The time of the last attempt, and the failures at the last success.</summary>
    private readonly record struct Read(DateTimeOffset At, double Failed, DateTimeOffset? Since);
}
