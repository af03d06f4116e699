using System.Diagnostics;

namespace Quorate.Node.Hosting;

/// <summary>
/// Returns the garbage of a burst of work to the operating system once the process is idle. The collector runs only when the process allocates, so an
/// idle process would otherwise stay at its peak. The server programs create one instance. A library does not, because the heap belongs to its host.
/// </summary>
/// <remarks>
/// Only a blocking collection releases the pages. Its pause depends on the number of live objects and on their size. A background collection therefore
/// measures both first, and the blocking one follows only if the estimated pause is acceptable.
/// </remarks>
public sealed class IdleMemory : IDisposable
{
    internal const long BurstBytes = 64 << 20;

    private const string Variable = "QUORATE_RELEASE_IDLE_MEMORY";
    private const int IntervalMs = 2000;
    private const int IdleIntervals = 4;

    /// <summary>A busy machine can slow the measurement down.</summary>
    private const int MaxAttempts = 3;

    /// <summary>A compaction marks, plans and relocates each object, and then copies the bytes.</summary>
    private const int PassesPerCompaction = 3;
    private const double CopiedBytesPerMs = 2 << 20;

    private readonly Lock _gate = new();
    private readonly IHeap _heap;
    private readonly long _idleBytes;
    private readonly TimeSpan _maxPause;
    private readonly Timer? _timer;
    private long _allocated;
    private long _burst;
    private long _neededBurst = BurstBytes;
    private int _idleIntervals;

    /// <param name="idleBytesPerSecond">The process is idle while it allocates less than this.</param>
    /// <param name="maxPause">The longest estimated pause of all threads that the process accepts.</param>
    public IdleMemory(long idleBytesPerSecond, TimeSpan maxPause)
        : this(new RuntimeHeap(), idleBytesPerSecond * IntervalMs / 1000, maxPause)
    {
        if (Setting is not "false")
        {
            // At multiples of the interval, when other timers of the process are due too.
            _timer = new Timer(_ => OnInterval(), null, IntervalMs - (Environment.TickCount64 % IntervalMs), IntervalMs);
        }
    }

    internal IdleMemory(IHeap heap, long idleBytes, TimeSpan maxPause) =>
        (_heap, _idleBytes, _maxPause, _allocated) = (heap, idleBytes, maxPause, heap.AllocatedBytes);

    internal interface IHeap
    {
        /// <summary>Since the process started.</summary>
        long AllocatedBytes { get; }

        /// <summary>Collects all generations while other threads continue, and waits for the end for at most <paramref name="limit"/>.</summary>
        (TimeSpan Duration, long LiveBytes) CollectInBackground(TimeSpan limit);

        void CompactAndRelease();
    }

    /// <summary>What is wrong with the environment variable that turns the release off; null if nothing is.</summary>
    public static string? SettingError => Setting is null or "" or "true" or "false" ? null : $"{Variable} must be true or false, but is '{Setting}'.";

    private static string? Setting => Environment.GetEnvironmentVariable(Variable)?.ToLowerInvariant();

    public void Dispose() => _timer?.Dispose();

    internal void OnInterval()
    {
        lock (_gate)
        {
            var before = _allocated;
            _allocated = _heap.AllocatedBytes;
            if (_allocated - before >= _idleBytes)
            {
                (_burst, _idleIntervals) = (_burst + _allocated - before, 0);
            }
            else if (_burst >= _neededBurst)
            {
                _idleIntervals++;
                ReleaseIfDue();
            }
        }
    }

    private void ReleaseIfDue()
    {
        if (_idleIntervals < IdleIntervals)
        {
            return;
        }

        var (duration, liveBytes) = _heap.CollectInBackground(limit: _maxPause);
        if ((duration * PassesPerCompaction) + TimeSpan.FromMilliseconds(liveBytes / CopiedBytesPerMs) <= _maxPause)
        {
            _heap.CompactAndRelease();
            _neededBurst = BurstBytes;
        }
        else if (_idleIntervals == IdleIntervals + MaxAttempts - 1)
        {
            // Each measurement marks the whole heap. Periodic work must not repeat it for a heap that is too large.
            _neededBurst = Math.Max(BurstBytes, liveBytes);
        }
        else
        {
            return;
        }

        _burst = 0;
        _idleIntervals = 0;
    }

    private sealed class RuntimeHeap : IHeap
    {
        public long AllocatedBytes => GC.GetTotalAllocatedBytes();

        // The runtime can turn a background collection into a blocking one.
        private static long LastFullCollection => Math.Max(GC.GetGCMemoryInfo(GCKind.Background).Index, GC.GetGCMemoryInfo(GCKind.FullBlocking).Index);

        public (TimeSpan Duration, long LiveBytes) CollectInBackground(TimeSpan limit)
        {
            var (before, started) = (LastFullCollection, Stopwatch.GetTimestamp());
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
            while (LastFullCollection == before && Stopwatch.GetElapsedTime(started) < limit)
            {
                Thread.Sleep(1);
            }

            return (Stopwatch.GetElapsedTime(started), GC.GetTotalMemory(forceFullCollection: false));
        }

        public void CompactAndRelease() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
    }
}
