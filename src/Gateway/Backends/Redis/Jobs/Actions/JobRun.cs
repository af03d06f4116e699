using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>One executed action on jobs, and its progress.</summary>
internal sealed class JobRun(JobQueue queue, string action, string? errorGroup, long total)
{
    private const int MaxRetryIds = 100;

    public JobOperation Progress { get; private set; } =
        new(Guid.NewGuid().ToString("N")[..16], action, queue.Name, JobOperation.Running, total, 0, 0, 0,
            queue.Store.Time.GetUtcNow(), null)
        {
            ErrorGroup = errorGroup,
        };

    /// <summary>Never fails.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>The failed request or the refusal that ended the operation; otherwise null.</summary>
    public Exception? Failure { get; private set; }

    public void Start(Func<JobRun, Task> work, CancellationToken stop) => Ended = Task.Run(
        async () =>
        {
            string? error = null;
            try
            {
                await work(this);
            }
            catch (Exception failure)
            {
                Failure = failure is SystemFailure or RefusedRequestException ? failure : null;
                error = stop.IsCancellationRequested ? "The system was removed, or the gateway is stopping." : failure.Message;
            }

            if (Progress.Unconfirmed > 0)
            {
                error += $" It is not known whether {JobFindings.Jobs(Progress.Unconfirmed, "more ")} changed.";
            }

            Progress = Progress with
            {
                State = error is null ? JobOperation.Done : JobOperation.Failed,
                Total = error is null ? Progress.Scanned : Progress.Total,
                EndedAt = queue.Store.Time.GetUtcNow(),
                Error = error,
            };
        },
        CancellationToken.None);

    /// <summary>Waits for the end, and throws the reason if no job can have changed.</summary>
    public async Task RequireChangeAsync()
    {
        await Ended;
        if (Progress is { Changed: 0, Unconfirmed: 0 } ended)
        {
            throw Failure ?? Plan.Refuse(ended.Error ?? $"No job was changed. {string.Join(' ', ended.SkipReasons.Keys)}");
        }
    }

    /// <param name="scanned">The entries that have been examined so far.</param>
    public void Advance(long scanned) => Progress = Progress with { Scanned = scanned, Total = Math.Max(Progress.Total, scanned) };

    public void Count(Job job, JobOutcome outcome)
    {
        if (outcome.IsChanged)
        {
            Progress = Progress with { Changed = Progress.Changed + job.Weight };
            var retry = action == SystemActions.RetryJobs ? job.Detail(CeleryFailedTasks.RetryId) : null;
            if (retry is not null && Progress.Changed <= MaxRetryIds)
            {
                var ids = Progress.RetryIds?.ToDictionary() ?? [];
                ids[job.Id] = retry;
                Progress = Progress with { RetryIds = ids };
            }

            return;
        }

        Skip(outcome.Reason, job.Weight);
    }

    public void Skip(string reason, long count)
    {
        if (count > 0)
        {
            var reasons = new Dictionary<string, long>(Progress.SkipReasons);
            reasons[reason] = reasons.GetValueOrDefault(reason) + count;
            Progress = Progress with { Skipped = Progress.Skipped + count, SkipReasons = reasons };
        }
    }

    public void Skip(IReadOnlyDictionary<string, long> reasons)
    {
        foreach (var (reason, count) in reasons)
        {
            Skip(reason, count);
        }
    }

    /// <summary>Replaces the number of changed jobs after a lost connection or a failover.</summary>
    public void Correct(long changed, long unconfirmed) => Progress = Progress with { Changed = changed, Unconfirmed = unconfirmed };
}
