namespace Quorate.Client;

/// <summary>Elects one process at a time as leader: through an election, or else through a lock of the backend.</summary>
/// <remarks>It campaigns until it is disposed. Errors go to <see cref="LeaderElectorOptions.OnError"/>, and never end it.</remarks>
/// <param name="backend">Belongs to the caller, who disposes of it last.</param>
/// <param name="name">Of the lock or election.</param>
/// <param name="clock">Null: the one that goes on while the machine sleeps.</param>
public sealed class LeaderElector(ISyncBackend backend, string name, LeaderElectorOptions? options = null, TimeProvider? clock = null) : IAsyncDisposable
{
    private static readonly TimeSpan LongestPause = TimeSpan.FromDays(1);

    private readonly ErrorReporter _errors = new($"Campaigning for '{name}'", options?.OnError);
    private readonly LeaderElectorOptions _options = options ?? new LeaderElectorOptions();
    private readonly TimeProvider _clock = clock ?? BootClock.Instance;
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private TaskCompletionSource<Leadership> _leading = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _standing = Task.CompletedTask;

    /// <summary>Raised on any thread when this process begins or ceases to lead. It may come late: before what only a leader may do, call <see cref="Lease.ThrowIfLost"/>.</summary>
    public event Action<bool>? Changed;

    /// <summary>Whether this process certainly leads, by the clock at this moment.</summary>
    public bool IsLeader => Current is not null;

    /// <summary>Null while somebody else leads, or nobody.</summary>
    public Leadership? Current
    {
        get
        {
            Task<Leadership> leading;
            lock (_gate)
            {
                leading = _leading.Task;
            }

            return leading is { IsCompletedSuccessfully: true, Result: { IsHeld: true } held } ? held : null;
        }
    }

    /// <summary>Begins to stand. Does not wait for the backend.</summary>
    /// <exception cref="NotSupportedException">The backend has no elections.</exception>
    public void Start()
    {
        _options.Timing.Validate();
        ArgumentOutOfRangeException.ThrowIfLessThan(RetryPause, TimeSpan.Zero, nameof(_options.RetryInterval));
        var candidate = NewCandidate();
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
            if (_standing.IsCompleted)
            {
                _standing = Task.Run(() => StandAsync(candidate), CancellationToken.None);
            }
        }
    }

    /// <summary>Waits until this process leads.</summary>
    /// <exception cref="OperationCanceledException">Cancelled, or the elector was disposed.</exception>
    public async Task<Leadership> WaitAsync(CancellationToken cancellation = default)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _stop.Token);
        while (true)
        {
            Task<Leadership> leading;
            lock (_gate)
            {
                leading = _leading.Task;
            }

            var held = await leading.WaitAsync(either.Token);
            if (held.IsHeld)
            {
                return held;
            }

            await Task.Delay(RetryPause, _clock, either.Token);
        }
    }

    /// <summary>Stands no longer, and gives leadership back if it has it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _standing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private TimeSpan RetryPause =>
        TimeSpan.FromTicks(Math.Min((_options.RetryInterval ?? _options.Ttl / 5).Ticks, LongestPause.Ticks));

    private ICandidate NewCandidate()
    {
        var owner = _options.Owner ?? Candidacy.DefaultOwner;
        var usual = backend is ClusterSyncBackend ? LeaderPrimitive.Election : LeaderPrimitive.Lock;
        if ((_options.Primitive ?? usual) == LeaderPrimitive.Lock)
        {
            return new LockCandidate(backend, name, owner, _options.Ttl);
        }

        if (backend is not ClusterSyncBackend cluster)
        {
            throw new NotSupportedException(
                $"The backend '{backend.Name}' has no elections. Use a ClusterSyncBackend, or LeaderPrimitive.Lock.");
        }

        return new Candidacy(cluster.Client, name, owner, _options.Ttl)
        {
            RequiresExclusion = _options.Primitive is null,
        };
    }

    private async Task StandAsync(ICandidate candidate)
    {
        await using var candidacy = candidate as Candidacy;
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var hasLed = await TryLeadAsync(candidate);
                if (!hasLed && candidacy is not null)
                {
                    // The campaign itself has waited, and a pause could cost the place in the queue.
                    continue;
                }
            }
            catch (Exception error) when (!_stop.IsCancellationRequested)
            {
                _errors.Report(error);
            }

            // Jitter, so that candidates do not try at the same moment.
            await Task.Delay(RetryPause * (0.5 + Random.Shared.NextDouble()), _clock, _stop.Token);
        }
    }

    /// <returns>False if another process leads; otherwise true, when the term has ended.</returns>
    private async Task<bool> TryLeadAsync(ICandidate candidate)
    {
        var sentAt = _clock.GetTimestamp();
        if (await candidate.TryAcquireAsync(_stop.Token) is not { } held)
        {
            return false;
        }

        await using var leadership = new Leadership(candidate, held, _options.Timing, _clock, sentAt) { Errors = _errors };
        await leadership.BeginAsync(_stop.Token);
        await LeadAsync(leadership);
        return true;
    }

    private async Task LeadAsync(Leadership leadership)
    {
        lock (_gate)
        {
            _leading.SetResult(leadership);
        }

        _errors.Raise(Changed, true);
        using var until = CancellationTokenSource.CreateLinkedTokenSource(leadership.LostToken, _stop.Token);
        await Task.Delay(Timeout.InfiniteTimeSpan, until.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            _leading = new TaskCompletionSource<Leadership>(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        _errors.Raise(Changed, false);
    }
}
