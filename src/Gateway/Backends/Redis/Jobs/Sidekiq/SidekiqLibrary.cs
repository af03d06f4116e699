using System.Runtime.InteropServices;
using System.Text;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;

/// <summary>Sidekiq. Entries are whole jobs. Scheduled, retrying and dead jobs of all queues share sorted sets. Each process lists its work.</summary>
internal sealed class SidekiqLibrary(JobStore store, string prefix) : IJobLibrary
{
    private static readonly string[] Fixed = ["queues", "processes", "schedule", "retry", "dead"];

    private readonly JobSet[] _sorted =
    [
        new(JobStates.Delayed, prefix + "schedule", JobSetKind.SortedSet) { IsShared = true, HasDueTimes = true },
        new(JobStates.Retrying, prefix + "retry", JobSetKind.SortedSet) { IsShared = true, HasDueTimes = true },
        new(JobStates.Failed, prefix + "dead", JobSetKind.SortedSet, IsReversed: true)
        {
            IsShared = true,
            ScoresPerSecond = 1,
        },
    ];

    private volatile Installation? _known;

    public string Name => JobLibraries.Sidekiq;

    public string Title => "Sidekiq";

    public IEnumerable<string> Registries => Fixed.Select(key => prefix + key);

    public IReadOnlyList<JobSet> SharedSets => _known is { } known ? [.. _sorted, .. known.Work] : [];

    public string[] AttemptCounters => _known is null ? [] : [prefix + "stat:processed", prefix + "stat:failed"];

    public bool HasIds => false;

    public string Script => """
        local function change(job)
            if action == 'delete-jobs' then return end
            if action == 'kill-jobs' then return write('ZADD', base .. 'dead', string.format('%.3f', now / 1000), job.member) end
            write('SADD', base .. 'queues', queue)
            write('LPUSH', base .. 'queue:' .. queue, job.data)
        end
        """;

    public IJobInspector Inspector { get; } = new SidekiqInspector();

    public IJobEditor Editor { get; } = new SidekiqEditor();

    public string[] QueueActions => [SystemActions.QuietWorker];

    public string PayloadMember => "args";

    public async Task<IReadOnlyCollection<string>> RecognizeAsync(IReadOnlySet<string> found)
    {
        if (_known is null && !Registries.Any(found.Contains))
        {
            return [];
        }

        var queues = await store.MembersAsync(prefix + "queues");

        // A process that has died stays in the set, but its hash expires. Version 7 renamed the hash of its work.
        var processes = (await store.ReadEachAsync(
                await store.MembersAsync(prefix + "processes"),
                id => [["HGET", prefix + id, "info"], ["EXISTS", $"{prefix}{id}:workers"], ["HGET", prefix + id, "quiet"]]))
            .Select(each => (
                Id: each.Item, Info: JobData.Json((byte[]?)each.Replies[0]), Work: (long?)each.Replies[1] == 1 ? "workers" : "work",
                IsQuiet: $"{each.Replies[2]}" is "true" or "1"))
            .Where(process => (process.Info.TextOf("identity") ?? process.Info.TextOf("concurrency")) is not null).ToList();
        if (_known is null && processes is [] && !await HasJobsAsync(queues))
        {
            return [];
        }

        var workers = QueuesOf(processes.Select(process => process.Info));
        var versions = processes.Select(process => process.Info.TextOf("version")).OfType<string>();

        // Without a process, an empty set shows that no job is active.
        var known = _known = new(
            [.. queues, .. workers.Names], workers, [.. processes.Select(process => process.Id)],
            [.. processes.Select(process => $"{process.Id}:{process.Work}").DefaultIfEmpty(":work")
                .Select(key => new JobSet(JobStates.Active, prefix + key, JobSetKind.Hash) { IsShared = true })],
            versions.OrderBy(version => WhyReadOnly(version) is null).FirstOrDefault() ?? _known?.Version)
        {
            Quiet = QueuesOf(processes.Where(process => process.IsQuiet).Select(process => process.Info)),
        };
        return known.Queues;
    }

    public JobLayout LayoutOf(string queue) => new($"{prefix}sidekiq:{queue}", queue, prefix, [ReadyOf(queue), .. SharedSets])
    {
        Workers = _known!.Served.WorkersOf(queue),
        QuietWorkers = _known.Quiet.WorkersOf(queue),
        UrgentQueues = _known.Served.MoreUrgentThan(queue, $"{prefix}sidekiq:"),
        Version = _known.Version,
        ReadOnlyReason = WhyReadOnly(_known.Version),
        ConsequenceOf = _ => "Sidekiq middleware and callbacks, such as those for unique jobs, do not run for this change.",
    };

    public bool Owns(string key) => _known is { } known && JobData.After(key, prefix) is { } name
        && (Fixed.Contains(name) || (JobData.After(name, "queue:") is { } queue && known.MayHave(queue))
            || name.StartsWith("stat:processed", StringComparison.Ordinal) || name.StartsWith("stat:failed", StringComparison.Ordinal)
            || known.Processes.Contains(name)
            || (name.AsSpan().LastIndexOfAny(':', '-') is > 0 and var end && name.AsSpan(end) is ":work" or ":workers" or "-signals"
                && known.Processes.Contains(name[..end])));

    public bool IsJobFor(string key, byte[] value)
    {
        var job = JobData.Json(value);
        return key.StartsWith(prefix + "queue:", StringComparison.Ordinal) && job.TextOf("jid") is not null
            && job.Member("class").ValueKind == JsonValueKind.String && job.Member("args").ValueKind == JsonValueKind.Array;
    }

    public byte[] AddressTo(string key, byte[] job) => SidekiqJob.InQueue(job, JobData.After(key, prefix + "queue:")!);

    public IEnumerable<string> CluesFor(string key, bool isThorough) => JobData.After(key, prefix) is not { } name ? []
        : Fixed.Contains(name) || (isThorough && IsBookkeeping(name)) ? Registries
        : name.StartsWith("queue:", StringComparison.Ordinal) ? [prefix + "queues"]
        : [];

    public Task<List<Job>> ReadAsync(IReadOnlyList<JobEntry> entries, JobDepth depth) =>
        Task.FromResult(entries.Select(entry => SidekiqJob.Read(entry, depth)).ToList());

    public string? LossOf(Job job) =>
        job.Detail("batch") is { } batch ? $"Its batch {JobData.Cut(batch, 100)} does not succeed without it." : null;

    /// <summary>Sidekiq's own Kill also trims the dead set, which would delete jobs that no preview has counted.</summary>
    public string? ConsequenceOf(string action, string state) => action != SystemActions.KillJobs ? null
        : "The jobs run again only if you retry them. They count as new failed jobs, so jobs_failed notifies unless you "
            + "silence it first. Death handlers do not run. When the next job dies, Sidekiq deletes "
            + "the oldest dead jobs of all queues beyond its limits, by default 10,000 jobs and 6 months.";

    public Task<QueueRemains> RemainsOfAsync(JobLayout layout) => Task.FromResult(new QueueRemains(
        "Sidekiq creates the queue again with its next job. The gateway does not know the schedules of extensions, such as "
        + "sidekiq-cron.")
    {
        Members = [(prefix + "queues", layout.Queue)],
    });

    public string[] ActionsOf(string state) => state switch
    {
        JobStates.Failed => [SystemActions.RetryJobs, SystemActions.DeleteJobs],
        JobStates.Retrying => [SystemActions.RetryJobs, SystemActions.KillJobs, SystemActions.DeleteJobs],
        JobStates.Delayed => [SystemActions.RunJobs, SystemActions.DeleteJobs],
        JobStates.Ready => [SystemActions.DeleteJobs],
        _ => [],
    };

    public RedisValue DataOf(Job job) => SidekiqJob.Enqueued(job.Entry, store.Time.GetUtcNow());

    /// <summary>The queues in the <c>info</c> of a process. Version 9 is to list them only in its capsules.</summary>
    public static IEnumerable<string> QueuesIn(JsonElement info)
    {
        var listed = info.Member("queues").Elements().Select(queue => queue.AsText()).OfType<string>();
        var weights = MembersOf(info.Member("capsules")).SelectMany(capsule => MembersOf(capsule.Value.Member("weights")));
        return listed.Union(weights.Select(NameOf));

        static JsonProperty[] MembersOf(JsonElement value) =>
            value.ValueKind == JsonValueKind.Object ? [.. value.EnumerateObject()] : [];
    }

    private static string NameOf(JsonProperty member)
    {
        try
        {
            return member.Name;
        }
        catch (InvalidOperationException)
        {
            // The name has invalid UTF-8, or half of a surrogate pair.
            return Encoding.UTF8.GetString(JsonMarshal.GetRawUtf8PropertyName(member));
        }
    }

    private static ServedQueues QueuesOf(IEnumerable<JsonElement> processes) => new(processes.Select(QueuesIn));

    /// <summary>The statistics, and the running jobs of a process.</summary>
    private static bool IsBookkeeping(string name) => name.StartsWith("stat:", StringComparison.Ordinal)
        || name.EndsWith(":work", StringComparison.Ordinal) || name.EndsWith(":workers", StringComparison.Ordinal);

    private string? WhyReadOnly(string? version) => JobLayout.UnknownVersion(Title, version, 6, 8);

    private JobSet ReadyOf(string queue) => new(JobStates.Ready, $"{prefix}queue:{queue}", JobSetKind.List, IsReversed: true);

    /// <summary>Other programs also use names such as <c>queues</c> and <c>schedule</c>.</summary>
    private async Task<bool> HasJobsAsync(List<string> queues)
    {
        var sizes = await store.ReadEachAsync(_sorted.Concat(queues.Select(ReadyOf)), set => [set.CountCommand], omitsDenied: true);
        var filled = sizes.Where(each => (long?)each.Replies[0] > 0).Select(each => each.Item);
        var heads = await new JobReader(store, this)
            .PagesAsync([.. filled.Take(100).Select(set => (set, set.Range(0, 3)))], abbreviates: true);
        return heads.SelectMany(page => page.Entries).Any(entry => !SidekiqJob.Read(entry, JobDepth.Times).IsUnknown)
            || (queues is not []
                && (await store.ReadAsync([["EXISTS", prefix + "stat:processed"], ["EXISTS", prefix + "stat:failed"]])).All(each => (long?)each == 1));
    }

    private sealed record Installation(
        HashSet<string> Queues, ServedQueues Served, HashSet<string> Processes, JobSet[] Work, string? Version)
    {
        /// <summary>The processes that take no more jobs.</summary>
        public required ServedQueues Quiet { get; init; }

        /// <summary>A registry that was too large to read completely can contain any name.</summary>
        public bool MayHave(string queue) => Queues.Count > JobSite.MaxQueues || Queues.Contains(queue);
    }
}
