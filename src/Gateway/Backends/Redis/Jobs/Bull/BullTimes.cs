using Quorate.Core.Clocks;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Redis.Jobs.Bull;

/// <summary>
/// Derives the times that Bull and BullMQ do not record: when a job became ready, and when an attempt failed.
/// <c>processedOn</c> is when a worker last took the job, whatever happened then.
/// </summary>
/// <param name="runAt">The score of the job as a due time.</param>
internal readonly struct BullTimes(JobEntry entry, JobFields job, JsonElement options, DateTimeOffset? runAt)
{
    /// <summary>A worker and the gateway have different clocks.</summary>
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(1);

    public DateTimeOffset? ReadyAt => HasOnlyStalled ? FirstReadyAt : new[] { FirstReadyAt, StartedAt }.Max();

    /// <inheritdoc cref="Job.ReturnedSince"/>
    public DateTimeOffset? ReturnedSince => StartedAt is not null && Starts > Failures ? FirstReadyAt : null;

    private DateTimeOffset? StartedAt => job.Time("processedOn");

    private DateTimeOffset? FirstDueAt => JobData.TimeOf(job.Number("timestamp") + (options.NumberOf("delay") ?? 0));

    private DateTimeOffset? FirstReadyAt => new[] { FirstDueAt, job.Time("retriedOn") }.Max();

    private double Failures => job.Number("atm") ?? job.Number("attemptsMade") ?? 0;

    /// <summary>Bull does not count them.</summary>
    private double Starts => job.Number("ats") ?? 1;

    private bool HasOnlyStalled => Failures == 0 && Starts <= (job.Number("stc") ?? job.Number("stalledCounter"));

    /// <summary>A manual retry removes <c>processedOn</c>. A job that postpones itself uses no attempt.</summary>
    public FailingJob? FailingAt(DateTimeOffset now)
    {
        var failures = Failures;
        var hasRetries = failures > 0 && failures < options.NumberOf("attempts");
        if (!hasRetries || job.Time("finishedOn") is not null || StartedAt is not { } startedAt)
        {
            return null;
        }

        // An active job has the start of its next attempt.
        var isFirstStart = failures == 1 && Starts == 1 && entry.Set.State != JobStates.Active;
        return new(entry.Text, failures, FailedAt(startedAt, now))
        {
            NotBefore = isFirstStart ? startedAt : FirstDueAt,
            MaxAttempts = options.NumberOf("attempts"),
        };
    }

    /// <summary>A job is due one backoff after its failure. No other state shows that time.</summary>
    private DateTimeOffset? FailedAt(DateTimeOffset startedAt, DateTimeOffset now)
    {
        if (entry.Set.State != JobStates.Delayed)
        {
            return null;
        }

        // Something else can have moved the due time, such as Bull's limiter.
        var failedAt = JobData.TimeOf(runAt?.ToUnixTimeMilliseconds() - BackoffMs());
        return failedAt >= startedAt && failedAt <= now + MaxClockSkew ? failedAt : null;
    }

    /// <returns>Null for a custom strategy of Bull.</returns>
    private double? BackoffMs()
    {
        // Only BullMQ has this field, and only BullMQ stores the last backoff.
        if (job.Number("atm") is not null)
        {
            return job.Number("delay");
        }

        var backoff = options.Member("backoff");
        return backoff.TextOf("type") switch
        {
            "fixed" => backoff.NumberOf("delay"),
            "exponential" => (Backoff.Doubled(1, (int)Failures, maxDoublings: 62) - 1) * backoff.NumberOf("delay"),
            _ => options.NumberOf("backoff"),
        };
    }
}
