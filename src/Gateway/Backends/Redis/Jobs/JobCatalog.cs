using System.Collections.Concurrent;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>Serves the requests for jobs, and keeps the failure counts and the operations of one Redis. Requests arrive one at a time.</summary>
internal sealed class JobCatalog(JobQueues queues, CancellationToken stop) : IJobCatalog
{
    private const int MaxCounts = 20;
    private const int MaxRunning = 4;
    private const int MaxEnded = 50;

    private readonly ConcurrentDictionary<(string Queue, string State), FailureCount> _failures = new();
    private volatile JobRun[] _runs = [];

    public IReadOnlyList<JobOperation> Operations => [.. _runs.Select(run => run.Progress)];

    public JobQueue? Find(string queue) => queues.Find(queue);

    public Task<JobPage> ListAsync(string queue, JobFilter filter, int limit, string? cursor) => JobSearch.ListAsync(Require(queue), filter, limit, cursor);

    public async Task<JobView> GetAsync(string queue, string id, string? state)
    {
        var known = Require(queue);
        return await JobSearch.FindAsync(known, [id], known.States.OrderBy(each => each != state).ThenBy(each => each == JobStates.Ready)) is [var job]
            ? job.ViewOf(Job.ShownBytes, known.ActionsOf(job.State))
            : throw NotFound($"The queue '{queue}' has no job '{id}'.");
    }

    public async Task<JobFailures> GroupFailuresAsync(string queue, string state)
    {
        var (known, key) = (Require(queue), (queue, state));
        var (total, signature) = await JobWalk.MeasureAsync(known.Store, known.SetsOf(state));

        // A count that fails has lost a batch, and is not put back.
        var count = _failures.TryRemove(key, out var begun) && begun.IsCurrent(signature)
            && !Operations.Any(operation => operation.Queue == queue && operation.EndedAt >= begun.StartedAt)
                ? begun
                : new FailureCount(known, state, total, signature);
        await count.AdvanceAsync();
        _failures[key] = count;
        _failures.ToArray().OrderByDescending(each => each.Value.AdvancedAt).Skip(MaxCounts).ToList().ForEach(each => _failures.TryRemove(each));
        return count.Result;
    }

    /// <param name="isBulk">Whether the operation continues after its request.</param>
    /// <param name="work">Changes the jobs.</param>
    /// <exception cref="RefusedRequestException">Too many operations are running.</exception>
    public JobRun Start(JobQueue queue, string action, string? errorGroup, long total, bool isBulk, Func<JobRun, Task> work)
    {
        var running = Array.FindAll(_runs, run => run.Progress.EndedAt is null);
        if (isBulk && Array.Find(running, run => run.Progress.Queue == queue.Name) is { } other)
        {
            throw Plan.Refuse($"The operation {other.Progress.Id} ({other.Progress.Action}) is still running on '{queue.Name}'.");
        }

        if (isBulk && running.Length >= MaxRunning)
        {
            throw new RefusedRequestException(ApiProblems.Overload($"{MaxRunning} operations on jobs are already running in this system."));
        }

        var started = new JobRun(queue, action, errorGroup, total);
        started.Start(work, stop);
        _runs = [started, .. _runs.Where((run, index) => index < MaxEnded - 1 || running.Contains(run))];
        return started;
    }

    private static RefusedRequestException NotFound(string why) => new(new ProblemResult(ApiProblems.NotFound, why));

    private JobQueue Require(string queue) => Find(queue) ?? throw NotFound($"No job library has a queue '{queue}' in this system.");
}
