using System.Net.Sockets;
using System.Threading.Channels;
using Quorate.Gateway.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Redis;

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
    /// <summary>
    /// The limit of unread messages, of unrecorded failures, and of each generation of remembered tasks.
    /// </summary>
    private const int MaxWaiting = 10_000;

    private const int MaxRememberedBytes = 4 << 10;

    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(5);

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

    /// <summary>Returns when the primary has changed.</summary>
    /// <exception cref="SystemFailure">The subscription was refused, or the connection is lost.</exception>
    public async Task ListenAsync(Action subscribed, CancellationToken stop)
    {
        var server = store.Primary.Address;
        using var lost = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var reading = Task.CompletedTask;
        try
        {
            await using var connection = await redis.OpenAsync(
                server, EndPointCollection.TryParse(server)!, subscribes: true);
            var failed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            connection.ConnectionFailed += (_, _) => failed.TrySetResult();
            var subscriber = connection.GetSubscriber();
            var events = await subscriber.SubscribeAsync(RedisChannel.Pattern(names.EventPattern));
            var results = await subscriber.SubscribeAsync(RedisChannel.Pattern(names.ResultPattern));
            reading = Task.WhenAll(ReadAsync(events, OnEvents, lost.Token), ReadAsync(results, OnResult, lost.Token));
            NoteInterruption();
            subscribed();
            _firstAttempt.TrySetResult();
            while (store.Primary.Address == server)
            {
                await Task.WhenAny(failed.Task, Task.Delay(PingInterval, RealTime.Clock, stop));
                stop.ThrowIfCancellationRequested();
                if (failed.Task.IsCompleted)
                {
                    throw new IOException($"{Budget.Unreachable} The connection failed.");
                }

                await subscriber.PingAsync();
            }
        }
        catch (Exception error) when (error is RedisException or IOException or TimeoutException or SocketException)
        {
            throw new SystemFailure(Budget.GapOf($"PSUBSCRIBE at {server}", error));
        }
        finally
        {
            _firstAttempt.TrySetResult();
            await lost.CancelAsync();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void NoteInterruption() => Interlocked.Increment(ref _interruptions);

    private async Task ReadAsync(ChannelMessageQueue queue, Action<ChannelMessage> handle, CancellationToken lost)
    {
        await foreach (var message in queue.WithCancellation(lost))
        {
            if (queue.TryGetCount(out var waiting) && waiting > MaxWaiting)
            {
                NoteInterruption();
                continue;
            }

            handle(message);
        }
    }

    /// <summary>All databases share the channels, so the message only says which key to read.</summary>
    private void OnResult(ChannelMessage message)
    {
        if (CeleryResult.StatusIn(((ReadOnlyMemory<byte>)message.Message).Span) is CeleryResult.Failure or "")
        {
            Offer(new($"{message.Channel}"[names.ResultPrefix.Length..]));
        }
    }

    private void OnEvents(ChannelMessage message)
    {
        var body = CeleryMessage.BodyOf(JobData.Json((byte[]?)message.Message));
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
