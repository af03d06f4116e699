using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>
/// Changes previewed jobs, one script at a time. After a lost connection or a failover it stops, and corrects its count from the
/// current primary. It does not repeat lost changes, because a worker on the former primary may have run those jobs.
/// </summary>
internal sealed class JobExecution(JobQueue queue, JobSet[] sets, JobScript script, JobWriter writer, JobRun run)
{
    /// <summary>
    /// Scores can be equal, and those of RQ are expiries. Up to this many jobs are therefore sorted by their own times.
    /// </summary>
    private const int MaxSorted = 10_000;

    private const int MaxSortedBytes = 16 << 20;

    private static readonly TimeSpan ConfirmInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RecountWait = TimeSpan.FromSeconds(15);

    private readonly List<long> _changed = [];
    private List<Job> _inFlight = [];
    private string _primary = "";
    private long _confirmedAt;
    private int _batch = JobScript.MaxJobs;

    /// <summary>No selected job has failed earlier.</summary>
    public DateTimeOffset? FailedSince { get; init; }

    public Task ChangeListedAsync(List<Job> jobs) => SuperviseAsync(() => ChangeAsync(OldestFirst(jobs), isInOrder: false));

    /// <summary>Walks the sets, and changes the jobs that have one of the stamps.</summary>
    /// <param name="caller">
    /// Is asked about the queue of each parent and child, because this gateway may not have the preview's findings.
    /// </param>
    public Task ChangeSelectedAsync(long[] stamps, PlanCaller caller) => SuperviseAsync(async () =>
    {
        var claims = new JobClaims(stamps);
        var jobs = new List<Job>();
        var walk = new JobWalk(queue.Reader, sets, JobDepth.Brief) { IsChanging = true, FailedSince = FailedSince };
        while (!walk.IsDone)
        {
            jobs.AddRange((await script.NextAsync(walk)).FindAll(claims.Take));
            var isSorted = run.Progress.Action != SystemActions.DeleteJobs && sets is [{ Kind: JobSetKind.SortedSet }];

            // Celery's failures are read oldest first, and must be retried soon after their check.
            isSorted &= queue.Library is not CeleryLibrary;
            if (isSorted && !walk.IsDone && jobs.Count < MaxSorted && jobs.Sum(job => job.Size) < MaxSortedBytes)
            {
                continue;
            }

            var inFlows = jobs.FindAll(job => job.HasForeignParent || job.Flow is not null);
            var outcomes = inFlows.Zip(await script.PreviewAsync(inFlows));
            caller.Admit(outcomes.SelectMany(each => each.Second.RelatedTo(each.First.Id)));
            walk.Removed(await ChangeAsync(isSorted ? OldestFirst(jobs) : jobs, isInOrder: !isSorted));
            run.Advance(walk.Scanned);
            jobs.Clear();
        }

        // A server that has lost the queue's hash slot returns no entries once a poll has seen that.
        await writer.DrainAsync(queue, _primary);
        run.Skip(JobFrame.Gone, claims.Left);
    });

    /// <summary>By the time at which a job failed, completed or is due. Numeric ids break a tie in their order.</summary>
    private static List<Job> OldestFirst(List<Job> jobs) =>
    [
        .. jobs.OrderBy(job => job.State == JobStates.Delayed ? null : job.FinishedAt).ThenBy(job => job.Entry.Number)
            .ThenBy(job => job.CreatedAt).ThenBy(job => job.Id.Length),
    ];

    /// <summary>Whether writes can be lost or unacknowledged. Any other error reply means that the script has changed nothing.</summary>
    private static bool IsInDoubt(SystemGap gap) => gap.Request == JobWriter.Failover
        || gap.Kind is FailureKinds.TimedOut or FailureKinds.Unreachable || gap.Why.Contains("READONLY", StringComparison.Ordinal);

    private async Task SuperviseAsync(Func<Task> work)
    {
        _primary = await writer.PrimaryAsync(queue);
        _confirmedAt = queue.Store.Time.GetTimestamp();
        try
        {
            await work();
            await writer.ConfirmAsync(queue, _primary);
        }
        catch (SystemFailure failure) when (IsInDoubt(failure.Gap) && _changed.Count + _inFlight.Count > 0)
        {
            run.Correct(_changed.Count, unconfirmed: _inFlight.Count);
            await RecountPatientlyAsync();
            throw;
        }
    }

    /// <param name="isInOrder">Whether the jobs are from one set, in the order of their positions.</param>
    /// <returns>The number of jobs that were changed.</returns>
    private async Task<int> ChangeAsync(List<Job> jobs, bool isInOrder)
    {
        var changed = 0;
        for (var done = 0; done < jobs.Count;)
        {
            if (queue.Store.Time.GetElapsedTime(_confirmedAt) > ConfirmInterval)
            {
                await writer.ConfirmAsync(queue, _primary);
                _confirmedAt = queue.Store.Time.GetTimestamp();
            }

            _inFlight = JobScript.BatchOf(jobs.Skip(done), _batch);
            var outcomes = await script.ApplyAsync(_primary, _inFlight, isInOrder ? changed : 0);
            foreach (var (job, outcome) in _inFlight.Zip(outcomes))
            {
                _changed.AddRange(Enumerable.Repeat(JobSelection.StampOf(job), outcome.IsChanged ? job.Weight : 0));
                run.Count(job, outcome);
            }

            _batch = Math.Min(JobScript.MaxJobs, outcomes.Length < _inFlight.Count ? outcomes.Length * 2 : _batch * 2);
            _inFlight = [];
            changed += outcomes.Count(outcome => outcome.IsChanged);
            done += outcomes.Length;
        }

        return changed;
    }

    private async Task RecountPatientlyAsync()
    {
        var began = RealTime.Clock.GetTimestamp();
        while (RealTime.Clock.GetElapsedTime(began) < RecountWait)
        {
            try
            {
                await RecountAsync();
                return;
            }
            catch (SystemFailure)
            {
                await Task.Delay(ConfirmInterval, RealTime.Clock);
            }
        }

        // With Sentinel or in a cluster, the next primary may lack any of the acknowledged changes.
        if (queue.Store.Primary is { Watched: not null } or { IsCluster: true })
        {
            run.Correct(0, unconfirmed: _changed.Count + _inFlight.Count);
        }
    }

    /// <summary>A job that still has its stamp is unchanged. Workers do not take failed jobs, so one that is gone was changed.</summary>
    private async Task RecountAsync()
    {
        await writer.DrainAsync(queue, await writer.PrimaryAsync(queue));
        var failed = _inFlight.ToLookup(job => job.State == JobStates.Failed, JobSelection.StampOf);
        var changed = new JobClaims([.. _changed, .. failed[true]]);
        var unconfirmed = new JobClaims([.. failed[false]]);
        for (var walk = new JobWalk(queue.Reader, sets, JobDepth.Brief) { FailedSince = FailedSince }; !walk.IsDone;)
        {
            foreach (var job in await script.NextAsync(walk))
            {
                _ = unconfirmed.Take(job) || changed.Take(job);
            }
        }

        run.Correct(changed.Left, unconfirmed.Left);
    }
}
