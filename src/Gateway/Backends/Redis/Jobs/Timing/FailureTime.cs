namespace Quorate.Gateway.Backends.Redis.Jobs.Timing;

/// <summary>
/// When a failed job failed, as a Unix time in seconds. The count of a wave and the filter that retries it must
/// agree, so both take the time from here.
/// </summary>
internal static class FailureTime
{
    /// <summary>A later time is corrupt. It would otherwise stay the newest failure, and hide all others.</summary>
    private static readonly TimeSpan MaxAhead = TimeSpan.FromDays(1);

    /// <summary>The last second that counts as a time.</summary>
    public static long Horizon(DateTimeOffset now) => (now + MaxAhead).ToUnixTimeSeconds();

    /// <returns>Null if the score is not a failure time.</returns>
    public static long? Of(JobEntry entry, DateTimeOffset now) => Valid(entry.Number / entry.Set.ScoresPerSecond, now);

    /// <returns>Null if the time is not known.</returns>
    public static long? Of(Job job, DateTimeOffset now)
    {
        if (job.Entry.Set.ScoresPerSecond is null)
        {
            // RQ records no end for a job whose worker has died.
            return Valid((job.FinishedAt ?? job.StartedAt)?.ToUnixTimeSeconds(), now);
        }

        return Of(job.Entry, now);
    }

    private static long? Valid(double? seconds, DateTimeOffset now) =>
        seconds >= 1 && seconds < Horizon(now) + 1 ? (long)seconds.Value : null;
}
