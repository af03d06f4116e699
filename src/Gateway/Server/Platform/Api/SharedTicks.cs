namespace Quorate.Server.Platform.Api;

/// <summary>
/// Timers that fire at multiples of 100 ms on the system's timer clock. An idle process spends more CPU on waking threads than on its periodic
/// work, and timers that are due together share one wake-up. A delay or a first tick ends up to 100 ms early.
/// </summary>
internal static class SharedTicks
{
    private const int GridMs = 100;

    /// <summary>The timers of a provider other than the system's are not shifted.</summary>
    public static TimeProvider OnSharedTicks(this TimeProvider time) => time == TimeProvider.System ? Aligned.Instance : time;

    private sealed class Aligned : TimeProvider
    {
        public static readonly Aligned Instance = new();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var early = TimeSpan.FromMilliseconds(Environment.TickCount64 % GridMs);
            return base.CreateTimer(callback, state, dueTime > early ? dueTime - early : dueTime, period);
        }
    }
}
