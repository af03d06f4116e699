namespace Quorate.Gateway.Operations.Health;

/// <summary>A period in which the gateway did not run.</summary>
internal sealed record Stall(DateTimeOffset EndedAt, TimeSpan Length)
{
    /// <summary>Whether the gateway was still starting. Such a stall delays other alerts, but raises none.</summary>
    public bool IsOfStart { get; init; }
}

/// <summary>
/// Detects that this process was paused or starved, from the time between its alert rounds. A starting process compiles
/// code and loads data. Its start ends when the data is loaded and the rounds are on time.
/// </summary>
internal sealed class StallWatch(TimeProvider time)
{
    /// <summary>The time to reconnect after a stall. Until then, its readings may be stale, so no alert begins.</summary>
    public static readonly TimeSpan Recovery = TimeSpan.FromSeconds(15);

    private const int RoundsToSettle = 10;

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(10);

    /// <summary>A starting gateway whose round is this late can also miss the deadlines of its requests.</summary>
    private static readonly TimeSpan Late = TimeSpan.FromSeconds(3);

    /// <summary>Late rounds delay alerts only this long, so that a real outage is notified within 2 minutes.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(90);

    /// <summary>A gateway that never settles must still report its stalls.</summary>
    private static readonly TimeSpan MaxStart = TimeSpan.FromMinutes(5);

    private (long Timestamp, DateTimeOffset At)? _round;
    private TimeSpan _uptime;
    private int _timelyRounds;

    public Stall? Last { get; private set; }

    public TimeProvider MonotonicClock { get; init; } = TimeProvider.System;

    /// <param name="isLoading">Whether the gateway still loads the state, or awaits a system's first poll.</param>
    public void NoteRound(bool isLoading)
    {
        var now = time.GetUtcNow();
        if (_round is { } last)
        {
            // Both clocks must agree, because the time of day can jump.
            var pause = new[] { now - last.At, MonotonicClock.GetElapsedTime(last.Timestamp) }.Min();
            NotePause(new(now, pause), isLoading);
        }

        _round = (MonotonicClock.GetTimestamp(), now);
    }

    private void NotePause(Stall pause, bool isLoading)
    {
        _uptime += pause.Length;
        var isStarting = _timelyRounds < RoundsToSettle && _uptime < MaxStart;
        var isLate = pause.Length >= Late;
        if (pause.Length >= Shortest || (isStarting && isLate && _uptime < MaxDelay))
        {
            Last = pause with { IsOfStart = isStarting };
        }

        if (isStarting)
        {
            _timelyRounds = isLate || isLoading ? 0 : _timelyRounds + 1;
        }
    }
}
