using System.Net.Sockets;
using System.Threading.Channels;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>A task that may have failed.</summary>
/// <param name="Failed">The event <c>task-failed</c>; undefined if only its result was announced.</param>
/// <param name="Received">The event <c>task-received</c>; undefined if this gateway has not seen it.</param>
/// <param name="SentTo">The queue in the event <c>task-sent</c>.</param>
internal sealed record FailureHint(
    string Id, JsonElement Failed = default, JsonElement Received = default, string? SentTo = null);

/// <summary>
/// Subscribes to Celery's events, and to the results that its Redis backend publishes as it stores them.
/// </summary>
/// <param name="workersChanged">Called when a worker appears or leaves.</param>
internal sealed class CeleryListener(
    RedisServers redis, JobStore store, CeleryNames names, CeleryWorkers workers, Action workersChanged)
{
    /// <summary>The limit of unrecorded failures, and of each generation of remembered tasks.</summary>
    private const int MaxWaiting = 10_000;

    private const int MaxRememberedBytes = 4 << 10;

    private const int AmpleTermMs = 2000;

    private readonly Channel<FailureHint> _hints = Channel.CreateBounded<FailureHint>(MaxWaiting);
    private readonly TaskCompletionSource _firstAttempt = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Dictionary<string, FailureHint> _unfinished = [];
    private Dictionary<string, FailureHint> _older = [];
    private int _interruptions;

    /// <summary>Ends with the first subscription or its failure. A scan that begins afterwards leaves no gap.</summary>
    public Task FirstAttempt => _firstAttempt.Task;

    public ChannelReader<FailureHint> Hints => _hints.Reader;

    /// <summary>Changes whenever messages can have been missed.</summary>
    public int Interruptions => Volatile.Read(ref _interruptions);

    /// <summary>Returns when the primary has changed, or its memory calls for another subscription.</summary>
    /// <exception cref="SystemFailure">The subscription was refused, or the connection is lost.</exception>
    public async Task ListenAsync(Func<RedisMemory> memory, Action subscribed, CancellationToken stop)
    {
        var server = store.Primary.Address;

        // Celery shortens the values in an event, but publishes each result whole.
        var isAmple = memory().IsAmple;
        string[] patterns = isAmple ? [names.EventPattern, names.ResultPattern] : [names.EventPattern];
        var lease = new LeasedSubscription(redis.Address, ["PSUBSCRIBE", .. patterns], names.Own + "lease")
        {
            TermMs = isAmple ? AmpleTermMs : LeasedSubscription.ShortTermMs,
            Received = OnMessage,
            IsWanted = () => store.Primary.Address == server && memory().IsAmple == isAmple && !memory().IsScarce,
            Subscribed = () =>
            {
                NoteInterruption();
                subscribed();
                _firstAttempt.TrySetResult();
            },
        };
        try
        {
            await lease.RunAsync(server, redis.Deadlines, stop);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or SocketException)
        {
            throw new SystemFailure(Budget.GapOf($"PSUBSCRIBE at {server}", error));
        }
        finally
        {
            _firstAttempt.TrySetResult();
        }
    }

    public void NoteInterruption() => Interlocked.Increment(ref _interruptions);

    private void OnMessage(string channel, byte[] message)
    {
        if (JobData.After(channel, names.ResultPrefix) is not { } id)
        {
            OnEvents(message);
        }
        else if (CeleryResult.StatusIn(message) is CeleryResult.Failure or "")
        {
            // All databases share the channels, so the message only says which key to read.
            Offer(new(id));
        }
    }

    private void OnEvents(byte[] message)
    {
        var body = CeleryMessage.BodyOf(JobData.Json(message));
        foreach (var each in body.ValueKind == JsonValueKind.Array ? body.Elements() : [body])
        {
            var type = each.TextOf("type") ?? "";
            if (type.StartsWith("task-", StringComparison.Ordinal) && each.TextOf("uuid") is { } id)
            {
                OnTask(type, id, each);
            }
            else if (type.StartsWith("worker-", StringComparison.Ordinal) && each.TextOf("hostname") is { } worker)
            {
                OnWorker(type, worker, (int)each.NumberOf("active").GetValueOrDefault());
            }
        }
    }

    private void OnWorker(string type, string worker, int running)
    {
        var hasChanged = workers.Hear(worker, type, running);
        if (hasChanged)
        {
            workersChanged();
        }
    }

    private void OnTask(string type, string id, JsonElement task)
    {
        // A producer sends task-sent, whether or not the workers send events.
        if (type != "task-sent" && task.TextOf("hostname") is { } worker)
        {
            workers.NoteTaskEvent(worker, hasEnded: type is "task-succeeded" or "task-failed" or "task-retried");
        }

        var known = _unfinished.GetValueOrDefault(id) ?? _older.GetValueOrDefault(id) ?? new(id);
        switch (type)
        {
            case "task-sent":
                Remember(known with { SentTo = task.TextOf("queue") });
                break;
            case "task-received" when task.AsBytes() is { Length: <= MaxRememberedBytes } bytes:
                // The copy does not keep the other events of its message in memory.
                Remember(known with { Received = JobData.Json(bytes) });
                break;
            case "task-failed":
                Offer(known with { Failed = task });
                _unfinished.Remove(id);
                break;
            case "task-succeeded" or "task-revoked":
                _unfinished.Remove(id);
                break;
        }
    }

    private void Remember(FailureHint task)
    {
        if (_unfinished.Count >= MaxWaiting)
        {
            _older = _unfinished;
            _unfinished = [];
        }

        _unfinished[task.Id] = task;
    }

    private void Offer(FailureHint hint)
    {
        var isQueued = _hints.Writer.TryWrite(hint);
        if (!isQueued)
        {
            NoteInterruption();
        }
    }
}
