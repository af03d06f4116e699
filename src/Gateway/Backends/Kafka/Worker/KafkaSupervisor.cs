using System.Diagnostics;
using Quorate.Engines.Connections;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>
/// Runs one worker for all attached Kafka systems, because the native client can abort its process.
/// <code>
///   gateway: rows, plans, limits                               child process: librdkafka
///   KafkaClient ──▶ WorkerConnection ══ stdin, stdout ══▶ KafkaWorker ──▶ KafkaSession ──▶ brokers
/// </code>
/// A crash does not say which Kafka caused it. If the worker keeps failing, half of the clients therefore move to a
/// further supervisor. That repeats until the Kafka that crashes its client has a worker of its own.
/// </summary>
/// <param name="command">Returns null if this host cannot start a child process.</param>
internal sealed partial class KafkaSupervisor(Func<ProcessStartInfo?> command, TimeProvider time, ILogger<KafkaSupervisor> log) : IDisposable
{
    /// <summary>After this many failures of a child that has never started, the worker runs in process.</summary>
    private const int MaxFailedStarts = 3;

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    /// <summary>A worker that has run this long resets the backoff.</summary>
    private static readonly TimeSpan Stable = TimeSpan.FromMinutes(1);

    /// <summary>How long an unused worker stays. A connection test is usually followed by attaching the system.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly List<Action> _clients = [];

    /// <summary>The clients that have moved away, each with its supervisor.</summary>
    private readonly Dictionary<Action, KafkaSupervisor> _moved = [];

    // All null while no worker runs or waits for its restart.
    private TaskCompletionSource<WorkerConnection>? _ready;
    private CancellationTokenSource? _stop;

    private ITimer? _idle;
    private int _failedStarts;
    private bool _hasStarted;
    private bool _isDisposed;

    /// <summary>The id of the child process; null if there is none.</summary>
    public int? ProcessId { get; private set; }

    /// <param name="changed">Called when the worker has failed, and when it has restarted.</param>
    public void Attach(Action changed)
    {
        lock (_gate)
        {
            _clients.Add(changed);
            if (_stop is null && !_isDisposed)
            {
                (_ready, _stop) = (new(TaskCreationOptions.RunContinuationsAsynchronously), new());
                var stop = _stop.Token;
                using (ExecutionContext.SuppressFlow())
                {
                    _ = KafkaConnection.Blocking(() => Supervise(stop));
                }
            }
        }
    }

    public void Detach(Action changed)
    {
        lock (_gate)
        {
            if (_moved.Remove(changed, out var other))
            {
                other.Detach(changed);
                if (!_moved.ContainsValue(other))
                {
                    other.Dispose();
                }

                return;
            }

            _clients.Remove(changed);
            _idle?.Dispose();
            _idle = _isDisposed ? null : time.CreateTimer(_ => StopIfUnused(), null, Linger, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Waits for the first start. Between a failure and the restart, it fails immediately.</summary>
    /// <exception cref="IOException">The worker has failed.</exception>
    public Task<WorkerConnection> ConnectAsync() => _ready?.Task ?? Task.FromException<WorkerConnection>(new IOException("The Kafka client has stopped."));

    /// <summary>The supervisor whose worker serves a client now.</summary>
    /// <param name="changed">As in <see cref="Attach"/>.</param>
    public KafkaSupervisor Serving(Action changed)
    {
        lock (_gate)
        {
            return _moved.GetValueOrDefault(changed)?.Serving(changed) ?? this;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _idle?.Dispose();
            _clients.Clear();
            foreach (var other in _moved.Values)
            {
                other.Dispose();
            }

            StopIfUnused();
        }
    }

    private void StopIfUnused()
    {
        lock (_gate)
        {
            if (_clients.Count == 0)
            {
                _stop?.Cancel();
                _ready?.TrySetCanceled();
                (_ready, _stop) = (null, null);
            }
        }
    }

    private bool Supervise(CancellationToken stop)
    {
        for (var failures = 0; !stop.IsCancellationRequested; failures++)
        {
            var began = time.GetTimestamp();
            var reason = RunWorker(stop);
            if (stop.IsCancellationRequested)
            {
                break;
            }

            failures = time.GetElapsedTime(began) > Stable ? 0 : failures;
            if (failures > 0 && TrySplit())
            {
                failures = 0;
            }

            var pause = Backoff.After(failures, FirstPause, LongestPause);
            Publish(Task.FromException<WorkerConnection>(new IOException(reason)), stop);
            LogFailure(log, reason, pause.TotalSeconds);
            Task.WaitAny([Task.Delay(pause, time, stop)], CancellationToken.None);
        }

        return true;
    }

    private bool TrySplit()
    {
        List<Action> leaving;
        lock (_gate)
        {
            if (!_hasStarted || _clients.Count < 2)
            {
                return false;
            }

            var other = new KafkaSupervisor(command, time, log);
            leaving = _clients[..(_clients.Count / 2)];
            _clients.RemoveRange(0, leaving.Count);
            foreach (var changed in leaving)
            {
                _moved[changed] = other;
                other.Attach(changed);
            }
        }

        LogSplit(log, leaving.Count);
        foreach (var changed in leaving)
        {
            _ = Task.Run(changed, CancellationToken.None);
        }

        return true;
    }

    /// <returns>Why the worker ended.</returns>
    private string RunWorker(CancellationToken stop)
    {
        if (ConnectionString.KafkaPlatformError is { } unsupported)
        {
            return unsupported;
        }

        try
        {
            var worker = new WorkerConnection(StartHost(), time);
            using var stopping = stop.Register(() => worker.Kill("was stopped."));
            var reason = worker.Run(() =>
            {
                _hasStarted = true;
                Publish(Task.FromResult(worker), stop);
            });
            _failedStarts += _hasStarted || worker.WasKilled ? 0 : 1;
            return reason;
        }
        catch (Exception error)
        {
            _failedStarts += _hasStarted ? 0 : 1;
            return $"The Kafka client process could not be started. {error.Message}";
        }
        finally
        {
            ProcessId = null;
        }
    }

    private IWorkerHost StartHost()
    {
        if (_failedStarts < MaxFailedStarts && command() is { } start)
        {
            var child = new ChildProcessHost(start);
            ProcessId = child.Id;
            return child;
        }

        LogInProcess(log);
        return new InProcessHost();
    }

    private void Publish(Task<WorkerConnection> outcome, CancellationToken stop)
    {
        List<Action> clients;
        lock (_gate)
        {
            // Clients that wait for the first start need no notification.
            if (stop.IsCancellationRequested || _ready!.TrySetFromTask(outcome))
            {
                return;
            }

            (_ready, clients) = (new(TaskCreationOptions.RunContinuationsAsynchronously), [.. _clients]);
            _ready.SetFromTask(outcome);
        }

        clients.ForEach(changed => Task.Run(changed, CancellationToken.None));
    }

    [LoggerMessage(3520, LogLevel.Warning, "{Reason} Attached Kafka systems are unknown until it restarts in {Seconds} s.")]
    private static partial void LogFailure(ILogger log, string reason, double seconds);

    [LoggerMessage(3521, LogLevel.Warning, "This host cannot start a child process, so the Kafka client runs in the gateway. A crash of it ends the gateway.")]
    private static partial void LogInProcess(ILogger log);

    [LoggerMessage(3526, LogLevel.Warning,
        "The Kafka client process keeps failing, so {Count} of its systems move to a further process.")]
    private static partial void LogSplit(ILogger log, int count);
}
