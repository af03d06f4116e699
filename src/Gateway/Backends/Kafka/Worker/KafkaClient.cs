using Confluent.Kafka;
using Quorate.Engines.Connections;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>Sends the calls of one attached Kafka to the worker.</summary>
internal sealed class KafkaClient : ISystemEvents, IDisposable
{
    /// <summary>For requests that some brokers never answer. Their failure refuses no action.</summary>
    public static readonly TimeSpan OptionalTimeout = Budget.Patience;

    /// <summary>Longer than <see cref="BrokerTimeout"/>, so that the library's more specific error arrives first.</summary>
    private static readonly TimeSpan CallTimeout = Budget.Patience * 2;

    private static long _lastSession;

    private readonly long _session = Interlocked.Increment(ref _lastSession);
    private readonly Lock _gate = new();
    private readonly ConnectionString _address;
    private readonly Budget _budget;
    private readonly KafkaSupervisor _supervisor;
    private WorkerConnection? _used;
    private volatile string _brokers = "";
    private bool _isDisposed;

    public KafkaClient(ConnectionString address, Budget budget, KafkaSupervisor supervisor)
    {
        (_address, _budget, _supervisor) = (address, budget, supervisor);
        supervisor.Attach(OnWorkerChanged);
    }

    public event Action? ConnectionChanged;

    /// <summary>The timeout of a request to a broker, within the current call.</summary>
    public static TimeSpan BrokerTimeout => Budget.Patience + DeadlineExtension.Current;

    /// <summary>A broker from before 0.10 stores no timestamps, and lists a group only while it has members.</summary>
    public bool IsOld => KafkaConnection.IsOldBroker(_address);

    /// <summary>The groups of the demo's mock brokers, which cannot list or describe them. Null for real brokers.</summary>
    public string[]? SimulatedGroups => _address.IsSimulated ? _address.List("groups") : null;

    public Deadlines Deadlines => _budget.Deadlines;

    /// <inheritdoc cref="Budget.Time"/>
    public TimeProvider Time => _budget.Time;

    /// <inheritdoc cref="Budget.Stopping"/>
    public CancellationToken Stopping => _budget.Stopping;

    /// <summary>Sends a call within the system's request budget.</summary>
    /// <param name="what">The name of the request in a gap.</param>
    /// <exception cref="SystemFailure">The broker or the worker failed, or the deadline passed.</exception>
    public async Task<T> AskAsync<T>(string what, KafkaCall<T> call, TimeSpan? timeout = null)
    {
        // The worker's startup has its own deadline, and is not time that the broker took.
        await ((Task)ConnectAsync()).WaitAsync(_budget.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            return await _budget.AskAsync(what, cancel => CallAsync(call, cancel), timeout: timeout ?? CallTimeout);
        }
        catch (SystemFailure failure) when (failure.Gap.Kind == FailureKinds.TimedOut && _used is { IsSilent: true })
        {
            throw new SystemFailure(new(what, "The Kafka client process does not respond."));
        }
    }

    /// <summary>Sends a call outside the budget. It returns as soon as <paramref name="cancel"/> is cancelled, which must carry a deadline.</summary>
    /// <exception cref="KafkaException">The call failed in the worker.</exception>
    /// <exception cref="IOException">The worker failed, so the outcome is unknown.</exception>
    public async Task<T> CallAsync<T>(KafkaCall<T> call, CancellationToken cancel)
    {
        var frame = new Frame(FrameKind.Call, 0, _session, _address.WithSecrets, call.GetType().FullName!)
        {
            Brokers = _brokers,
            Extension = DeadlineExtension.Current,
            Body = PipeJson.Write<object>(call),
        };
        var worker = await ConnectAsync().WaitAsync(cancel);
        cancel.ThrowIfCancellationRequested();
        Task<byte[]> response;
        lock (_gate)
        {
            // A call after the closing frame would open the session again.
            response = _isDisposed ? throw new IOException("The system was detached.") : (_used = worker).CallAsync(frame, cancel);
        }

        var result = PipeJson.Read<T>(await response);
        if (result is Metadata metadata)
        {
            _brokers = string.Join(',', KafkaConnection.HostsOf(metadata));
        }

        return result;
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _used?.Send(new(FrameKind.CloseSession, Session: _session));
        }

        _supervisor.Detach(OnWorkerChanged);
    }

    private Task<WorkerConnection> ConnectAsync() => _supervisor.Serving(OnWorkerChanged).ConnectAsync();

    private void OnWorkerChanged() => ConnectionChanged?.Invoke();
}
