using System.Runtime;
using System.Threading.RateLimiting;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Logs.Connections;
using Quorate.Node.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Polls one system: often while somebody looks, seldom otherwise, and less the longer it takes to answer. Viewers get the last reading, and cost it nothing.</summary>
internal sealed class SystemWatch : IAsyncDisposable
{
    private const int MaxUsersOfAccount = 9;
    private const int MaxColdAttempts = 3;

    /// <summary>A watched system with job queues is polled more often while a poll needs fewer commands.</summary>
    private const int CheapPoll = 5000;

    private static readonly TimeSpan MaxDisposal = TimeSpan.FromSeconds(1);

    private readonly Lock _opening = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenRegistration _shutdown;
    private readonly ConcurrencyLimiter _users = new(new() { PermitLimit = 1, QueueLimit = AccountShares.CapacityFactor * MaxUsersOfAccount });
    private readonly AccountShares _shares = new(MaxUsersOfAccount, "concurrent requests to the system");
    private readonly Pulse _wake = new();
    private readonly Pulse _read = new();
    private readonly Budget _budget;
    private readonly Func<Budget, AttachedSystem> _open;
    private AttachedSystem? _system;
    private LeaderLog _leaders = new();
    private Action? _changed;
    private OffsetHistory? _resets;
    private ReplayCheckpoints? _checkpoints;
    private Task _polling = Task.CompletedTask;
    private long _lookedAt = long.MinValue / 2;
    private TimeSpan _busy;
    private bool _hasCheapJobs;
    private bool _isFailing;
    private volatile bool _isOutdated;

    public SystemWatch(
        string name, string kind, string address, IReadOnlyList<string> actions, bool isKept, Func<Budget, AttachedSystem> open,
        TimeProvider time, Deadlines? deadlines = null, CancellationToken stopping = default)
    {
        _shutdown = stopping.Register(_stop.Cancel);
        _budget = new Budget(time, _stop.Token) { Deadlines = deadlines ?? new() };
        _open = open;
        var none = new Dictionary<string, int>();
        var capabilities = actions.Except(SystemActions.All).ToList();
        var view = new SystemView(name, kind, address, SystemFreshness.Connecting, null, [], [.. actions.Except(capabilities)], isKept, none, none, 0);
        Picture = new(view with { Capabilities = capabilities is [] ? null : capabilities }, Array.Empty<SystemRow>().ToLookup(_ => ""));
    }

    public SystemPicture Picture { get; private set; }

    public SystemTracker Tracker { get; private set; } = new();

    /// <inheritdoc cref="Reading.Servers"/>
    public SharedObservations<ServerPast> Servers { get; } = new();

    /// <summary>Returns the present settings of the system's objects. Each poll calls it.</summary>
    public Func<ObjectSettings> Settings { get; set; } = () => ObjectSettings.Default;

    /// <summary>The connection string without its secrets; null for our own cluster.</summary>
    public string? MaskedConnection { get; private set; }

    public CancellationToken Stopping => _stop.Token;

    /// <inheritdoc cref="Budget.Time"/>
    public TimeProvider Time => _budget.Time;

    public SystemView View => Picture.View;

    /// <summary>How much longer than the previous poll a poll may take before it is overdue.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The time that this process has spent on compiling code.</summary>
    public Func<TimeSpan> CompilationTime { get; init; } = () => JitInfo.GetCompilationTime();

    /// <summary>The system's capabilities, which are created on first use.</summary>
    public AttachedSystem Attached
    {
        get
        {
            lock (_opening)
            {
                _stop.Token.ThrowIfCancellationRequested();
                if (_system is null)
                {
                    _system = _open(_budget);
                    _system.FindAll<ISystemEvents>().ForEach(events => events.ConnectionChanged += Refresh);
                }

                return _system;
            }
        }
    }

    /// <summary>Whether a reading is overdue, as when the system accepts requests but does not respond.</summary>
    public bool IsStaleAt(DateTimeOffset now) => now - View.ReadAt > PollPause.Of(isWatched: false, _busy, failures: 0) + _busy + Grace;

    public bool IsWatched => Time.GetTickCount() - Volatile.Read(ref _lookedAt) < PollPause.Unwatched.TotalMilliseconds;

    /// <exception cref="FormatException">As <see cref="ConnectionString.Parse"/>.</exception>
    public static SystemWatch Of(
        string name, string connectionString, bool isKept, IEnumerable<IBackend> backends, TimeProvider time,
        CancellationToken stopping, bool isSimulated = false, Deadlines? deadlines = null)
    {
        var (address, backend) = Parse(connectionString, backends);
        address.IsSimulated = isSimulated;
        var watch = new SystemWatch(
            name, address.Kind, address.ToString(), address.List("allow"), isKept,
            budget => backend.Open(address, budget), time, deadlines, stopping);
        var payloads = address["payloads"] ?? PayloadPolicies.Default;
        var view = watch.View with
        {
            Payloads = payloads == PayloadPolicies.Open ? null : payloads,
            IsSimulated = isSimulated,
            DormantAfterMs = (long?)address.DormantAfter?.TotalMilliseconds,
        };
        watch.Picture = watch.Picture with { View = view };
        watch.MaskedConnection = ConnectionText.MaskSecrets(connectionString);
        return watch;
    }

    /// <exception cref="FormatException">The connection string is not valid, or allows an operation that its backend lacks.</exception>
    public static (ConnectionString Address, IBackend Backend) Parse(string connectionString, IEnumerable<IBackend> backends)
    {
        var address = ConnectionString.Parse(connectionString);
        var backend = backends.Single(each => each.Kind == address.Kind);
        var allowable = OperationGroups.Allowable(address.Kind);
        return address.List("allow").Except(allowable).FirstOrDefault() is { } unknown
            ? throw new FormatException($"allows '{unknown}', but {address.Kind} supports only {string.Join(", ", allowable)}")
            : (address, backend);
    }

    /// <summary>Takes over what was observed before an edit. Call it before the first poll.</summary>
    public void Succeed(SystemWatch former)
    {
        if (former.View.Address == View.Address)
        {
            _leaders = former._leaders;
        }

        if (former.View.Kind == View.Kind)
        {
            Tracker = former.Tracker;
            Tracker.Reconnect();
        }
    }

    public SavedSystem Save() =>
        new(View.Name, RecordRow.KeyOf(View.Address), Tracker.Memory.Server, Tracker.Memory.SaveTracks(), _leaders.Save());

    /// <summary>Continues what an earlier run, or another gateway, has observed at the same address.</summary>
    public void Restore(SavedSystem saved)
    {
        if (saved.Address == RecordRow.KeyOf(View.Address))
        {
            Tracker.Restore(saved.Server, saved.Tracks, Time.GetUtcNow());
            _leaders.Restore(saved.Leaders);
            Refresh();
        }
    }

    public void Start(Action changed, OffsetHistory? resets = null, ReplayCheckpoints? checkpoints = null)
    {
        _checkpoints = checkpoints;
        _resets = resets;
        _polling = Task.Run(() => PollAsync(_changed = changed));
    }

    /// <summary>Says that somebody looks. The first who does waits a moment for a fresh reading.</summary>
    public Task LookAsync()
    {
        var (wasWatched, next) = (IsWatched, _read.Next);
        Volatile.Write(ref _lookedAt, Time.GetTickCount());
        if (wasWatched)
        {
            return Task.CompletedTask;
        }

        _wake.Beat();
        if (Time.GetUtcNow() - View.ReadAt < PollPause.Watched)
        {
            return Task.CompletedTask;
        }

        return Task.WhenAny(next, Task.Delay(TimeSpan.FromMilliseconds(500), RealTime.Clock));
    }

    /// <summary>Waits for the first poll, which finds the servers that other requests use.</summary>
    public async Task AwaitFirstPollAsync(CancellationToken cancel)
    {
        var next = _read.Next;
        if (View.Freshness == SystemFreshness.Connecting)
        {
            await next.WaitAsync(_budget.Deadlines.Of(Grace), RealTime.Clock, cancel)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Has it read again at once.</summary>
    public void Refresh()
    {
        _isOutdated = true;
        _wake.Beat();
    }

    /// <summary>Looks into the system or acts on it for a request, within the share of the request's account.</summary>
    /// <exception cref="RefusedRequestException">The system fails, or the account has too many waiting requests.</exception>
    public Task<T> UseAsync<T>(Func<AttachedSystem, Task<T>> use, HttpContext request) =>
        UseAsync(use, request.Rights(), request.RequestAborted);

    /// <inheritdoc cref="UseAsync{T}(Func{AttachedSystem, Task{T}}, HttpContext)"/>
    public async Task<T> UseAsync<T>(Func<AttachedSystem, Task<T>> use, Rights rights, CancellationToken cancel)
    {
        using var share = _shares.Take(rights);
        return await UseAsync(use, cancel);
    }

    /// <summary>Looks into the system or acts on it, one user at a time.</summary>
    /// <exception cref="RefusedRequestException">It does not answer or refuses, or too many wait for it.</exception>
    public async Task<T> UseAsync<T>(Func<AttachedSystem, Task<T>> use, CancellationToken cancel)
    {
        using var turn = await _users.AcquireAsync(1, cancel);
        try
        {
            return turn.IsAcquired && !_stop.IsCancellationRequested
                ? await use(Attached)
                : throw new RefusedRequestException(ApiProblems.Overload($"Too many concurrent requests are reading '{View.Name}'."));
        }
        catch (SystemFailure failure)
        {
            throw SystemProblems.Of(failure.Gap);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            throw SystemProblems.Of(new("The request", "The system was removed, or the gateway is stopping."));
        }
    }

    /// <returns>Whether it answered. If not, the rows stay as they were.</returns>
    /// <remarks>
    /// A first poll that fails while the gateway spends seconds on compiling code proves nothing about the system.
    /// It is repeated, and the system remains "connecting".
    /// </remarks>
    public async Task<bool> ReadAsync()
    {
        for (var attempt = 1; ; attempt++)
        {
            var compiledBefore = CompilationTime();
            var gap = await TryReadAsync();
            if (gap is null)
            {
                return true;
            }

            var wasCold = CompilationTime() - compiledBefore > Budget.Patience;
            if (!wasCold || gap.IsDenied || View.Freshness != SystemFreshness.Connecting || attempt == MaxColdAttempts)
            {
                var freshness = gap.IsDenied ? SystemFreshness.Denied : SystemFreshness.Down;
                var view = View with { Freshness = freshness, Gaps = [gap], Commands = _budget.Commands };
                Picture = Picture with { View = view };
                Tracker.Interrupt();
                return false;
            }

            _budget.RenewAllowance();
        }
    }

    /// <returns>Why the poll failed; null if it succeeded.</returns>
    private async Task<SystemGap?> TryReadAsync()
    {
        var reading = new Reading(Time.GetUtcNow())
        {
            Checkpoints = _checkpoints,
            MayWatch = _checkpoints is not null,
            Servers = Servers,
            Settings = Settings(),
        };
        PollRequests.BeginPoll();
        try
        {
            await SuperviseAsync(Task.Run(() => Attached.Get<ISystemMonitor>().ReadAsync(reading)));
            _budget.Polls.EndPoll(reading);
            var assessment = SystemAssessment.None;
            if (View.Kind != SystemView.Own)
            {
                var wasRead = View.Freshness is SystemFreshness.Live or SystemFreshness.Partial;
                _leaders.AddTo(reading, wasInterrupted: !wasRead);
                assessment = Tracker.Assess(reading, _resets);
            }

            var picture = Picture.After(reading, assessment);
            Picture = picture with { View = picture.View with { Commands = _budget.Commands } };
            return null;
        }
        catch (Exception error) when (!_stop.IsCancellationRequested)
        {
            // Whatever another system answers, the gateway goes on.
            return (error as SystemFailure)?.Gap ?? new SystemGap(error.GetType().Name, error.Message);
        }
    }

    /// <summary>Abandons the requests in flight. A client that hangs while it closes is left behind.</summary>
    public async ValueTask DisposeAsync()
    {
        var closing = Task.Run(async () =>
        {
            _shutdown.Unregister();
            await _stop.CancelAsync();
            await _polling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            while (!(await _users.AcquireAsync()).IsAcquired)
            {
                await Task.Delay(Budget.Patience, RealTime.Clock);
            }

            lock (_opening)
            {
                _system?.Dispose();
            }

            await _users.DisposeAsync();
        });
        await closing.WaitAsync(MaxDisposal, RealTime.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Waits for a poll. While it is overdue, the system is down or, if some requests still succeed, partial.</summary>
    private async Task SuperviseAsync(Task poll)
    {
        for (var limit = _busy + _budget.Deadlines.Of(Grace); ; limit = Grace)
        {
            var responses = _budget.Responses;
            await poll.WaitAsync(limit, RealTime.Clock, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (poll.IsCompleted || _stop.IsCancellationRequested)
            {
                await poll.WaitAsync(_stop.Token);
                return;
            }

            var freshness = _budget.Responses == responses ? SystemFreshness.Down
                : View.Freshness == SystemFreshness.Live ? SystemFreshness.Partial
                : View.Freshness;
            var gaps = View.Gaps.Prepend(new("Polling", "The poll is overdue.")).Distinct();
            Picture = Picture with { View = View with { Freshness = freshness, Gaps = [.. gaps] } };
            if (freshness == SystemFreshness.Down)
            {
                Tracker.Interrupt();
            }

            _changed?.Invoke();
        }
    }

    private async Task PollAsync(Action changed)
    {
        var (failures, readAt) = (0, -PollPause.Longest);
        while (!_stop.IsCancellationRequested)
        {
            // Our own cluster has metrics and alerts of its own.
            var wake = _wake.Next;
            var left = View.Kind == SystemView.Own && View.ReadAt is not null && !IsWatched ? PollPause.Longest
                : readAt + PollPause.Of(IsWatched, _busy, failures, _hasCheapJobs, _isFailing) - Time.GetUptime();
            if (left > TimeSpan.Zero && !_isOutdated)
            {
                await wake.WaitAsync(left + TimeSpan.FromMilliseconds(1), Time, _stop.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                continue;
            }

            (var before, _isOutdated) = (_budget.Busy, false);
            var commands = _budget.Commands;
            failures = await ReadAsync() ? 0 : failures + 1;
            _hasCheapJobs = _budget.Commands - commands < CheapPoll
                && Picture.JobQueues.Count > 0;
            _isFailing = Picture.HasFreshFailures();
            (_busy, readAt) = (_budget.Busy - before, Time.GetUptime());
            _read.Beat();
            changed();
        }
    }
}
