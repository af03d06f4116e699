using System.Runtime.ExceptionServices;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>
/// Detects that the process has run out of memory, on any thread. The readiness probe allocates almost nothing, so it would keep succeeding
/// while requests fail.
/// </summary>
internal sealed class MemoryExhaustion(TimeProvider time) : IHostedService, IDisposable
{
    /// <summary>How long after the last failed allocation the heap is measured, and how often from then on.</summary>
    public static readonly TimeSpan Recovery = TimeSpan.FromSeconds(10);

    /// <summary>The part of the heap limit that live objects may use for the process to count as recovered.</summary>
    private const double RecoveredBelow = 0.8;

    private const long Never = long.MinValue;

    private long _failedAt = Never;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        AppDomain.CurrentDomain.FirstChanceException += OnException;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => AppDomain.CurrentDomain.FirstChanceException -= OnException;

    /// <summary>Must not allocate.</summary>
    public void Observe(Exception error)
    {
        if (error is OutOfMemoryException)
        {
            Volatile.Write(ref _failedAt, time.GetTimestamp());
        }
    }

    /// <summary>Whether memory ran out and has not recovered. Time alone proves nothing: a gateway that is not ready gets no requests to fail.</summary>
    public bool IsExhausted()
    {
        var (failedAt, now) = (Volatile.Read(ref _failedAt), time.GetTimestamp());
        if (failedAt == Never)
        {
            return false;
        }

        // One caller per interval pays for the full collection.
        return time.GetElapsedTime(failedAt, now) < Recovery
            || Interlocked.CompareExchange(ref _failedAt, now, failedAt) != failedAt
            || GC.GetTotalMemory(forceFullCollection: true) > GC.GetGCMemoryInfo().TotalAvailableMemoryBytes * RecoveredBelow
            || Interlocked.CompareExchange(ref _failedAt, Never, now) != now;
    }

    private void OnException(object? sender, FirstChanceExceptionEventArgs thrown) => Observe(thrown.Exception);
}
