using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>The time between two polls of a system. The polls keep a system busy for a fifth of the time at most.</summary>
internal static class PollPause
{
    public static readonly TimeSpan Watched = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan Unwatched = TimeSpan.FromSeconds(30);
    public static readonly TimeSpan Longest = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan WatchedJobs = TimeSpan.FromSeconds(2);

    /// <summary>A slow wave of failures shows only after some 30 s, and must be notified within a minute.</summary>
    private static readonly TimeSpan UnwatchedFailing = TimeSpan.FromSeconds(15);

    /// <param name="busy">The duration of the last poll.</param>
    /// <param name="hasCheapJobs">Whether the system has job queues, and the last poll needed few commands.</param>
    /// <param name="isFailing">As <see cref="SystemPicture.HasFreshFailures"/>.</param>
    public static TimeSpan Of(bool isWatched, TimeSpan busy, int failures, bool hasCheapJobs = false, bool isFailing = false)
    {
        if (failures > 0)
        {
            return Backoff.After(failures - 1, TimeSpan.FromSeconds(1), Unwatched);
        }

        var unwatched = isFailing ? UnwatchedFailing : Unwatched;
        var watched = hasCheapJobs ? WatchedJobs : Watched;
        var shortest = isWatched ? watched : unwatched;
        return TimeSpan.FromTicks(Math.Clamp(4 * busy.Ticks, shortest.Ticks, Longest.Ticks));
    }
}
