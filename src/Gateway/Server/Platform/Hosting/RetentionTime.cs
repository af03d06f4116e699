namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// A <see cref="RetentionClock"/> in memory, for records that are deleted at their expiry. Thread-safe.
/// </summary>
internal sealed class RetentionTime(TimeProvider time)
{
    /// <summary>How long a forward step of the wall clock must last before it deletes anything.</summary>
    private const long PatienceMs = TimeSpan.MillisecondsPerDay;

    private readonly Lock _gate = new();
    private readonly long _began = time.GetTimestamp();
    private RetentionClock _clock = RetentionClock.At(time.GetUtcNow().ToUnixTimeMilliseconds());
    private long _uptimeMs;

    public DateTimeOffset Read()
    {
        using var alone = _gate.EnterScope();
        var uptimeMs = (long)time.GetElapsedTime(_began).TotalMilliseconds;
        _clock = _clock.Advance(time.GetUtcNow().ToUnixTimeMilliseconds(), uptimeMs - _uptimeMs, PatienceMs);
        _uptimeMs = uptimeMs;
        return DateTimeOffset.FromUnixTimeMilliseconds(_clock.NowMs);
    }
}
