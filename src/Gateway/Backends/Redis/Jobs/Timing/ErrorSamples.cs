using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>
/// Reads the errors of the newest failed jobs, for those queues of one library that have expected errors. A set is listed
/// only after its failures have changed, and each job is read once.
/// </summary>
internal sealed class ErrorSamples(JobReader reader)
{
    private const int JobsOfQueue = 1000;
    private const int JobsOfSharedSet = 5000;
    private const int SetsPerPoll = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private Dictionary<JobSet, Sample> _sets = [];

    /// <summary>The failures that each queue had at its last sample, by its name.</summary>
    private Dictionary<string, (long? Count, FailureTimes? Times)> _sampled = [];

    /// <summary>Reads one queue for a request.</summary>
    public static async Task<ErrorObservation> ReadAsync(JobQueue queue)
    {
        if (!queue.States.Contains(JobStates.Failed))
        {
            return new([], IsSample: false);
        }

        var sample = await new ErrorSamples(queue.Reader).ReadAsync(SetOf(queue), queue.Reader.Now);
        return sample.Of(queue);
    }

    /// <summary>Updates <see cref="QueuePast.Errors"/>.</summary>
    public async Task ReadAsync(IEnumerable<JobQueue> all, Reading reading)
    {
        var wanted = all.ToLookup(queue => queue.Row.Jobs!.Failed > 0 && reading.Settings.ExpectedErrorsOf(queue.Name).Count > 0);
        foreach (var queue in wanted[false])
        {
            queue.Past.Errors = null;
        }

        var bySet = wanted[true].ToLookup(SetOf);
        _sets = _sets.Where(each => bySet.Contains(each.Key)).ToDictionary();
        _sampled = _sampled.IntersectBy(wanted[true].Select(queue => queue.Name), each => each.Key).ToDictionary();
        var due = bySet.Where(queues => queues.Any(queue => IsDue(queue, reading.At)))
            .OrderBy(queues => _sets.GetValueOrDefault(queues.Key)?.At);
        foreach (var queues in due.Take(SetsPerPoll).ToList())
        {
            var sample = await ReadAsync(queues.Key, reading.At);
            _sets[queues.Key] = sample;
            foreach (var queue in queues)
            {
                queue.Past.Errors = sample.Of(queue);
                _sampled[queue.Name] = (queue.Row.Jobs!.Failed, queue.FailureTimes);
            }
        }
    }

    private static JobSet SetOf(JobQueue queue) => queue.SetsOf(JobStates.Failed)[0];

    private static QueueFailure FailureOf(Job job, DateTimeOffset now)
    {
        var at = FailureTime.Of(job, now) is { } second ? DateTimeOffset.FromUnixTimeSeconds(second) : (DateTimeOffset?)null;
        return new(job.Queue, new(job.Id, at, job.Headline));
    }

    private bool IsDue(JobQueue queue, DateTimeOffset now)
    {
        if (queue.Past.Errors is null)
        {
            return true;
        }

        var hasChanged = _sampled.GetValueOrDefault(queue.Name) != (queue.Row.Jobs!.Failed, queue.FailureTimes);
        return hasChanged && !((now - _sets.GetValueOrDefault(SetOf(queue))?.At)?.Duration() < Interval);
    }

    private async Task<Sample> ReadAsync(JobSet set, DateTimeOffset now)
    {
        var limit = set.IsShared ? JobsOfSharedSet : JobsOfQueue;
        List<JobEntry> entries = [];
        var next = "0";
        while (next is not null && entries.Count < limit)
        {
            var page = await reader.PageAsync(set, set.Range(next, limit - entries.Count), abbreviates: true);
            entries.AddRange(page.Entries);
            next = page.Next;
        }

        var listed = entries.Where(entry => !entry.HasExpired(now)).DistinctBy(entry => entry.Identity)
            .ToDictionary(entry => entry.Identity);
        var known = _sets.GetValueOrDefault(set)?.Jobs ?? [];
        var jobs = known.Where(each => listed.ContainsKey(each.Key)).ToDictionary();
        var unknown = listed.Where(each => !known.ContainsKey(each.Key)).Select(each => each.Value);
        foreach (var job in await reader.ReadAllAsync(unknown, JobDepth.Brief))
        {
            jobs[job.Entry.Identity] = FailureOf(job, now);
        }

        return new(now, jobs, set.IsShared, IsCut: next is not null);
    }

    /// <param name="Queue">It has a meaning only in a shared set.</param>
    private sealed record QueueFailure(string? Queue, FailedJob Job);

    /// <param name="Jobs">By <see cref="JobEntry.Identity"/>.</param>
    private sealed record Sample(DateTimeOffset At, Dictionary<long, QueueFailure> Jobs, bool IsShared, bool IsCut)
    {
        public ErrorObservation Of(JobQueue queue)
        {
            var own = Jobs.Values.Where(each => !IsShared || each.Queue == queue.Layout.Queue);
            return new([.. own.Select(each => each.Job)], IsCut);
        }
    }
}
