using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Hangfire;

/// <summary>Hangfire with the storage Hangfire.Redis.StackExchange. Each queue has a list of ids. All other states are shared by all queues.</summary>
internal sealed class HangfireLibrary(JobStore store, string prefix) : IJobLibrary
{
    /// <summary>Hangfire's default time after which a server without a heartbeat counts as dead.</summary>
    private static readonly TimeSpan ServerTimeout = TimeSpan.FromMinutes(5);

    private readonly JobSet[] _shared =
    [
        new(JobStates.Delayed, prefix + "schedule", JobSetKind.SortedSet)
        {
            IsShared = true,
            IsQualified = true,
            HasDueTimes = true,
        },
        new(JobStates.Blocked, prefix + "awaiting", JobSetKind.SortedSet) { IsShared = true },
        new(JobStates.Active, prefix + "processing", JobSetKind.SortedSet) { IsShared = true },
        new(JobStates.Failed, prefix + "failed", JobSetKind.SortedSet, IsReversed: true)
        {
            IsShared = true,
            ScoresPerSecond = 1,
        },
        new(JobStates.Completed, prefix + "succeeded", JobSetKind.List) { IsShared = true },
    ];

    private volatile Installation? _known;

    public string Name => JobLibraries.Hangfire;

    public string Title => "Hangfire";

    public IEnumerable<string> Registries =>
        [prefix + "queues", prefix + "servers", prefix + "schedule", prefix + "recurring-jobs"];

    public IReadOnlyList<JobSet> SharedSets => _known is null ? [] : _shared;

    public string[] AttemptCounters => _known is null ? [] : [prefix + "stats:succeeded"];

    public bool HasIds => true;

    public string Script => HangfireScript.Text;

    public IJobInspector Inspector { get; } = new HangfireInspector();

    public IJobEditor Editor { get; } = new HangfireEditor();

    private string RowPrefix => prefix == "{hangfire}:" ? "hangfire:" : prefix + "hangfire:";

    public async Task<IReadOnlyCollection<string>> RecognizeAsync(IReadOnlySet<string> found)
    {
        if (_known is null && !Registries.Any(found.Contains))
        {
            return [];
        }

        string[] fields = ["Heartbeat", "StartedAt"];
        var servers = await store.ReadEachAsync(
            await store.MembersAsync(prefix + "servers"),
            id => [JobFields.Command($"{prefix}server:{id}", fields), ["LRANGE", $"{prefix}server:{id}:queues", 0, JobSite.MaxQueues]]);
        var served = new ServedQueues(
            from server in servers
            let times = new JobFields(fields, server.Replies[0])
            where store.Time.GetUtcNow() - (times.Time("Heartbeat") ?? times.Time("StartedAt")) < ServerTimeout
            select JobData.Strings(server.Replies[1]));
        var queues = (await store.MembersAsync(prefix + "queues")).Union(served.Names).ToList();
        var overdue = await HangfireSchedules.ReadOverdueAsync(store, prefix);
        _known = new(served, overdue);
        return [.. queues.Union(overdue.Keys)];
    }

    /// <summary>A recurring job has no job before its run, so it is in no set.</summary>
    public Task<List<JobQueue>> AddWaitsAsync(List<JobQueue> queues, DateTimeOffset now) =>
        Task.FromResult(queues.ConvertAll(WithRecurringJobs));

    public JobLayout LayoutOf(string queue) => new(
        RowPrefix + queue, queue, prefix,
        [new(JobStates.Ready, $"{prefix}queue:{queue}", JobSetKind.List, IsReversed: true), .. _shared])
    {
        LengthCommands = [["LLEN", $"{prefix}queue:{queue}:dequeued"], ["LLEN", prefix + "deleted"]],
        Workers = _known!.Served.WorkersOf(queue),
        UrgentQueues = _known.Served.MoreUrgentThan(queue, RowPrefix),
        ConsequenceOf = action => action == SystemActions.RunJobs
            ? "A job that has never been enqueued becomes due now, and Hangfire's scheduler chooses its queue. Job filters do not run for other jobs."
            : "Job filters do not run for this change of state.",
    };

    public bool Owns(string key) => _known is not null && key.StartsWith(prefix, StringComparison.Ordinal);

    public bool OwnsChannel(string channel) => Owns(channel);

    public bool IsLock(string key) => key.EndsWith(":state-lock", StringComparison.Ordinal) || key.EndsWith(":lock", StringComparison.Ordinal)
        || key.StartsWith(prefix + "lock:", StringComparison.Ordinal) || key.StartsWith(prefix + "locks:", StringComparison.Ordinal);

    public IEnumerable<string> CluesFor(string key, bool isThorough) => key.StartsWith(prefix, StringComparison.Ordinal) ? Registries : [];

    public IEnumerable<JobPart> PartsOf(JobEntry entry, JobDepth depth) => HangfireJob.PartsOf(prefix, entry, depth);

    public Task<List<Job>> ReadAsync(IReadOnlyList<JobEntry> entries, JobDepth depth) =>
        HangfireJob.ReadAsync(store, prefix, entries, depth);

    public async Task<List<string?>> StatesOfAsync(List<(JobLayout Queue, string Id)> jobs)
    {
        var states = await store.ReadEachAsync(jobs, job => [["HGET", $"{prefix}job:{job.Id}", "State"]]);
        return states.ConvertAll(each => (string?)each.Replies[0] switch
        {
            "Scheduled" => JobStates.Delayed,
            "Enqueued" => JobStates.Ready,
            "Processing" => JobStates.Active,
            _ => null,
        });
    }

    public async Task<QueueRemains> RemainsOfAsync(JobLayout layout) =>
        new("Hangfire creates the queue again with its next job.")
        {
            Members = [(prefix + "queues", layout.Queue)],
            Obstacles = [($"{prefix}queue:{layout.Queue}:dequeued", "jobs that a server has taken")],
            Refusal = await HangfireSchedules.WhyNeededAsync(store, prefix, layout.Queue),
        };

    public string[] ActionsOf(string state) => state switch
    {
        JobStates.Failed => [SystemActions.RetryJobs, SystemActions.DeleteJobs],
        JobStates.Delayed => [SystemActions.RunJobs, SystemActions.DeleteJobs],
        JobStates.Ready => [SystemActions.DeleteJobs],
        JobStates.Completed => [SystemActions.RerunJobs],
        _ => [],
    };

    private JobQueue WithRecurringJobs(JobQueue queue)
    {
        var jobs = queue.Row.Jobs!;
        if (jobs.Overdue is not { } count || !_known!.OverdueSchedules.TryGetValue(jobs.Queue, out var recurring))
        {
            return queue;
        }

        return queue.With((recurring + new OverdueJobs(count, jobs.OldestOverdueAt)).ApplyTo(jobs));
    }

    private sealed record Installation(ServedQueues Served, Dictionary<string, OverdueJobs> OverdueSchedules);
}
