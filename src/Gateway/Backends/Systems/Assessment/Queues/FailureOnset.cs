namespace Quorate.Gateway.Backends.Systems.Assessment.Queues;

/// <summary>
/// Finds when an outage of a job queue began, among the queue's usual failures or during an earlier outage.
/// </summary>
internal static class FailureOnset
{
    /// <summary>A surge has this many times the rate of first failures before it.</summary>
    private const int Growth = 3;

    /// <summary>Fewer jobs show neither a rate nor a typical error.</summary>
    private const int MinJobs = 20;

    /// <summary>A longer time without a first failure separates two outages. A shorter time shows no rate.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    /// <summary>Returns the outage that the jobs belong to, now that they are known to keep failing.</summary>
    /// <param name="wave">The outage at the previous poll; null if there was none.</param>
    public static FailingJobs Follow(FailingJobs? wave, RetryMemory memory, DateTimeOffset now)
    {
        var jobs = memory.Jobs.Values.Where(job => now - job.FirstAt <= RetryWave.Window && !job.IsUndated)
            .Where(job => !(job.FirstAt < wave?.Since)).OrderBy(job => job.FirstAt).ToList();

        // The jobs that had succeeded before the first poll are missing, so the earlier rate would look too low.
        var surge = SurgeOf(jobs.FindAll(job => job.FirstAt >= memory.FirstAt), now);
        if (wave is null)
        {
            return new(surge ?? StartOf(memory, now)) { IsChange = surge is not null };
        }

        if (wave.IsOver(now))
        {
            var start = new[] { surge ?? default, StartOf(memory, now), wave.GrewAt }.Max();
            return new(start) { IsChange = true, From = wave.From };
        }

        // An outage needs some time to reach its pace, and a change must outlast a brief fault too.
        var change = surge ?? NewErrorOf(jobs, now);
        var isNews = change > wave.Since + RetryEvidence.Transient && now - change >= RetryEvidence.Transient;
        return isNews ? new(change!.Value) { IsChange = true, From = wave.From } : wave;
    }

    /// <summary>
    /// A gateway can find an outage late. It reaches back to the last pause among the jobs that still fail.
    /// </summary>
    private static DateTimeOffset StartOf(RetryMemory memory, DateTimeOffset now)
    {
        var open = memory.Jobs.Values.Where(job => job.SucceededAt is null).ToList();
        var start = open.Where(job => job.IsRecentAt(now)).Min(job => job.FirstAt);
        var earlier = open.Select(job => job.FirstAt).Where(at => at < start && now - at <= RetryWave.Window);
        foreach (var at in earlier.OrderDescending().ToList())
        {
            if (start - at >= Pause)
            {
                break;
            }

            start = at;
        }

        return start;
    }

    /// <summary>
    /// The first failure from which on the count exceeds the mean rate most, if the rate has surged there.
    /// </summary>
    /// <param name="jobs">By their first failure.</param>
    private static DateTimeOffset? SurgeOf(List<RetriedJob> jobs, DateTimeOffset now)
    {
        if (jobs.Count < MinJobs)
        {
            return null;
        }

        var span = now - jobs[0].FirstAt;
        var index = Enumerable.Range(0, jobs.Count)
            .MaxBy(i => ((jobs.Count - i) * span.TotalSeconds) - (jobs.Count * (now - jobs[i].FirstAt).TotalSeconds));
        var start = jobs[index].FirstAt;
        var before = start - jobs[0].FirstAt;
        var later = jobs.Count - index;
        var hasSurged = later * before >= Growth * index * (now - start);
        return before >= Pause && later >= MinJobs && hasSurged ? start : null;
    }

    /// <summary>When an error first occurred that most of the newest jobs have.</summary>
    /// <param name="jobs">By their first failure.</param>
    private static DateTimeOffset? NewErrorOf(List<RetriedJob> jobs, DateTimeOffset now)
    {
        var newest = jobs.FindAll(job => now - job.FirstAt <= RetryEvidence.Transient && job.FirstError is not null);
        var usual = newest.CountBy(job => job.FirstError!).DefaultIfEmpty().MaxBy(each => each.Value);
        if (usual.Value < MinJobs || 2 * usual.Value <= newest.Count)
        {
            return null;
        }

        // Errors are read only for the newest jobs, so an earlier job without one can have had the same.
        var first = jobs.FindIndex(job => job.FirstError == usual.Key);
        return jobs.Take(first).Any(job => job.FirstError is not null) ? jobs[first].FirstAt : null;
    }
}
