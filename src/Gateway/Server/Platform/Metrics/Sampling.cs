using System.Runtime.CompilerServices;

namespace Quorate.Server.Platform.Metrics;

/// <summary>The beat of everything that makes rates of counters.</summary>
internal static class Sampling
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// About once a second, how many seconds have really passed. The tick behind a late one may follow it at once, and is left out: what had piled up, divided
    /// by next to no time, would be a peak that never was.
    /// </summary>
    public static async IAsyncEnumerable<double> EachSecondAsync(this TimeProvider time, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var timer = new PeriodicTimer(Interval, time.OnSharedTicks());
        var last = time.GetTimestamp();
        while (await timer.WaitForNextTickAsync(cancel))
        {
            var now = time.GetTimestamp();
            var passed = time.GetElapsedTime(last, now);
            if (passed >= Interval * 0.75)
            {
                last = now;
                yield return passed.TotalSeconds;
            }
        }
    }
}
