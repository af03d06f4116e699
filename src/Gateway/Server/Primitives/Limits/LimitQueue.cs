using Quorate.Core.StateMachine.Limits;

namespace Quorate.Server.Primitives.Limits;

/// <summary>
/// Callers of one limit and key at this gateway. They are served from the block of permits that it holds; when that does not do, they wait in order while one request
/// to the cluster gets a block for all of them.
/// </summary>
/// <param name="forget">Called when nobody has asked for a while; whoever still has this object can go on with it.</param>
internal sealed class LimitQueue(string name, string key, ClusterClient cluster, Action<LimitQueue> forget)
{
    private const int MaxWaiting = 10_000;

    /// <summary>What is said of when permits will be free is a guess while other gateways hold some.</summary>
    private const int ShortestPauseMs = 100;

    private readonly Lock _gate = new();
    private readonly LimitHolder _holder = new(name, key);
    private readonly LinkedList<Waiter> _waiting = [];
    private volatile TaskCompletionSource _arrival = new();

    // Completed when the limit has changed since the last request to the cluster.
    private volatile TaskCompletionSource _change = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isServed;

    // The cluster had too few for a caller who wanted so many. Until it is asked again, nobody behind needs to ask.
    private int _tooMany = int.MaxValue;
    private int _most;
    private TimeSpan _pauseEnds;
    private TimeSpan _freeAt;

    public string Name => name;

    public string Key => key;

    public int Waiting
    {
        get
        {
            lock (_gate)
            {
                return _waiting.Count;
            }
        }
    }

    // A block ends by lease time, which goes on while this machine sleeps.
    private static TimeSpan Now => BootClock.Now;

    private bool IsStale => _change.Task.IsCompleted;

    /// <summary>The limit changed, so neither the block nor the last refusal is valid. Takes no lock, because the caller holds the mirror's.</summary>
    public void Invalidate()
    {
        _change.TrySetResult();
        _arrival.TrySetResult();
    }

    public async ValueTask<PermitAnswer> AcquireAsync(int permits, TimeSpan wait, CancellationToken gone)
    {
        LinkedListNode<Waiter> place;
        lock (_gate)
        {
            var now = Now;
            if (!IsStale && _waiting.Count == 0 && _holder.TryUse(permits, now))
            {
                return Granted();
            }

            if (!IsStale && now + wait < _pauseEnds && permits <= _most && (_waiting.Count > 0 || permits >= _tooMany))
            {
                return Refused(permits, now);
            }

            if (_waiting.Count == MaxWaiting)
            {
                throw new OverloadedException();
            }

            place = _waiting.AddLast(new Waiter(permits, now + wait));
            _arrival.TrySetResult();
            if (!_isServed)
            {
                _isServed = true;
                _ = Task.Run(ServeAsync, CancellationToken.None);
            }
        }

        await using var registration = gone.UnsafeRegister(_ => Leave(place), null);
        return await place.Value.Answer.Task;
    }

    private async Task ServeAsync()
    {
        while (true)
        {
            Task arrival;
            TimeSpan rest;
            LimitTake? take;
            TimeSpan now;
            lock (_gate)
            {
                now = Now;
                arrival = (_arrival = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
                (take, rest) = Next(now);
                if (take is null && rest == TimeSpan.Zero)
                {
                    _isServed = false;
                    break;
                }

                if (take is not null && IsStale)
                {
                    (_change, _pauseEnds) = (new(TaskCreationOptions.RunContinuationsAsynchronously), default);
                }
            }

            if (take is null)
            {
                await arrival.WaitAsync(rest).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            else if (await TakeAsync(take, now) is var pause && pause > TimeSpan.Zero)
            {
                await _change.Task.WaitAsync(pause).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        forget(this);
    }

    /// <summary>What to ask the cluster for; or how long to rest, unless somebody comes. Neither: nobody has come for a while.</summary>
    private (LimitTake? Take, TimeSpan Idle) Next(TimeSpan now)
    {
        if (_waiting.First is { } first)
        {
            var need = Math.Min(_waiting.Sum(waiter => (long)waiter.Permits), RateLimit.MaxPermits);
            return (_holder.Close(first.Value.Permits, (int)need, now), default);
        }

        if (now < _holder.HeldUntil && !IsStale)
        {
            return (null, _holder.HeldUntil - now);
        }

        // Without a leader nobody would take it back, and callers can be served until its life ends.
        return !_holder.IsOpen ? default : cluster.Leader is null ? (null, TimeSpan.FromMilliseconds(100)) : (_holder.Close(0, 0, now), default);
    }

    /// <returns>How long to wait before it makes sense to ask again.</returns>
    private async Task<TimeSpan> TakeAsync(LimitTake take, TimeSpan asked)
    {
        CommandResult result;
        try
        {
            result = await cluster.ExecuteAsync(take, WriteOptions.None, CancellationToken.None);
        }
        catch (Exception error)
        {
            // Not swallowed: each caller gets it as the answer.
            End(waiter => waiter.Answer.TrySetException(error));
            return default;
        }

        if (result is LimitResult.Taken taken)
        {
            return Serve(taken, asked);
        }

        End(waiter => waiter.Answer.TrySetResult(new PermitAnswer { Refusal = result }));
        return default;
    }

    private TimeSpan Serve(LimitResult.Taken taken, TimeSpan asked)
    {
        lock (_gate)
        {
            var now = Now;
            var isEnough = _holder.Open(taken, asked, now);
            while (_waiting.First is { } first && _holder.TryUse(first.Value.Permits, now))
            {
                _waiting.RemoveFirst();
                first.Value.Answer.TrySetResult(Granted());
            }

            _tooMany = int.MaxValue;
            return !isEnough && _waiting.First is { } next ? Pause(next.Value.Permits, now, TimeSpan.FromMilliseconds(RateLimit.HoldOf(taken.LifeMs))) : default;
        }
    }

    /// <summary>The next caller needs more than there is. Others may give back what they hold sooner than it would be free, so the cluster is asked again before long.</summary>
    private TimeSpan Pause(int permits, TimeSpan now, TimeSpan longest)
    {
        var (most, wait) = cluster.Peek(state => (state.Limits.Get(name)?.Permits ?? 0, FreeIn(state, permits - _holder.Left)));
        var pause = TimeSpan.FromMilliseconds(Math.Clamp(wait, Math.Min(ShortestPauseMs, longest.TotalMilliseconds / 4), longest.TotalMilliseconds));
        (_tooMany, _most, _pauseEnds, _freeAt) = (permits, most, now + pause, now + TimeSpan.FromMilliseconds(wait));
        for (var place = _waiting.First; place is not null;)
        {
            var (waiter, next) = (place.Value, place.Next);
            if (waiter.Permits > most)
            {
                _waiting.Remove(place);
                waiter.Answer.TrySetException(new InvalidArgumentException(
                    "permits",
                    string.Create(CultureInfo.InvariantCulture, $"'permits' must be at most {most:N0}, the total of '{name}', but is {waiter.Permits:N0}.")));
            }
            else if (waiter.Until < _pauseEnds)
            {
                _waiting.Remove(place);
                waiter.Answer.TrySetResult(Refused(waiter.Permits, now));
            }

            place = next;
        }

        return _waiting.Count == 0 ? default : pause;
    }

    private long FreeIn(ClusterState state, int permits) => state.Limits.FreeInMs(name, key, permits, cluster.Lease) ?? 0;

    private PermitAnswer Granted() => _holder.Remaining is > 0 and var remaining
        ? new(IsGranted: true, remaining, 0)
        : new(IsGranted: true, 0, cluster.Peek(state => FreeIn(state, 1)));

    /// <summary>Names the time at which this caller's permits are free and the cluster is asked again, whichever is later.</summary>
    private PermitAnswer Refused(int permits, TimeSpan now)
    {
        var freeInMs = permits == _tooMany ? (_freeAt - now).TotalMilliseconds : cluster.Peek(state => FreeIn(state, permits - _holder.Left));
        return new(IsGranted: false, 0, (long)Math.Ceiling(Math.Max(1, Math.Max(freeInMs, (_pauseEnds - now).TotalMilliseconds))));
    }

    private void End(Action<Waiter> answer)
    {
        lock (_gate)
        {
            foreach (var waiter in _waiting)
            {
                answer(waiter);
            }

            _waiting.Clear();
        }
    }

    private void Leave(LinkedListNode<Waiter> place)
    {
        lock (_gate)
        {
            if (place.List is not null)
            {
                _waiting.Remove(place);
                place.Value.Answer.TrySetCanceled();
            }
        }
    }

    private sealed record Waiter(int Permits, TimeSpan Until)
    {
        public TaskCompletionSource<PermitAnswer> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
