using System.IO.Compression;
using System.Text.RegularExpressions;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Celery's Redis transport. The bindings of each exchange name its queues, and a queue has one list for each priority. A worker keeps the messages that
/// it has received in the hash <c>unacked</c>, and holds a delayed task there until it is due. The broker records no workers, active or failed tasks.
/// A <see cref="CeleryWatch"/> adds them.
/// </summary>
internal sealed partial class CeleryLibrary(JobStore store, string prefix) : IJobLibrary
{
    private const string Separator = CeleryBinding.DefaultSeparator;
    private const int Priorities = 10;

    /// <summary>An exchange with this many bindings is read in pages.</summary>
    private const int FewBindings = 100;

    private static readonly string[] Fixed = ["unacked", "unacked_index", "unacked_mutex"];

    /// <summary>All other headers are options.</summary>
    private static readonly string[] OfOneRun =
        ["lang", "task", "id", "root_id", "parent_id", "retries", "origin", "argsrepr", "kwargsrepr"];

    private readonly string _bindings = prefix + "_kombu.binding.";

    private readonly JobSet[] _unacked =
    [
        new(JobStates.Delayed, prefix + "unacked", JobSetKind.Hash) { IsShared = true },
        new(JobStates.Reserved, prefix + "unacked", JobSetKind.Hash) { IsShared = true, HasDueTimes = true },
    ];

    private volatile Installation _known = new([], [], []);

    /// <summary>An application without the default queue has no binding with a fixed name, but has these keys together.</summary>
    private volatile bool _hasUnacked;

    public string Name => JobLibraries.Celery;

    public string Title => "Celery";

    public IEnumerable<string> Patterns => [KeyPattern.Starting(_bindings)];

    public IEnumerable<string> Registries => [_bindings + "celery"];

    public IReadOnlyList<JobSet> SharedSets => _known.Bindings is [] ? [] : _unacked;

    public bool HasIds => false;

    public bool HasReadyTimes => false;

    public string Prefix => prefix;

    /// <summary>Null unless the connection string allows <c>watch-celery</c>, and names this prefix.</summary>
    public CeleryWatch? Watch { get; set; }

    public string Script => CeleryFailedTasks.Script;

    public IJobInspector Inspector => new CeleryInspector(Watch);

    public IJobEditor Editor { get; } = new CeleryEditor();

    public string PayloadMember => "body";

    private string[] UnackedKeys => [prefix + "unacked", prefix + "unacked_index"];

    public async Task<IReadOnlyCollection<string>> RecognizeAsync(IReadOnlySet<string> found)
    {
        _hasUnacked |= UnackedKeys.All(found.Contains);
        var known = await ReadBindingsAsync(found);
        _known = known;
        if (Watch is null)
        {
            return known.Separators.Keys;
        }

        Watch.Routes.Bindings = known.Bindings;
        return [.. known.Separators.Keys.Union(Watch.Queues)];
    }

    /// <summary>The lists of all queues that have a binding, in a known exchange or in one of these keys.</summary>
    public async Task<IEnumerable<JobSet>> ReadySetsAsync(IEnumerable<string> found) =>
        (await ReadBindingsAsync(found)).Lists.Select(ReadySet);

    public Task RefreshAsync(IReadOnlyCollection<string> queues) =>
        Watch is { IsStarted: true } ? Watch.Workers.ReadAsync() : Task.CompletedTask;

    public JobLayout LayoutOf(string queue)
    {
        var lists = ListsOf(queue, _known.Separators.GetValueOrDefault(queue, Separator));
        var ready = lists.Select(ReadySet);
        var layout = new JobLayout($"{prefix}celery:{queue}", queue, prefix, [.. ready, .. _unacked]);
        return Watch?.AddTo(layout) ?? layout;
    }

    public string? ConsequenceOf(string action, string state) => (action, state) switch
    {
        (SystemActions.DeleteJobs, JobStates.Ready) =>
            "As after a purge, the result of a deleted task stays pending, and its chain or chord does not continue.",
        (SystemActions.DeleteJobs, JobStates.Failed) => CeleryFailedTasks.DismissalConsequence,
        (SystemActions.RetryJobs, _) => CeleryFailedTasks.RetryConsequence,
        _ => null,
    };

    public bool Owns(string key)
    {
        if (JobData.After(key, prefix) is not { } name)
        {
            return false;
        }

        var isRecognized = _known.Bindings is not [] || _hasUnacked;
        return CeleryNames.IsOwn(name) || (isRecognized && (_known.Lists.Contains(key) || IsBookkeeping(name)));
    }

    /// <summary>A task names its route. The list is a queue if the route leads to it, or if the route's bindings are not all known.</summary>
    public bool OwnsList(string key, byte[] next, bool isPrefixGuessed)
    {
        var route = JobData.Json(next).Member("properties").Member("delivery_info");
        var exchange = route.TextOf("exchange");
        var known = _known;
        var isUnrouted = !string.IsNullOrEmpty(exchange) && !known.Bindings.Exists(binding => binding.Exchange == exchange);
        var isAddressed = route.TextOf("routing_key") is { Length: > 0 } queue && ListsOf(queue, Separator).Contains(key);
        return IsJobFor(key, next) && (isAddressed || (isUnrouted && !isPrefixGuessed) || known.Bindings.Count > JobSite.MaxQueues);
    }

    /// <summary>A worker exits when it receives a message without these properties.</summary>
    public bool IsJobFor(string key, byte[] value)
    {
        var message = JobData.Json(value);
        var properties = message.Member("properties");
        return JobData.After(key, prefix) is { } name && !IsBookkeeping(name)
            && message.Member("body").ValueKind == JsonValueKind.String && properties.TextOf("delivery_tag") is not null
            && properties.Member("delivery_info").ValueKind == JsonValueKind.Object
            && (message.Member("headers").TextOf("task") ?? JobData.Json(JobData.FromBase64(message.TextOf("body"))).TextOf("task"))
                is not null;
    }

    /// <summary>Channels are shared by all databases, so the name alone identifies those for remote control, events and results.</summary>
    public bool OwnsChannel(string channel) => OwnChannel().IsMatch(channel)
        || (JobData.After(channel, prefix) is { } name && FanoutChannel().Match(name) is { Success: true } fanout
            && _known.Bindings.Exists(binding => binding.Exchange == fanout.Groups[1].Value));

    public bool IsLock(string key) => key == prefix + "unacked_mutex";

    /// <summary>By default, each queue is bound to an exchange of the same name.</summary>
    public IEnumerable<string> CluesFor(string key, bool isThorough) => JobData.After(key, prefix) is not { } name ? []
        : key.StartsWith(_bindings, StringComparison.Ordinal) ? [key]
        : Fixed.Contains(name) ? [.. Registries, .. UnackedKeys]
        : isThorough || name == "celery" || name.Contains(Separator, StringComparison.Ordinal) ? [_bindings + name.Split(Separator)[0], .. Registries]
        : [];

    public async Task<List<JobEntry>> AskForAsync(JobSet set)
    {
        await Watch!.Workers.ReadAsync();
        var tasks = Watch.Workers.Current.TasksOf(set.Key, Watch.Routes);
        return [.. tasks.Select(task => new JobEntry(set, task.AsBytes()))];
    }

    public async Task<int> CountFittingAsync(List<JobEntry> entries, int maxBytes)
    {
        if (!entries.Exists(entry => entry.Set.HasIds))
        {
            return entries.Count;
        }

        return await Watch!.Failed.CountFittingAsync(entries, maxBytes);
    }

    public async Task<List<Job>> ReadAsync(IReadOnlyList<JobEntry> entries, JobDepth depth)
    {
        var ids = entries.Where(entry => entry.Set.HasIds).ToList();
        var failed = new Queue<Job>(ids is [] ? [] : await Watch!.Failed.ReadAsync(ids));
        var asked = entries.Where(entry => entry.Set.IsAsked).ToList();
        var running = new Queue<Job>(asked is [] ? [] : await CeleryRunningTasks.ReadAsync(Watch!, asked));
        return [.. entries.Select(Decode)];

        Job Decode(JobEntry entry) => entry.Set switch
        {
            { HasIds: true } => failed.Dequeue(),
            { IsAsked: true } => running.Dequeue(),
            _ => JobOf(entry, depth),
        };
    }

    /// <summary>A message has no error. The result of a task has it while the task waits for a retry.</summary>
    public async Task<Dictionary<string, string?>> ErrorsOfAsync(IEnumerable<string> ids)
    {
        if (Watch is not { IsStarted: true })
        {
            return [];
        }

        return await Watch.Results.ReadAsync([.. ids]).ToDictionaryAsync(each => each.Item1, each => each.Item2.Error);
    }

    /// <summary>Without <c>acks_late</c>, a running task is no longer in the broker.</summary>
    public Task<List<string?>> StatesOfAsync(List<(JobLayout Queue, string Id)> jobs) => Task.FromResult(
        jobs.ConvertAll(job => Watch?.Workers.Current.Running.Contains(job.Id) == true ? JobStates.Active : null));

    public RedisValue DataOf(Job job) => job.State == JobStates.Failed ? CeleryFailedTasks.RetryOf(job) : job.Hint;

    /// <summary>The third part of a body has the signatures that run after the task.</summary>
    public string? LossOf(Job job)
    {
        var workflow = PythonJson.Parse(job.Arguments).Elements().ElementAtOrDefault(2);

        // A chain is stored with its last task first.
        var chain = Enumerable.Reverse(workflow.Member("chain").Elements());
        var successors = chain.Concat(workflow.Member("callbacks").Elements()).Append(workflow.Member("chord"));
        var names = successors.Select(signature => signature.TextOf("task")).OfType<string>().ToList();
        return names is []
            ? null
            : $"These tasks follow it, and do not run: {JobData.Cut(string.Join(", ", names), Job.ListedBytes)}.";
    }

    public Task<QueueRemains> RemainsOfAsync(JobLayout layout) => Task.FromResult(new QueueRemains(
        "A worker or producer that starts declares the queue again. A running producer does not, and can lose the tasks "
        + "that it routes through an exchange. The gateway does not know the schedules of Celery beat.")
    {
        Members =
        [
            .. _known.Bindings.Where(binding => binding.Queue == layout.Queue)
                .Select(binding => (_bindings + binding.Exchange, binding.Text)),
        ],
    });

    public string[] ActionsOf(string state) => (state, Watch) switch
    {
        (JobStates.Ready, null) => [SystemActions.DeleteJobs],
        (_, null) => [],
        (JobStates.Ready, _) => [SystemActions.RevokeJobs, SystemActions.DeleteJobs],
        (JobStates.Failed, _) => [SystemActions.RetryJobs, SystemActions.DeleteJobs],
        _ => [SystemActions.RevokeJobs],
    };

    [GeneratedRegex(@"celery\.pidbox|/[0-9]+\.celeryev|celery-task(set)?-meta-")]
    private static partial Regex OwnChannel();

    /// <summary>The channel of a broadcast queue: the database, the exchange, and optionally a routing key.</summary>
    [GeneratedRegex(@"^/[0-9]+\.([^/]+)")]
    private static partial Regex FanoutChannel();

    private static JobSet ReadySet(string key) => new(JobStates.Ready, key, JobSetKind.List, IsReversed: true);

    private static bool IsBookkeeping(string name) => Fixed.Contains(name) || name.StartsWith("_kombu.", StringComparison.Ordinal)
        || name.StartsWith("celery-task", StringComparison.Ordinal)
        || name.Contains(".celery.pidbox", StringComparison.Ordinal) || CeleryNames.IsOwn(name);

    /// <summary>Adds the signatures in the third part of a body, under the names that <c>apply_async</c> has for them.</summary>
    private static void AddWorkflow(Dictionary<string, JsonElement> options, byte[]? body)
    {
        var workflow = JobData.Json(body).Elements().ElementAtOrDefault(2);
        foreach (var (member, option) in new[] { ("callbacks", "link"), ("errbacks", "link_error"), ("chain", "chain"), ("chord", "chord") })
        {
            var signatures = workflow.Member(member);
            if (signatures.ValueKind == JsonValueKind.Object || signatures.Elements() is not [])
            {
                options[option] = signatures;
            }
        }
    }

    private async Task<Installation> ReadBindingsAsync(IEnumerable<string> found)
    {
        // Remote control and events use temporary queues, which hold no tasks.
        var exchanges = found.Select(key => JobData.After(key, _bindings)).OfType<string>()
            .Where(exchange => exchange != "celeryev" && !exchange.EndsWith(".pidbox", StringComparison.Ordinal));
        var bindings = new List<CeleryBinding>();
        var replies = await store.ReadEachAsync(
            _known.Bindings.Select(binding => binding.Exchange).Union(exchanges),
            exchange => [["SRANDMEMBER", _bindings + exchange, FewBindings]]);
        foreach (var (exchange, reply) in replies)
        {
            var some = JobData.Strings(reply[0]);
            var all = some.Length < FewBindings ? [.. some] : await store.MembersAsync(_bindings + exchange);
            bindings.AddRange(all.Select(text => CeleryBinding.Parse(exchange, text) with { Text = text }));
        }

        var queues = bindings.DistinctBy(binding => binding.Queue).ToDictionary(binding => binding.Queue, binding => binding.Separator);
        return new(bindings, queues, [.. queues.SelectMany(queue => ListsOf(queue.Key, queue.Value))]);
    }

    private IEnumerable<string> ListsOf(string queue, string separator) =>
        Enumerable.Range(0, Priorities).Select(priority => priority == 0 ? prefix + queue : $"{prefix}{queue}{separator}{priority}");

    /// <summary>.NET has no decoder for bzip2, LZMA or Zstandard.</summary>
    private static Func<byte[], byte[]?>? DecompressorOf(string? compression) => compression switch
    {
        "application/x-gzip" => JobData.Inflate,
        "application/x-brotli" => body => JobData.Decompress(new BrotliStream(new MemoryStream(body), CompressionMode.Decompress)),
        _ => null,
    };

    private string StateOf(JobEntry entry, string id, DateTimeOffset? eta)
    {
        if (entry.Set.Kind == JobSetKind.List)
        {
            return JobStates.Ready;
        }

        if (eta > store.Time.GetUtcNow())
        {
            return JobStates.Delayed;
        }

        // With acks_late, a task stays unacknowledged while it runs.
        return Watch?.Workers.Current.Running.Contains(id) == true ? JobStates.Active : JobStates.Reserved;
    }

    private Job JobOf(JobEntry entry, JobDepth depth)
    {
        // An unacknowledged entry is the message, its exchange and its routing key.
        var value = JobData.Json(entry.Member);
        var (message, exchange, route) = value.Elements() is [var first, var second, var third]
            ? (first, second.AsText(), third.AsText())
            : (value, null, null);
        var (headers, properties) = (message.Member("headers"), message.Member("properties"));
        var cut = entry.Cuts?.GetValueOrDefault("body");
        var encoded = cut is null
            ? message.TextOf("body")
            : System.Text.Encoding.UTF8.GetString(cut.Head, 1, (cut.Head.Length - 1) / 4 * 4);
        var body = properties.TextOf("body_encoding") == "base64"
            ? JobData.FromBase64(encoded)
            : cut?.Head ?? message.Member("body").AsBytes();
        var decompress = DecompressorOf(headers.TextOf("compression"));

        // Version 1 of the task protocol has these fields in the body.
        var task = headers.TextOf("id") is null ? JobData.Json(decompress?.Invoke(body ?? []) ?? body) : headers;
        if ((task.TextOf("id") ?? (cut is null ? properties.TextOf("delivery_tag") : null)) is not { } id)
        {
            return Job.Unknown(entry);
        }

        var options = depth == JobDepth.Full ? headers.MembersExcept(OfOneRun) : [];
        if (depth == JobDepth.Full && properties.NumberOf("priority") > 0)
        {
            options["priority"] = properties.Member("priority");
        }

        if (depth == JobDepth.Full)
        {
            AddWorkflow(options, decompress?.Invoke(body ?? []) ?? body);
        }

        var eta = JobData.TimeOf(task.TextOf("eta"));
        return new(entry, id)
        {
            State = StateOf(entry, id, eta),
            Queue = string.IsNullOrEmpty(exchange) ? route
                : _known.Bindings.Where(each => each.Exchange == exchange).MaxBy(each => each.Fit(route))?.Queue,
            Name = task.TextOf("task"),
            Arguments = body ?? [],
            Decompress = decompress,
            CutBytes = (cut?.Bytes - 2) / 4 * 3,
            Options = options,
            Attempts = task.NumberOf("retries"),
            Failing = task.NumberOf("retries") is > 0 and var retries ? new(id, retries, null) : null,
            RunAt = eta,
            Details =
            [
                ("args", headers.TextOf("argsrepr")), ("kwargs", headers.TextOf("kwargsrepr")), ("contentType", message.TextOf("content-type")),
                ("eta", task.TextOf("eta")), ("priority", properties.TextOf("priority")), ("parent", task.TextOf("parent_id")),
                ("origin", task.TextOf("origin")), ("compression", headers.TextOf("compression")),
                ("group", headers.TextOf("group")),
            ],
        };
    }

    private sealed record Installation(
        List<CeleryBinding> Bindings, Dictionary<string, string> Separators, HashSet<string> Lists);
}
