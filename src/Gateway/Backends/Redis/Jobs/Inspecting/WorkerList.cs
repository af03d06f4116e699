using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

/// <summary>The workers of one Redis. Viewers share one reading, and each gets the part that concerns its queues.</summary>
internal sealed class WorkerList
{
    /// <summary>The limit for each installation.</summary>
    public const int MaxWorkers = 1000;

    public const int MaxJobs = 2000;
    public const int MaxBytes = 16 << 20;

    private readonly List<(IReadOnlyList<JobQueue> Queues, SystemGap Gap)> _gaps = [];
    private readonly List<(IReadOnlyList<JobQueue> Queues, JobWorker Worker)> _unplaced = [];
    private IReadOnlyList<JobQueue> _reading = [];

    public List<JobWorker> Items { get; } = [];

    public List<JobLink> Unassigned { get; } = [];

    public static async Task<WorkerList> ReadAsync(IEnumerable<JobQueue> queues)
    {
        var workers = new WorkerList();
        foreach (var installation in queues.GroupBy(queue => queue.Library))
        {
            workers._reading = [.. installation];
            try
            {
                await installation.Key.Inspector.AddWorkersAsync(workers._reading, workers);
            }
            catch (SystemFailure failure)
            {
                workers._gaps.Add((workers._reading, failure.Gap));
            }
        }

        return workers;
    }

    public static string StateOf(bool isQuiet, bool isBusy) => (isQuiet, isBusy) switch
    {
        (true, _) => JobWorkerStates.Quiet,
        (_, true) => JobWorkerStates.Busy,
        _ => JobWorkerStates.Idle,
    };

    /// <summary>A worker whose queues are not known can serve any queue of its installation.</summary>
    public void Add(JobWorker worker)
    {
        if (worker.Queues is [])
        {
            _unplaced.Add((_reading, worker));
        }
        else
        {
            Items.Add(worker);
        }
    }

    public void AddGap(string why) => _gaps.Add((_reading, new($"Workers of {_reading[0].Library.Title}", why)));

    /// <summary>Reads a set of workers' ids.</summary>
    public async Task<string[]> RegisteredAsync(string key)
    {
        var reply = (await _reading[0].Store.ReadAsync([["SRANDMEMBER", key, MaxWorkers + 1]]))[0];
        return Limit(JobData.Strings(reply));
    }

    public T[] Limit<T>(T[] workers)
    {
        if (workers.Length > MaxWorkers)
        {
            AddGap($"Only {MaxWorkers} workers are listed.");
        }

        return [.. workers.Take(MaxWorkers)];
    }

    /// <summary>Reads the active jobs of a library that keeps them in lists or sorted sets, until a limit is reached.</summary>
    public async Task<List<PlacedJob>> ActiveAsync(IEnumerable<JobQueue> queues)
    {
        var ranges = await JobRanges.OpenAsync(
            queues, queue => queue.Layout.Sets.Where(set => set.State == JobStates.Active), null);
        var jobs = new List<PlacedJob>();
        while (!ranges.IsDone && jobs.Count < MaxJobs && jobs.Sum(each => each.Job.Size) < MaxBytes)
        {
            jobs.AddRange(await ranges.NextJobsAsync(MaxJobs - jobs.Count, JobDepth.Brief));
        }

        if (!ranges.IsDone)
        {
            AddGap($"Only {jobs.Count} active jobs are listed.");
        }

        return jobs;
    }

    /// <summary>A worker of the chosen queue also shows its other queues and their jobs, if the caller may read them.</summary>
    public JobWorkers ViewOf(JobScope scope)
    {
        var unplaced = _unplaced.Where(each => scope.IsWholeSystem && each.Queues.Any(queue => scope.Has(queue.Name)));
        var workers =
            from worker in Items.Where(each => each.Queues.Any(scope.Has)).Concat(unplaced.Select(each => each.Worker))
            select worker with
            {
                Queues = [.. worker.Queues.Where(scope.MayRead)],
                Jobs = [.. worker.Jobs.Where(job => job.Queue is not null && scope.MayRead(job.Queue))],
            };
        return new(
            [.. workers.OrderBy(worker => worker.Host, StringComparer.Ordinal)
                .ThenBy(worker => worker.Id, StringComparer.Ordinal)],
            [.. Unassigned.Where(job => job.Queue is not null && scope.Has(job.Queue))],
            [.. _gaps.Where(each => each.Queues.Any(queue => scope.Has(queue.Name))).Select(each => each.Gap).Distinct()]);
    }
}
