namespace Quorate.Testing;

/// <summary>
/// Follows real time, and can jump forward. A jump moves timestamps and timers. The time of day stays real, because the code under
/// test compares it with that of real servers.
/// </summary>
internal sealed class FastClock : TimeProvider
{
    private readonly Lock _gate = new();
    private readonly HashSet<FastTimer> _timers = [];
    private long _skippedTicks;

    /// <summary>The clock jumps over a pause of at most this length as soon as the pause begins.</summary>
    public TimeSpan LongestSkippedPause { get; set; }

    /// <summary>The sum of all jumps.</summary>
    public TimeSpan Skipped => new(Interlocked.Read(ref _skippedTicks));

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    private TimeSpan Now => System.GetElapsedTime(0) + Skipped;

    public override long GetTimestamp() => Now.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new FastTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        if (dueTime > TimeSpan.Zero && dueTime <= LongestSkippedPause)
        {
            Advance(dueTime);
        }

        return timer;
    }

    /// <summary>The timers that become due fire on the thread pool.</summary>
    public void Advance(TimeSpan by)
    {
        lock (_gate)
        {
            Interlocked.Add(ref _skippedTicks, by.Ticks);
            foreach (var timer in _timers)
            {
                timer.Arm();
            }
        }
    }

    /// <summary>A real timer that is set again after each jump.</summary>
    private sealed class FastTimer : ITimer
    {
        private readonly FastClock _clock;
        private readonly Action _callback;
        private readonly ITimer _real;
        private TimeSpan _dueAt;
        private TimeSpan _period;
        private bool _isDisposed;

        public FastTimer(FastClock clock, Action callback)
        {
            _clock = clock;
            _callback = callback;
            _real = System.CreateTimer(_ => Fire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_clock._gate)
            {
                _clock._timers.Remove(this);
                if (_isDisposed || dueTime == Timeout.InfiniteTimeSpan)
                {
                    return !_isDisposed;
                }

                _dueAt = _clock.Now + dueTime;
                _period = period;
                _clock._timers.Add(this);
                Arm();
                return true;
            }
        }

        public void Arm()
        {
            var leftMs = Math.Ceiling((_dueAt - _clock.Now).TotalMilliseconds);
            _real.Change(TimeSpan.FromMilliseconds(Math.Max(leftMs, 0)), Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            lock (_clock._gate)
            {
                _isDisposed = true;
                _clock._timers.Remove(this);
                _real.Dispose();
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Fire()
        {
            lock (_clock._gate)
            {
                if (!_clock._timers.Contains(this))
                {
                    return;
                }

                // The real timer can be early, or can belong to the previous period.
                if (_clock.Now < _dueAt)
                {
                    Arm();
                    return;
                }

                Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            }

            _callback();
        }
    }
}
