using System.Collections.Concurrent;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;
using Quorate.Gateway.Backends.Redis.Jobs.Timing;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>Serves the requests for jobs, and keeps the failure counts and the operations of one Redis. Requests arrive one at a time.</summary>
internal sealed class JobCatalog(JobQueues queues, TimeProvider time, CancellationToken stop) : IJobCatalog
{
    private const int MaxCounts = 20;
    private const int MaxRunningOfAccount = 4;
    private const int MaxEnded = 50;

    /// <summary>How long all viewers share one reading of the workers.</summary>
    private static readonly TimeSpan WorkersLifetime = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<CountKey, FailureCount> _failures = new();
    private readonly AccountShares _shares = new(MaxRunningOfAccount, "running operations on jobs in this system");
    private volatile JobRun[] _runs = [];
    private WorkerList? _workers;
    private long _workersReadAt;

    public IReadOnlyList<JobOperation> Operations => [.. _runs.Select(run => run.Progress)];

    public JobQueue? Find(string queue) => queues.Find(queue);

    public IReadOnlyList<SystemGap>? GapsOf(JobScope scope)
    {
        if (scope.Queue is null)
        {
            return queues.Gaps();
        }

        var isUnknown = Require(scope.Queue).Row.State == SystemStates.Unknown;
        return isUnknown ? [new("Reading job queues", "The last poll could not read the queue.")] : null;
    }

    public Task OpenAsync(string queue) => queues.OpenAsync(queue);

    public async Task<JobPage> ListAsync(string queue, JobFilter filter, int limit, string? cursor)
    {
        var known = Require(queue);
        if (filter.State == JobStates.Reserved)
        {
            // Only Celery's workers know which of these tasks have started.
            await known.Library.RefreshAsync([]);
        }

        return await JobSearch.ListAsync(known, filter, limit, cursor) with { Gaps = known.GapsOf(filter.State) };
    }

    public async Task<JobView> GetAsync(string queue, string id, string? state, bool readsAll = false)
    {
        var known = Require(queue);
        var states = known.States.OrderBy(each => each != state).ThenBy(each => each == JobStates.Ready);
        var job = (await JobSearch.FindAsync(known, [id], states, JobDepth.Full)).FirstOrDefault();
        if (job?.State == JobStates.Failed && state != JobStates.Failed && known.Library is CeleryLibrary)
        {
            job = await FindSentAgainAsync(known, id, state) ?? job;
        }

        if (job?.State is null or JobStates.Reserved && known.Library is CeleryLibrary { Watch: { } watch })
        {
            // The task can have started since the workers were asked.
            await watch.Workers.ReadAsync(isForced: true);
            var running = await JobSearch.FindAsync(known, [id], states.Intersect([JobStates.Active]), JobDepth.Full);
            job = running.FirstOrDefault() ?? job;
            job ??= await watch.Failed.FindEndedAsync(known.Layout.Queue, id, watch.Routes, readsAll);
        }

        return await JobRecords.ViewOfAsync(known, job ?? throw NotFound($"The queue '{queue}' has no job '{id}'."));
    }

    public async Task<JobPage> ListAsync(JobScope scope, JobFilter filter, int limit, string? cursor) =>
        await Within(scope).ListAsync(filter, limit, cursor) with { Gaps = GapsOf(scope, filter.State) };

    public Task<Page<JobSchedule>> ListSchedulesAsync(JobScope scope, int limit, string? cursor) =>
        Within(scope).ListSchedulesAsync(limit, cursor);

    public async Task<JobWorkers> ListWorkersAsync(JobScope scope)
    {
        var chosen = scope.Queue is null ? null : Require(scope.Queue);
        if (_workers is null || time.GetElapsedTime(_workersReadAt) > WorkersLifetime)
        {
            _workers = await WorkerList.ReadAsync(
                queues.All.Concat(chosen is null ? [] : [chosen]).DistinctBy(queue => (queue.Library, queue.Name)));
            _workersReadAt = time.GetTimestamp();
        }

        return _workers.ViewOf(scope);
    }

    public async Task<JobFailures> GroupFailuresAsync(
        string queue, string state, bool byPattern = false, DateTimeOffset? failedSince = null)
    {
        var known = Require(queue);
        var (total, signature) = await known.Reader.MeasureAsync(known.SetsOf(state), failedSince);
        var walk = new JobWalk(known.Reader, known.SetsOf(state), JobDepth.Brief)
        {
            Abbreviates = true,
            FailedSince = failedSince,
        };
        var key = new CountKey(queue, "", state, byPattern, failedSince);
        var failures = await AdvanceAsync(key, new(NextAsync, byPattern, total, signature, time), signature);
        return failures with { Gaps = known.GapsOf(state) };

        async Task<FailureBatch> NextAsync()
        {
            var before = walk.Scanned;
            var jobs = walk.IsDone ? [] : await walk.NextAsync();
            var selected = jobs.Where(job => known.Has(job) && known.HasFailedSince(job, failedSince));
            return new([.. selected.Select(job => (job, (string?)null))], (int)(walk.Scanned - before), walk.IsDone);
        }
    }

    public Task<ErrorObservation> ReadErrorsAsync(string queue) => ErrorSamples.ReadAsync(Require(queue));

    public async Task<JobFailures> GroupFailuresAsync(JobScope scope, string state, bool byPattern)
    {
        var jobs = Within(scope);
        var (count, signature) = await jobs.CountAsync(state, byPattern);
        var failures = await AdvanceAsync(new(null, jobs.Identity, state, byPattern), count, signature);
        failures = failures with { Gaps = GapsOf(scope, state) };

        // A shared set also holds the jobs of queues that the caller may not read.
        return scope.IsWholeSystem ? failures : failures with { Total = failures.Scanned };
    }

    /// <summary>Starts an operation that continues after its request, within the share of the caller's account.</summary>
    /// <exception cref="RefusedRequestException">Too many operations are running.</exception>
    public JobRun StartBulk(JobQueue queue, string action, string? errorGroup, long total, Rights rights, Func<JobRun, Task> work)
    {
        if (Array.Find(_runs, run => run.Progress.EndedAt is null && run.Progress.Queue == queue.Name) is { } other)
        {
            throw Plan.Refuse($"The operation {other.Progress.Id} ({other.Progress.Action}) is still running on '{queue.Name}'.");
        }

        var share = _shares.Take(rights);
        return Start(queue, action, errorGroup, total, async started =>
        {
            using (share)
            {
                await work(started);
            }
        });
    }

    /// <param name="work">Changes the jobs.</param>
    public JobRun Start(JobQueue queue, string action, string? errorGroup, long total, Func<JobRun, Task> work)
    {
        var running = Array.FindAll(_runs, run => run.Progress.EndedAt is null);
        var started = new JobRun(queue, action, errorGroup, total);
        started.Start(work, stop);
        _runs = [started, .. _runs.Where((run, index) => index < MaxEnded - 1 || running.Contains(run))];
        return started;
    }

    private static RefusedRequestException NotFound(string why) => new(new ProblemResult(ApiProblems.NotFound, why));

    /// <summary>A failure stays in Celery's index for a while after a new task with its id is sent.</summary>
    private static async Task<Job?> FindSentAgainAsync(JobQueue queue, string id, string? state)
    {
        if (queue.Library is CeleryLibrary { Watch: { } watch })
        {
            var ended = await watch.Failed.FindEndedAsync(queue.Layout.Queue, id, watch.Routes, readsAll: false);
            if (ended?.State == JobStates.Completed)
            {
                return ended;
            }
        }

        string[] wanted = state is null ? [JobStates.Delayed, JobStates.Ready] : [state];
        var states = wanted.Intersect(queue.States).ToList();
        if (state is null)
        {
            // A request for a failure must not have to search a long queue.
            var sizes = await queue.Store.ReadEachAsync(states.SelectMany(queue.SetsOf), set => [set.CountCommand]);
            if (sizes.Sum(each => (long?)each.Replies[0]) > Inspection.MaxScanned)
            {
                return null;
            }
        }

        return (await JobSearch.FindAsync(queue, [id], states, JobDepth.Full)).FirstOrDefault();
    }

    private JobQueue Require(string queue) => Find(queue) ?? throw NotFound($"No job library has a queue '{queue}' in this system.");

    private List<JobQueue> QueuesOf(JobScope scope) =>
        scope.Queue is { } only ? [Require(only)] : [.. queues.All.Where(queue => scope.Has(queue.Name))];

    private ScopedJobs Within(JobScope scope) => new([.. QueuesOf(scope)], scope, time);

    private List<SystemGap>? GapsOf(JobScope scope, string state)
    {
        var gaps = (GapsOf(scope) ?? []).Union(QueuesOf(scope).SelectMany(queue => queue.GapsOf(state) ?? [])).ToList();
        return gaps is [] ? null : gaps;
    }

    /// <summary>Continues the count that an earlier request began, or else a new one.</summary>
    private async Task<JobFailures> AdvanceAsync(CountKey key, FailureCount fresh, long signature)
    {
        // A count that fails has lost a batch, and is not put back.
        _failures.TryRemove(key, out var begun);
        var isCurrent = begun is not null && begun.IsCurrent(signature)
            && !Operations.Any(
                operation => (key.Queue is null || operation.Queue == key.Queue) && operation.EndedAt >= begun.StartedAt);
        var count = isCurrent ? begun! : fresh;
        await count.AdvanceAsync();
        _failures[key] = count;
        foreach (var oldest in _failures.ToArray().OrderByDescending(each => each.Value.AdvancedAt).Skip(MaxCounts))
        {
            _failures.TryRemove(oldest);
        }

        return count.Result;
    }

    /// <param name="Queue">Null for a count across queues.</param>
    /// <param name="Scope">Identifies the queues of such a count.</param>
    private sealed record CountKey(
        string? Queue, string Scope, string State, bool ByPattern, DateTimeOffset? FailedSince = null);
}
