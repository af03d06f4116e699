using System.Collections.Concurrent;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs.Inspecting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>Follows the workers through their heartbeats, and asks them for their queues and running tasks.</summary>
internal sealed class CeleryWorkers(CeleryMailbox mailbox, TimeProvider time)
{
    private const string Active = "active";
    private const string ActiveQueues = "active_queues";
    private const string Registered = "registered";
    private const string Stats = "stats";

    /// <summary>The calls after which a worker with heartbeats is taken to have no usable remote control.</summary>
    private const int MaxIgnored = 3;

    /// <summary>With more unexplained mailboxes, most are those of killed workers, and none is listed.</summary>
    private const int MaxGuessed = 20;

    /// <summary>After this many calls without a reply, a worker is asked only once in as many calls.</summary>
    private const int MaxUnanswered = 30;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Reuse = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReusePerWorker = TimeSpan.FromMilliseconds(20);

    /// <summary>A worker that does not accept JSON logs an error for each command.</summary>
    private static readonly TimeSpan ReuseIfDeaf = TimeSpan.FromMinutes(10);

    /// <summary>Redis logs each denial.</summary>
    private static readonly TimeSpan ReuseIfDenied = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan HeartbeatLifetime = TimeSpan.FromSeconds(5);

    /// <summary>How long a silent worker stays listed if all connected workers reply, and if they do not.</summary>
    private static readonly TimeSpan DisconnectedLifetime = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan SilentLifetime = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<string, CeleryWorker> _workers = new();
    private Task _lastCall = Task.CompletedTask;
    private long _askedAt;
    private int _unanswered;
    private volatile bool _hasChanged = true;

    public CeleryRoster Current { get; private set; } = new([], null);

    /// <summary>Why the last call has failed; otherwise null.</summary>
    public SystemGap? Gap { get; private set; }

    /// <summary>Killed workers must not keep the places of new ones for <see cref="SilentLifetime"/>.</summary>
    private bool IsFull => _workers.Count > WorkerList.MaxWorkers;

    private TimeSpan Interval
    {
        get
        {
            var workers = Current.Workers;

            // A solo worker that has begun a long task stops its heartbeats, and must be asked again.
            var now = time.GetUtcNow();
            var isRunning = _workers.Values.All(each => now - each.HeardAt < HeartbeatLifetime);
            if (isRunning && workers.Count > 0 && workers.All(each => each is { IsDeaf: true, Ignored: >= MaxIgnored }))
            {
                return ReuseIfDeaf;
            }

            return Gap?.IsDenied == true ? ReuseIfDenied : Reuse + (ReusePerWorker * workers.Count);
        }
    }

    /// <summary>A worker goes offline when its warm shutdown begins, and then finishes its running tasks.</summary>
    /// <param name="running">The number of running tasks in the event.</param>
    /// <returns>Whether a worker has appeared or left.</returns>
    public bool Hear(string name, string type, int running = 0)
    {
        var isKnown = _workers.ContainsKey(name);
        if (!isKnown && IsFull)
        {
            Forget(DisconnectedLifetime);
        }

        var hasLeft = type == "worker-offline";
        Update(name, worker => worker with { HeardAt = time.GetUtcNow(), Finishing = hasLeft ? running : null });
        if (type == "worker-online")
        {
            Update(name, worker => worker with { Registered = null });
        }

        var hasChanged = hasLeft || isKnown != _workers.ContainsKey(name);
        _hasChanged |= hasChanged;
        return hasChanged;
    }

    /// <summary>A task event adds no worker, because it can follow the worker's last heartbeat.</summary>
    /// <param name="hasEnded">Whether the event ends a run of a task.</param>
    public void NoteTaskEvent(string name, bool hasEnded)
    {
        if (_workers.GetValueOrDefault(name) is not { } known)
        {
            return;
        }

        if (hasEnded && known.Finishing > 0)
        {
            Update(name, worker => worker with { Finishing = worker.Finishing - 1 });
        }
        else if (!known.SendsEvents)
        {
            Update(name, worker => worker with { SendsEvents = true });
        }
    }

    /// <summary>Updates <see cref="Current"/>, unless that is recent. A failure makes every worker silent.</summary>
    /// <param name="isForced">Whether a recent call is not enough, provided that all workers reply.</param>
    public Task ReadAsync(bool isForced = false) => InTurnAsync(async () =>
    {
        var age = time.GetElapsedTime(_askedAt);
        if (age < Interval && !(_hasChanged && age > Reuse) && !(isForced && Current.Silent == 0))
        {
            return Current;
        }

        _hasChanged = false;
        int? silent = null;
        try
        {
            silent = await AskAsync();
            Gap = null;
        }
        catch (SystemFailure failure)
        {
            Gap = failure.Gap with { Request = $"Asking Celery's workers: {failure.Gap.Request}" };
            Record([]);

            // The workers were not asked, so they have ignored nothing.
            _workers.Keys.ToList().ForEach(name => Update(name, worker => worker with { Ignored = 0 }));
        }

        _askedAt = time.GetTimestamp();
        var present = _workers.Values.Where(worker => worker.Finishing != 0);
        Current = new([.. present.OrderBy(worker => worker.Name, StringComparer.Ordinal)], silent);
        return Current;
    });

    public Task<WorkerReplies> RevokeAsync(string[] ids, TimeSpan patience) =>
        InTurnAsync(() => mailbox.CallAsync([("revoke", new { task_id = ids })], null, patience));

    /// <returns>The number of connected workers that have not replied.</returns>
    private async Task<int> AskAsync()
    {
        // A worker that has left is removed only now. Otherwise its reply to the previous call could add it again.
        foreach (var gone in _workers.Values.Where(worker => worker.Finishing == 0))
        {
            _workers.TryRemove(gone.Name, out _);
        }

        var listeners = mailbox.Listeners;

        // With 'safe', a worker returns shortened arguments.
        var call = await mailbox.CallAsync(
            [(ActiveQueues, new { }), (Active, new { safe = true })], Destination(), Patience, Current.Silent ?? 0);
        Learn(call.Replies);
        var replies = call.To(Active).FindAll(reply => reply.Value.ValueKind == JsonValueKind.Array);
        Record(replies);
        var silent = Math.Max(0, call.Listeners - replies.Count);
        var isStuck = silent > 0 && call.Listeners == listeners && !call.Replies.Exists(reply => reply.IsLate);
        _unanswered = isStuck ? _unanswered + 1 : 0;
        Forget(silent > 0 && !IsFull ? SilentLifetime : DisconnectedLifetime);

        // A solo worker can have been busy since before this gateway started.
        var unheard = call.Mailboxes.FindAll(name => !_workers.ContainsKey(name));
        if (silent > 0 && unheard.Count <= MaxGuessed + silent)
        {
            unheard.ForEach(name => Update(name, worker => worker));
        }

        var strangers = _workers.Values.Where(worker => worker is { Replies: > 0, Registered: null, Finishing: null });
        string[] names = [.. strangers.Select(worker => worker.Name)];
        if (names is not [])
        {
            var described = await mailbox.CallAsync([(Registered, new { }), (Stats, new { })], names, Patience);
            Learn(described.Replies);
        }

        return silent;
    }

    /// <summary>
    /// A busy solo worker later replies to all waiting commands in one burst, so few may be addressed to it.
    /// </summary>
    /// <returns>Null for all workers. Celery reads an empty list in the same way.</returns>
    private string[]? Destination()
    {
        if (_unanswered < MaxUnanswered || _unanswered % MaxUnanswered == 0)
        {
            return null;
        }

        var now = time.GetUtcNow();
        var awake = _workers.Values.Where(worker => worker.Replies > 0 || now - worker.HeardAt < HeartbeatLifetime);
        return ["", .. awake.Select(worker => worker.Name)];
    }

    /// <summary>Keeps the facts that also hold if their reply is late.</summary>
    private void Learn(List<WorkerReply> replies)
    {
        foreach (var alike in replies.GroupBy(reply => (reply.Worker, reply.Method)))
        {
            var values = alike.SelectMany(reply => reply.Value.Elements()).ToList();
            var queues = values.Select(each => each.TextOf("name")).OfType<string>().Distinct();

            // A name can be followed by options, as in "send [rate_limit=1/s]".
            var functions = values.Select(each => $"{each.AsText()}".Split(" [")[0]);
            var concurrency = alike.First().Value.Member("pool").NumberOf("max-concurrency");
            Update(alike.Key.Worker, worker => alike.Key.Method switch
            {
                ActiveQueues => worker with { Queues = [.. queues] },
                Registered => worker with { Registered = [.. functions] },
                Stats => worker with { Concurrency = (int?)concurrency },
                _ => worker,
            });
        }
    }

    private void Record(List<WorkerReply> replies)
    {
        var now = time.GetUtcNow();
        var byWorker = replies.ToLookup(reply => reply.Worker, reply => reply.Value.Elements());
        foreach (var name in byWorker.Select(each => each.Key).Union(_workers.Keys))
        {
            var count = byWorker[name].Count();
            JsonElement[] tasks = [.. byWorker[name].SelectMany(each => each).Take(WorkerList.MaxJobs)];
            Update(name, worker => worker with
            {
                Replies = count,
                Tasks = tasks,
                HeardAt = count > 0 ? now : worker.HeardAt,
                Ignored = count == 0 && now - worker.HeardAt < HeartbeatLifetime ? worker.Ignored + 1 : 0,
            });
        }
    }

    private void Forget(TimeSpan lifetime)
    {
        var oldest = time.GetUtcNow() - lifetime;
        foreach (var worker in _workers.Values.Where(worker => !(worker.HeardAt > oldest)))
        {
            _workers.TryRemove(worker.Name, out _);
        }
    }

    private void Update(string name, Func<CeleryWorker, CeleryWorker> change)
    {
        // One more than the limit shows that the limit is reached.
        if (_workers.ContainsKey(name) || !IsFull)
        {
            _workers.AddOrUpdate(name, _ => change(new(name)), (_, worker) => change(worker));
        }
    }

    private async Task<T> InTurnAsync<T>(Func<Task<T>> call)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Interlocked.Exchange(ref _lastCall, done.Task);
        try
        {
            return await call();
        }
        finally
        {
            done.SetResult();
        }
    }
}
