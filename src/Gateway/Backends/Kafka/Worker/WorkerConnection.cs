using System.Collections.Concurrent;
using Confluent.Kafka;
using Quorate.Engines.Connections;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>The gateway's end of the pipe to one worker. It matches results to calls, and kills a worker that hangs.</summary>
/// <remarks>The limits count timer ticks, so a pause of the gateway itself does not count against the worker.</remarks>
internal sealed class WorkerConnection(IWorkerHost host, TimeProvider time)
{
    public const int MaxSilentSeconds = 10;
    public const int MaxOverdueSeconds = 30;

    private const int MaxStartSeconds = 30;
    private const int MaxCalls = 4096;

    // Only its own thread writes to the pipe, because a write to a frozen worker blocks. The limit on calls bounds the queue.
    private readonly BlockingCollection<Frame?> _outbox = [];
    private readonly ConcurrentDictionary<long, Pending> _pending = new();
    private long _lastId;
    private int _silentSeconds;
    private volatile bool _isReady;
    private volatile string? _killedBecause;
    private volatile string? _end;

    public bool IsSilent => _silentSeconds > 2;

    public bool WasKilled => _killedBecause is not null;

    /// <summary>Blocks until the worker has ended.</summary>
    /// <returns>Why it ended.</returns>
    public string Run(Action ready)
    {
        _ = KafkaConnection.Blocking(WriteAll);
        using (time.CreateTimer(_ => Tick(), null, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1)))
        {
            ReadAll(ready);
        }

        _outbox.Add(null);
        var exit = host.Reap();
        _end = $"The Kafka client process {_killedBecause ?? exit}";
        _pending.Values.ToList().ForEach(call => call.Result.TrySetResult(null));
        return _end;
    }

    /// <summary>Queues the call before it returns.</summary>
    /// <exception cref="KafkaException">The call failed in the worker.</exception>
    /// <exception cref="IOException">The worker ended, so the outcome is unknown, or it has too many calls.</exception>
    public async Task<byte[]> CallAsync(Frame call, CancellationToken cancel)
    {
        var (id, pending) = (Interlocked.Increment(ref _lastId), new Pending(call.Type));
        _pending[id] = _pending.Count < MaxCalls ? pending : throw new IOException($"The Kafka client process already has {MaxCalls} requests in flight.");
        Send(call with { Id = id });
        try
        {
            var response = (_end is null ? await pending.Result.Task.WaitAsync(cancel) : null) ?? throw new IOException(_end);
            return response.Kind == FrameKind.Result ? response.Body : throw new KafkaException(PipeJson.Read<Error>(response.Body));
        }
        catch (OperationCanceledException)
        {
            pending.IsAbandoned = true;
            Send(new(FrameKind.Cancel, id));
            throw;
        }
    }

    public void Send(Frame frame) => _outbox.Add(frame);

    public void Kill(string because)
    {
        _killedBecause ??= because;
        host.Kill();
    }

    private void ReadAll(Action ready)
    {
        try
        {
            var reader = new BinaryReader(new BufferedStream(host.Results));
            Frame.ReadGreeting(reader);
            (_silentSeconds, _isReady) = (0, true);
            ready();
            while (true)
            {
                var frame = Frame.Read(reader);
                _silentSeconds = 0;
                if (_pending.TryRemove(frame.Id, out var call))
                {
                    call.Result.TrySetResult(frame);
                }
            }
        }
        catch (Exception error) when (error is IOException or FormatException or OperationCanceledException)
        {
            // The host knows the reason.
        }
    }

    private bool WriteAll()
    {
        try
        {
            using var writer = new BinaryWriter(new BufferedStream(host.Calls));
            while (_outbox.Take() is { } frame)
            {
                frame.Write(writer);
            }

            return true;
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            return false;
        }
    }

    private void Tick()
    {
        var limit = _isReady ? MaxSilentSeconds : MaxStartSeconds;
        if (Interlocked.Increment(ref _silentSeconds) > limit)
        {
            Kill($"did not respond for {limit} s and was killed.");
        }
        else if (_pending.Values.FirstOrDefault(call => call.IsAbandoned && ++call.OverdueSeconds > MaxOverdueSeconds) is { } stuck)
        {
            Kill($"hung in {stuck.Type.Split('.')[^1]} and was killed.");
        }

        Send(new(FrameKind.Ping));
    }

    private sealed class Pending(string type)
    {
        public string Type => type;

        /// <summary>Null if the worker ended.</summary>
        public TaskCompletionSource<Frame?> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsAbandoned { get; set; }

        public int OverdueSeconds { get; set; }
    }
}
