namespace Quorate.Gateway.Backends.Adapters;

/// <summary>
/// A token bucket for 20 requests a second, after a burst of 60. The framework's rate limiters accept no <see cref="TimeProvider"/>.
/// </summary>
internal sealed class RequestRate(TimeProvider time)
{
    private const int Burst = 60;
    private const int PerPeriod = 5;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly long _began = time.GetTimestamp();
    private long _refills;

    /// <summary>Negative while requests wait. Each has reserved a token of a later refill, so they keep their order.</summary>
    private long _tokens = Burst;

    /// <summary>Takes a token, and waits for its refill if the bucket is empty.</summary>
    public Task WaitAsync(CancellationToken cancel) => Task.Delay(Reserve(), time, cancel);

    private TimeSpan Reserve()
    {
        lock (_gate)
        {
            var elapsed = time.GetElapsedTime(_began);
            var refills = elapsed.Ticks / Period.Ticks;
            _tokens = Math.Min(Burst, _tokens + ((refills - _refills) * PerPeriod));
            _refills = refills;
            _tokens--;
            if (_tokens >= 0)
            {
                return TimeSpan.Zero;
            }

            var missingRefills = (PerPeriod - 1 - _tokens) / PerPeriod;
            return (Period * (refills + missingRefills)) - elapsed;
        }
    }
}
