using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>One executed action on jobs, and its progress.</summary>
internal sealed class JobRun(JobQueue queue, string action, string? errorGroup, long total)
{
    public const string UnknownFormat = "The job does not have a format that the gateway knows.";

    public JobOperation Progress { get; private set; } =
        new(Guid.NewGuid().ToString("N")[..16], action, queue.Name, JobOperation.Running, total, 0, 0, 0, DateTimeOffset.UtcNow, null)
        {
            ErrorGroup = errorGroup,
        };

    /// <summary>Never fails.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>The request that ended the operation; otherwise null.</summary>
    public SystemFailure? Failure { get; private set; }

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
                Failure = failure as SystemFailure;
                error = stop.IsCancellationRequested ? "The system was removed, or the gateway is stopping."
                    : $"{failure.Message} The last batch may have been applied without being counted.";
            }

            Progress = Progress with
            {
                State = error is null ? JobOperation.Done : JobOperation.Failed,
                Total = error is null ? Progress.Scanned : Progress.Total,
                EndedAt = DateTimeOffset.UtcNow,
                Error = error,
            };
        },
        CancellationToken.None);

    /// <param name="scanned">The entries that have been examined so far, including these jobs.</param>
    /// <returns>The number of jobs that were changed.</returns>
    public async Task<int> ChangeAsync(List<Job> jobs, long scanned)
    {
        var changed = 0;
        Count([.. jobs.Where(job => job.IsUnknown).Select(_ => UnknownFormat)]);
        foreach (var batch in JobScript.Batches(jobs.FindAll(job => !job.IsUnknown)))
        {
            changed += Count(await JobScript.ChangeAsync(queue, action, batch, isPreview: false));
        }

        Progress = Progress with { Scanned = scanned, Total = Math.Max(Progress.Total, scanned) };
        return changed;
    }

    /// <param name="reasons">For each job, why it is unchanged; empty if it was changed.</param>
    /// <returns>The number of jobs that were changed.</returns>
    public int Count(string[] reasons)
    {
        var (skipped, changed) = (new Dictionary<string, long>(Progress.SkipReasons), reasons.Count(reason => reason == ""));
        reasons.Where(reason => reason != "").ToList().ForEach(reason => skipped[reason] = skipped.GetValueOrDefault(reason) + 1);
        Progress = Progress with { Changed = Progress.Changed + changed, Skipped = Progress.Skipped + reasons.Length - changed, SkipReasons = skipped };
        return changed;
    }
}
