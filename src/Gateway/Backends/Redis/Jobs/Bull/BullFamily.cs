using System.Collections.Concurrent;
using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Bull;

/// <summary>
/// What Bull and BullMQ have in common. The keys of a queue begin with <c>prefix:name:</c>, a job is a hash under its id, and a worker is a client whose
/// name contains the queue's name. There is no registry, so a queue is found by a scan. Here a queue is named <c>prefix:name</c>.
/// </summary>
/// <param name="marker">The last part of the key that reveals a queue.</param>
internal abstract class BullFamily(JobStore store, string[] prefixes, string marker)
{
    /// <summary>Lua: moves all jobs between the lists <c>wait</c> and <c>paused</c>. Both exist only if versions of the library are mixed.</summary>
    protected const string MoveList = """
        local function moveList(from, to)
            if not exists(from) then return end
            if not exists(to) then return write('RENAME', from, to) end
            if read('LLEN', from) > 5000 then return 'Both the waiting and the paused list contain jobs. Use the library to merge them.' end
            write('RPUSH', to, unpack(read('LRANGE', from, 0, -1)))
            write('DEL', from)
        end

        """;

    private const int MaxVanished = 200;

    /// <summary>The score of a delayed job is its due time in milliseconds, multiplied by this number.</summary>
    private const long ScorePerMs = 4096;

    private static readonly string[] Times =
    [
        "opts", "timestamp", "processedOn", "retriedOn", "finishedOn", "attemptsMade", "atm", "ats", "delay", "stc",
        "stalledCounter",
    ];
    private static readonly string[] Brief =
        [.. Times, "name", "priority", "failedReason", "parentKey", "pb", "deid"];
    private static readonly string[] Payloads = ["data", "progress", "returnvalue"];

    /// <summary>By <see cref="JobDepth"/>.</summary>
    private static readonly string[][] Fields = [Times, Brief, [.. Brief, .. Payloads], [.. Brief, .. Payloads, "stacktrace"]];

    private static readonly string[] QueueKeys = ["wait", "paused", "active", "delayed", "prioritized", "failed", "completed", "events", "id", "meta"];

    /// <summary>What <c>obliterate</c> deletes beside the jobs, and the counter of the rate limit.</summary>
    private static readonly string[] Bookkeeping =
    [
        "meta", "meta-paused", "id", "events", "marker", "pc", "priority", "delay", "stalled", "stalled-check", "limiter",
        "metrics:completed", "metrics:completed:data", "metrics:failed", "metrics:failed:data",
    ];

    private readonly ConcurrentDictionary<string, JobLayout> _queues = new(StringComparer.Ordinal);

    /// <summary>The number of clients with each name; null if it is unknown.</summary>
    private volatile Dictionary<string, int>? _clients;

    /// <summary>The queues whose keys were deleted most recently. Each poll reads them, so a refill does not wait for a scan.</summary>
    private volatile string[] _vanished = [];

    public bool HasIds => true;

    protected virtual bool HasFlows => false;

    protected JobStore Store => store;

    protected string[] Prefixes => prefixes;

    protected UnnamedWorkers Unnamed { get; } = new(store);

    /// <summary>Examines only new names. Those with a known prefix come first.</summary>
    public async Task<IReadOnlyCollection<string>> RecognizeAsync(IReadOnlySet<string> found)
    {
        var candidates = found.Where(key => key.EndsWith(marker, StringComparison.Ordinal)).Select(key => key[..^marker.Length])
            .Where(queue => IsCandidate(queue) && !_queues.ContainsKey(queue)).OrderBy(queue => PrefixOf(queue) is null);
        await UpdateAsync([.. _vanished.Union(candidates.Take(JobSite.MaxQueues + 1))]);
        return [.. _queues.Keys];
    }

    public async Task RefreshAsync(IReadOnlyCollection<string> queues)
    {
        await UpdateAsync([.. queues]);
        _clients = await store.CountClientsAsync(QueueOfClient);
    }

    public async Task RecountWorkersAsync()
    {
        if (_clients is not null)
        {
            var listed = await new Reading(default).OrGapAsync(store.ListClientsAsync(QueueOfClient));
            _clients = listed?.CountBy(client => QueueOfClient(client["name"])).ToDictionary();
        }
    }

    /// <summary>A queue that is gone has no sets.</summary>
    public JobLayout LayoutOf(string queue)
    {
        if (!_queues.TryGetValue(queue, out var layout))
        {
            return new(queue, queue, queue + ":", []);
        }

        // The JavaScript clients encode the queue's name in base64. The Python, Elixir and .NET clients do not.
        var encoded = layout.Name[..^layout.Queue.Length] + Convert.ToBase64String(Encoding.UTF8.GetBytes(layout.Queue));
        var clients = _clients;
        return layout with
        {
            Workers = clients?.GetValueOrDefault(encoded) + clients?.GetValueOrDefault(layout.Name),
            Caveat = clients is null ? SystemCaveats.WorkersUnknown : null,
            CanPause = true,
            LastIdKey = $"{queue}:id",
        };
    }

    public bool Owns(string key)
    {
        var queues = _queues.GetAlternateLookup<ReadOnlySpan<char>>();
        for (var colon = _queues.IsEmpty ? -1 : key.IndexOf(':'); colon >= 0; colon = key.IndexOf(':', colon + 1))
        {
            if (queues.ContainsKey(key.AsSpan(0, colon)))
            {
                return true;
            }
        }

        // The keys of a queue that does not exist yet, or whose marker is missing or corrupt.
        var last = key.LastIndexOf(':');
        var isInUse = !_queues.IsEmpty || _vanished.Length > 0;
        return isInUse && last > 0 && QueueKeys.Contains(key[(last + 1)..])
            && (last > PrefixOf(key)?.Length || _vanished.Contains(key[..last]));
    }

    public bool IsLock(string key) => key.EndsWith(":lock", StringComparison.Ordinal);

    public IEnumerable<string> CluesFor(string key, bool isThorough) => !isThorough && PrefixOf(key) is null ? []
        : Enumerable.Range(0, Math.Min(key.Length, Names.MaxBytes + 1)).Where(at => key[at] == ':').Select(at => key[..at])
            .Where(IsCandidate).Select(queue => queue + marker);

    public static string KeyOf(JobEntry entry) => $"{entry.Set.Queue}:{entry.Text}";

    public IEnumerable<JobPart> PartsOf(JobEntry entry, JobDepth depth) => Fields[(int)depth]
        .Where(field => depth != JobDepth.Times && (field is "opts" or "failedReason" or "stacktrace" || Payloads.Contains(field)))
        .Select(field => new JobPart(KeyOf(entry), field) { IsPayload = field != "opts", IsRequired = field == "failedReason" });

    public async Task<List<Job>> ReadAsync(IReadOnlyList<JobEntry> entries, JobDepth depth)
    {
        var names = Fields[(int)depth];
        var replies = await store.ReadEachAsync(entries, entry => HasFlows && depth != JobDepth.Times
            ? [JobFields.Command(KeyOf(entry), names, entry), ["EXISTS", KeyOf(entry) + ":dependencies"]]
            : [JobFields.Command(KeyOf(entry), names, entry)]);
        var jobs = replies.ConvertAll(each => JobOf(each.Item, new(names, each.Replies[0]) { Cuts = each.Item.Cuts }, depth) with
        {
            HasChildren = each.Replies is [_, var children] && (long?)children == 1,
        });
        var successors = await store.ReadEachAsync(jobs, SuccessorCommandsOf);
        return successors.ConvertAll(each => each.Replies is [var holder, var waits] && $"{holder}" == each.Item.Id && (long?)waits == 1
            ? each.Item with { Ties = "successor" }
            : each.Item);
    }

    /// <summary>A hash without <c>finishedOn</c> waits or runs. A sample has the jobs that run.</summary>
    public async Task<List<string?>> StatesOfAsync(List<(JobLayout Queue, string Id)> jobs)
    {
        string[] fields = ["timestamp", "finishedOn"];
        var replies = await store.ReadEachAsync(
            jobs, job => [JobFields.Command(job.Queue.Base + job.Id, fields), ["ZSCORE", job.Queue.Base + "delayed", job.Id]]);
        return replies.ConvertAll(each =>
        {
            var job = new JobFields(fields, each.Replies[0]);
            if (job["timestamp"] is null || job["finishedOn"] is not null)
            {
                return null;
            }

            return each.Replies[1].IsNull ? JobStates.Ready : JobStates.Delayed;
        });
    }

    public string[] ActionsOf(string state) => state switch
    {
        JobStates.Failed => [SystemActions.RetryJobs, SystemActions.DeleteJobs],
        JobStates.Delayed => [SystemActions.RunJobs, SystemActions.DeleteJobs],
        JobStates.Completed => [SystemActions.RerunJobs, SystemActions.DeleteJobs],
        JobStates.Active => [],
        _ => [SystemActions.DeleteJobs],
    };

    public Task<QueueRemains> RemainsOfAsync(JobLayout layout) => Task.FromResult(new QueueRemains(
        "The queue's pause, limits, events and metrics are lost. An application that adds a job creates the queue again, "
        + "and its job ids begin at 1.")
    {
        Keys = Array.ConvertAll(Bookkeeping, key => layout.Base + key),
        Obstacles = [(layout.Base + "repeat", "schedules")],
    });

    protected static JobSet[] SetsOf(string queue) =>
    [
        new(JobStates.Ready, $"{queue}:wait", JobSetKind.List, IsReversed: true),
        new(JobStates.Ready, $"{queue}:paused", JobSetKind.List, IsReversed: true),
        new(JobStates.Delayed, $"{queue}:delayed", JobSetKind.SortedSet)
        {
            HasDueTimes = true,
            DueScale = 1000 * ScorePerMs,
        },
        new(JobStates.Active, $"{queue}:active", JobSetKind.List, IsReversed: true),
        new(JobStates.Failed, $"{queue}:failed", JobSetKind.SortedSet, IsReversed: true) { ScoresPerSecond = 1000 },
        new(JobStates.Completed, $"{queue}:completed", JobSetKind.SortedSet, IsReversed: true),
    ];

    /// <summary>The commands whose replies <see cref="IsBullMq"/> takes.</summary>
    protected static object[][] KindCommands(string queue) =>
    [
        ["HMGET", $"{queue}:meta", "version", "paused", "opts.maxLenEvents", "max", "duration", "concurrency"],
        ["TYPE", $"{queue}:events"],
    ];

    /// <summary>Bull also writes <c>paused</c> to a hash <c>meta</c>, but has no other field there and no event stream.</summary>
    protected static bool IsBullMq(RedisResult[] replies) => RedisServers.Items(replies[0]) is [var version, var paused, var maxEvents, ..]
        && (NamesBullMq($"{version}") || !maxEvents.IsNull || (!paused.IsNull && $"{replies[^1]}" == "stream"));

    protected static bool NamesBullMq(string? version) =>
        version?.StartsWith("bullmq", StringComparison.Ordinal) == true;

    /// <summary>The layout of the last poll; null for a new queue.</summary>
    protected JobLayout? EarlierOf(string queue) => _queues.GetValueOrDefault(queue);

    protected string? PrefixOf(string key)
    {
        string? longest = null;
        foreach (var prefix in prefixes)
        {
            longest = key.StartsWith(prefix, StringComparison.Ordinal) && !(longest?.Length > prefix.Length) ? prefix : longest;
        }

        return longest;
    }

    protected abstract bool IsCandidate(string queue);

    /// <returns>The layouts of the candidates that are queues of this library.</returns>
    protected abstract Task<List<JobLayout>> DescribeAsync(List<string> candidates);

    private static string QueueOfClient(string name) => name.Split(":w:")[0];

    /// <summary>Reads which job holds a deduplication id, and whether another one waits to follow it.</summary>
    private object[][] SuccessorCommandsOf(Job job)
    {
        if (!HasFlows || job.DeduplicationId is not { } id)
        {
            return [];
        }

        return [["GET", $"{job.Entry.Set.Queue}:de:{id}"], ["EXISTS", $"{job.Entry.Set.Queue}:dn:{id}"]];
    }

    private async Task UpdateAsync(List<string> asked)
    {
        var layouts = (await DescribeAsync(asked)).ToDictionary(layout => layout.Name);
        var gone = asked.FindAll(queue => _queues.ContainsKey(queue) && !layouts.ContainsKey(queue));
        foreach (var (queue, layout) in layouts)
        {
            _queues[queue] = layout;
        }

        _vanished = [.. gone.Union(_vanished).Except(layouts.Keys).Take(MaxVanished)];
        foreach (var queue in gone)
        {
            _queues.TryRemove(queue, out _);
        }
    }

    private Job JobOf(JobEntry entry, JobFields job, JobDepth depth)
    {
        if (job.IsEmpty)
        {
            return Job.Missing(entry, entry.Text) with { IsUnknown = job.IsWrongType };
        }

        var (options, created) = (JobData.Json(job.Bytes("opts")), job.Number("timestamp"));
        var runAt = JobData.TimeOf(entry.Number / ScorePerMs);
        var times = new BullTimes(entry, job, options, runAt);
        return new(entry, entry.Text)
        {
            Name = job["name"] is not "__default__" and var name ? name : null,
            Arguments = job.Bytes("data") ?? [],
            CutBytes = job.CutBytes("data"),

            // The parent can be in a queue that the caller may not read.
            Options = depth == JobDepth.Full ? options.MembersExcept("parent", "jobId", "timestamp") : [],
            DeduplicationId = job["deid"],
            Attempts = job.Number("atm") ?? job.Number("attemptsMade") ?? 0,
            MaxAttempts = Math.Max(options.NumberOf("attempts") ?? 1, 1),
            CreatedAt = JobData.TimeOf(created),
            ReadyAt = times.ReadyAt,
            ReturnedSince = times.ReturnedSince,
            RunAt = runAt,
            StartedAt = job.Time("processedOn"),
            FinishedAt = job.Time("finishedOn"),
            Error = job["failedReason"],
            Failing = times.FailingAt(store.Time.GetUtcNow()),
            ParentKey = job["parentKey"],
            StackTrace = JobData.Json(job.Bytes("stacktrace")).Elements().LastOrDefault().AsText(),
            Details =
            [
                ("priority", job["priority"] is not "0" and var priority ? priority : null), ("parent", job["parentKey"]), ("worker", job["pb"]),
                (Job.ProgressDetail, job["progress"]), ("result", job["returnvalue"]),
            ],
            Hint = options.TextOf("lifo") == "true" ? "RPUSH" : "LPUSH",
        };
    }
}
