using System.Diagnostics;

namespace Quorate.Gateway.Health;

/// <summary>A period in which the gateway did not run.</summary>
internal sealed record Stall(DateTimeOffset EndedAt, TimeSpan Length);

/// <summary>Detects that this process was paused or starved, from the time between its alert rounds.</summary>
internal sealed class StallWatch(TimeProvider time)
{
    /// <summary>The time to reconnect after a stall. Until then, its readings may be stale, so no alert begins.</summary>
    public static readonly TimeSpan Recovery = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(10);

    private (long Timestamp, DateTimeOffset At)? _round;

    public Stall? Last { get; private set; }

    public void NoteRound()
    {
        var now = time.GetUtcNow();

        // Both clocks must agree, because the time of day can jump.
        if (_round is { } last && now - last.At >= Shortest && Stopwatch.GetElapsedTime(last.Timestamp) >= Shortest)
        {
            Last = new(now, Stopwatch.GetElapsedTime(last.Timestamp));
        }

        _round = (Stopwatch.GetTimestamp(), now);
    }
}
