using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Internal;

namespace Quorate.Gateway.Backends.Adapters;

internal static class TimeProviderExtensions
{
    /// <summary>Monotonic milliseconds since an arbitrary start.</summary>
    public static long GetTickCount(this TimeProvider time) => (long)time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Monotonic time since an arbitrary start. On the system's clock, it includes the time in suspend.</summary>
    public static TimeSpan GetUptime(this TimeProvider time) =>
        (time == TimeProvider.System ? BootClock.Instance : time).GetElapsedTime(0);

    /// <summary>Creates a cache whose entries expire by this clock.</summary>
    public static MemoryCache CreateCache(this TimeProvider time, long sizeLimit) =>
        new(new MemoryCacheOptions { SizeLimit = sizeLimit, Clock = new CacheClock(time) });

    private sealed class CacheClock(TimeProvider time) : ISystemClock
    {
        public DateTimeOffset UtcNow => time.GetUtcNow();
    }
}
