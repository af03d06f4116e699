using System.Text;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>What the gateway knows about the workers with one name.</summary>
internal sealed record CeleryWorker(string Name)
{
    /// <summary>The last heartbeat or reply; null if only its mailbox is known.</summary>
    public DateTimeOffset? HeardAt { get; init; }

    /// <summary>Null until the worker has replied.</summary>
    public string[]? Queues { get; init; }

    /// <summary>The names of the functions that it can run; null until it has replied.</summary>
    public HashSet<string>? Registered { get; init; }

    public int? Concurrency { get; init; }

    /// <summary>The processes that have replied to the last call. Several can share a name.</summary>
    public int Replies { get; init; }

    /// <summary>The running tasks in those replies.</summary>
    public JsonElement[] Tasks { get; init; } = [];

    /// <summary>The calls that it has ignored while it sent heartbeats.</summary>
    public int Ignored { get; init; }

    /// <summary>The tasks that it still runs after it has gone offline, and no longer replies; otherwise null.</summary>
    public int? Finishing { get; init; }

    /// <summary>Whether a task event of this worker has arrived.</summary>
    public bool SendsEvents { get; init; }

    /// <summary>Whether it runs, but has never replied in JSON.</summary>
    public bool IsDeaf => Queues is null && Ignored > 1 && Finishing is null;

    public bool MayServe(string queue) => Queues?.Contains(queue) != false;
}

/// <summary>The workers of a Celery application, as of the last call to them.</summary>
/// <param name="Silent">The connected workers that have not replied; null if the call has failed.</param>
internal sealed record CeleryRoster(IReadOnlyList<CeleryWorker> Workers, int? Silent)
{
    public IEnumerable<string> Queues => Workers.SelectMany(worker => worker.Queues ?? []).Distinct();

    /// <summary>The ids of the running tasks.</summary>
    public HashSet<string> Running { get; } =
        [.. Workers.SelectMany(worker => worker.Tasks).Select(task => task.TextOf("id") ?? "")];

    /// <summary>Shortened arguments, as Celery prints them.</summary>
    public static byte[] CallOf(string? args, string? kwargs) => Encoding.UTF8.GetBytes($"{args} {kwargs}".Trim());

    /// <summary>
    /// The member <c>name</c> can be a shadow name, which is free text. <c>type</c> names the function.
    /// </summary>
    public static Job JobOf(JobEntry entry)
    {
        var task = JobData.Json(entry.Member);
        return new(entry, task.TextOf("id") ?? "")
        {
            Name = task.TextOf("type"),
            Arguments = CallOf(task.TextOf("args"), task.TextOf("kwargs")),
            StartedAt = JobData.TimeOf(task.NumberOf("time_start")),
            Details = [("worker", task.TextOf("hostname")), ("pid", task.TextOf("worker_pid"))],
        };
    }

    public static string QueueOf(JsonElement task, CeleryWorker worker, CeleryRoutes routes) =>
        routes.QueueOf(task.Member("delivery_info").TextOf("routing_key"), worker.Queues).Queue;

    /// <summary>
    /// A connected worker that never replies rejects JSON or uses another serializer. One without remote control is
    /// not among the connected workers.
    /// </summary>
    public bool HasOtherSerializer => Silent > 0 && Workers.Any(worker => worker.IsDeaf);

    /// <summary>Whether the queue has workers, and each has sent a task event.</summary>
    public bool HasEvents(string queue)
    {
        var serving = Workers.Where(worker => worker.HeardAt is not null && worker.MayServe(queue)).ToList();
        return serving is not [] && serving.TrueForAll(worker => worker.SendsEvents);
    }

    public CeleryWorker? Find(string? name) => Workers.FirstOrDefault(worker => worker.Name == name);

    /// <returns>The name from an event, unless it can be a shadow name.</returns>
    public string? Registered(string? name) =>
        name is not null && Workers.Any(worker => worker.Registered?.Contains(name) == true) ? name : null;

    public IEnumerable<JsonElement> TasksOf(string queue, CeleryRoutes routes) =>
        Workers.SelectMany(worker => worker.Tasks.Where(task => QueueOf(task, worker, routes) == queue));

    /// <summary>Returns null if any worker that may serve the queue has not replied.</summary>
    public int? CountRunning(string queue, CeleryRoutes routes)
    {
        if (CountOf(queue) is null || Workers.Any(worker => worker.Replies == 0 && worker.MayServe(queue)))
        {
            return null;
        }

        return TasksOf(queue, routes).Count();
    }

    /// <summary>
    /// Returns null if a silent worker may serve the queue. A worker that has lost its connection counts as silent
    /// only for a queue that has no other worker.
    /// </summary>
    public int? CountOf(string queue)
    {
        var silent = Workers.Where(worker => worker is { Replies: 0, Finishing: null }).ToList();
        if (Silent is null || Silent > silent.Count)
        {
            return null;
        }

        var replying = Workers.Where(worker => worker.MayServe(queue)).Sum(worker => worker.Replies);
        var suspects = silent.FindAll(worker => worker.MayServe(queue));
        var mayBeAlive = Silent > 0 || replying == 0 || suspects.Exists(worker => worker.Ignored > 1);
        return suspects is not [] && mayBeAlive ? null : replying;
    }
}
