using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Rq;

/// <summary>RQ. Each queue has a list of ids and a sorted set for each other state. Workers can be suspended only for all queues together.</summary>
internal sealed class RqLibrary(JobStore store, string prefix) : IJobLibrary
{
    private const string Deferred = "deferred:";

    private volatile Installation? _known;
    private volatile RqLimiters _limiters = RqLimiters.None;

    /// <summary>RQ registers a queue when its first job becomes ready. Until then, only a request by name finds it.</summary>
    private string[] _unregistered = [];

    public string Name => JobLibraries.Rq;

    public string Title => "RQ";

    public IEnumerable<string> Registries => [prefix + "queues", prefix + "workers"];

    public IReadOnlyList<JobSet> SharedSets => _limiters.Listed;

    public bool HasIds => true;

    public string Script => RqScript.Text;

    public IJobInspector Inspector { get; } = new RqInspector();

    public IJobEditor? Editor => null;

    public string WhyNoEditor =>
        "Its jobs are pickles that can call any Python function, and the gateway neither loads nor writes a pickle.";

    public async Task<IReadOnlyCollection<string>> RecognizeAsync(IReadOnlySet<string> found)
    {
        if (_known is null && !Registries.Any(found.Contains))
        {
            return [];
        }

        // A worker that has died stays in the set, but its hash expires.
        string[] fields = ["queues", "version", "death"];
        var workers = (await store.ReadEachAsync(await store.MembersAsync(prefix + "workers"), key => [JobFields.Command(key, fields)]))
            .Select(each => new JobFields(fields, each.Replies[0])).Where(worker => worker["queues"] is not null && worker["death"] is null).ToList();
        var served = new ServedQueues(workers.Select(worker => worker["queues"]!.Split(',')));
        var queues = (await store.MembersAsync(prefix + "queues")).Select(key => JobData.After(key, prefix + "queue:")).OfType<string>()
            .Union(served.Names).ToList();
        var version = workers.Select(worker => worker["version"]).OfType<string>().OrderBy(each => WhyReadOnly(each) is null).FirstOrDefault();
        var isSuspended = (long?)(await store.ReadAsync([["EXISTS", prefix + "suspended"]]))[0] == 1;
        var candidates = found.Select(key => JobData.After(key, prefix + Deferred)).OfType<string>().Union(_unregistered)
            .Except(queues);
        var sizes = await store.ReadEachAsync(candidates, queue => [["ZCARD", prefix + Deferred + queue]]);
        _unregistered = [.. sizes.Where(each => (long?)each.Replies[0] > 0).Select(each => each.Item)];
        _limiters = await _limiters.ReadAgainAsync(store, prefix);
        _known = new(served, version ?? _known?.Version, isSuspended);
        return [.. queues, .. _unregistered];
    }

    public IEnumerable<string> MarkersOf(string row) => JobData.After(row, prefix) is { } queue ? [prefix + Deferred + queue] : [];

    public JobLayout LayoutOf(string queue) => new(
        prefix + queue, queue, prefix,
        [
            // The deletion of a queued job moves a held one to the list. A bulk deletion must therefore begin here.
            .. SharedSets,
            new(JobStates.Ready, $"{prefix}queue:{queue}", JobSetKind.List),

            // Version 3 keeps a dependent here until it is enqueued. After a crash, that waits for a worker's cleanup.
            new(JobStates.Ready, $"{prefix}ready:{queue}", JobSetKind.SortedSet),
            new(JobStates.Delayed, $"{prefix}scheduled:{queue}", JobSetKind.SortedSet) { HasDueTimes = true },
            new(JobStates.Blocked, prefix + Deferred + queue, JobSetKind.SortedSet),
            new(JobStates.Active, $"{prefix}wip:{queue}", JobSetKind.SortedSet),
            new(JobStates.Failed, $"{prefix}failed:{queue}", JobSetKind.SortedSet, IsReversed: true) { Expires = true },
            new(JobStates.Completed, $"{prefix}finished:{queue}", JobSetKind.SortedSet, IsReversed: true) { Expires = true },
        ])
    {
        Workers = _known!.Served.WorkersOf(queue),
        UrgentQueues = _known.Served.MoreUrgentThan(queue, prefix),
        IsPaused = _known.IsSuspended,
        Version = _known.Version,
        ReadOnlyReason = WhyReadOnly(_known.Version),
        ConsequenceOf = action => action == SystemActions.DeleteJobs ? ConsequenceOfDeletion(queue) : null,
    };

    public Task<List<JobQueue>> AddWaitsAsync(List<JobQueue> queues, DateTimeOffset now) =>
        Task.FromResult(queues.ConvertAll(queue => _limiters.AddTo(queue, now)));

    public bool Owns(string key) => _known is not null && key.StartsWith(prefix, StringComparison.Ordinal);

    public bool OwnsChannel(string channel) => Owns(channel);

    public bool IsLock(string key) => key.StartsWith(prefix + "scheduler-lock:", StringComparison.Ordinal);

    public IEnumerable<string> CluesFor(string key, bool isThorough) => key.StartsWith(prefix, StringComparison.Ordinal) ? Registries : [];

    public IEnumerable<JobPart> PartsOf(JobEntry entry, JobDepth depth) => RqJob.PartsOf(prefix, entry, depth);

    public Task<List<Job>> ReadAsync(IReadOnlyList<JobEntry> entries, JobDepth depth) =>
        RqJob.ReadAsync(store, prefix, entries, depth);

    public async Task<List<string?>> StatesOfAsync(List<(JobLayout Queue, string Id)> jobs)
    {
        var statuses = await store.ReadEachAsync(jobs, job => [["HGET", $"{prefix}job:{job.Id}", "status"]]);
        var states = statuses.Select(each => RqJob.StateOf((string?)each.Replies[0]));
        return [.. states.Select(state => state is JobStates.Failed or JobStates.Completed ? null : state)];
    }

    public Task<QueueRemains> RemainsOfAsync(JobLayout layout) => Task.FromResult(new QueueRemains(
        "RQ creates the queue again with its next job. The gateway does not know the schedules of rq-scheduler or rq cron.")
    {
        Members = [(prefix + "queues", $"{prefix}queue:{layout.Queue}")],
        Obstacles =
        [
            ($"{prefix}canceled:{layout.Queue}", "canceled jobs"),
            ($"{prefix}queue:{layout.Queue}:intermediate", "jobs that a worker has taken"),
        ],
    });

    public string[] ActionsOf(string state) => state switch
    {
        JobStates.Failed => [SystemActions.RetryJobs, SystemActions.DeleteJobs],
        JobStates.Delayed => [SystemActions.RunJobs, SystemActions.DeleteJobs],
        JobStates.Completed => [SystemActions.RerunJobs, SystemActions.DeleteJobs],
        JobStates.Active => [],
        _ => [SystemActions.DeleteJobs],
    };

    public StackExchange.Redis.RedisValue DataOf(Job job) =>
        store.Time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);

    private string ConsequenceOfDeletion(string queue)
    {
        const string Dependents =
            "RQ stops recording a dependent once it is enqueued. Such a job runs without the result of a deleted job.";
        if (_limiters.UnlistedJobsOf(queue) == 0)
        {
            return Dependents;
        }

        return $"{Dependents} The gateway lists the jobs that wait behind {RqLimiters.MaxListed} rate limits. "
            + "Those behind further limits stay.";
    }

    private string? WhyReadOnly(string? version) => JobLayout.UnknownVersion(Title, version, 1, 3);

    private sealed record Installation(ServedQueues Served, string? Version, bool IsSuspended);
}
