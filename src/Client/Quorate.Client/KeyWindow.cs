namespace Quorate.Client;

/// <summary>
/// The time in which a write may be sent again with its idempotency key. It is half of the time for which the cluster
/// remembers the key, and begins with the first attempt that may have been applied.
/// </summary>
/// <param name="wait">How long the request asks the gateway to wait. The cluster keeps its key longer too.</param>
internal sealed class KeyWindow(TimeSpan wait)
{
    public static readonly TimeSpan Length = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(10);

    private long? _openedAt;

    /// <summary>The time that is left for a retry. It has no end until an attempt may have been applied.</summary>
    public TimeSpan Remaining
    {
        get
        {
            if (_openedAt is not { } openedAt)
            {
                return TimeSpan.MaxValue;
            }

            return Length + TimeSpan.FromTicks(Math.Min(wait.Ticks, MaxWait.Ticks)) - Clock.GetElapsedTime(openedAt);
        }
    }

    /// <summary>Counts the time in which the machine sleeps, as the cluster does.</summary>
    public TimeProvider Clock { get; init; } = BootClock.Instance;

    /// <param name="sentAt">A timestamp of <see cref="Clock"/>.</param>
    public void NoteUncertain(long sentAt) => _openedAt ??= sentAt;
}
