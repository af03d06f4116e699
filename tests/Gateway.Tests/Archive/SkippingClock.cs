namespace Quorate.Gateway.Tests.Archive;

/// <summary>A <see cref="FastClock"/> whose time of day jumps too.</summary>
/// <param name="behind">How far in the past it starts.</param>
internal sealed class SkippingClock(TimeSpan behind = default) : TimeProvider
{
    private readonly FastClock _clock = new();

    public override long TimestampFrequency => _clock.TimestampFrequency;

    public void Advance(TimeSpan by) => _clock.Advance(by);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() - behind + _clock.Skipped;

    public override long GetTimestamp() => _clock.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _clock.CreateTimer(callback, state, dueTime, period);

    /// <summary>Skips a second before each check.</summary>
    public Task UntilAsync(Func<Task<bool>> condition) => Eventually.HoldsAsync(() =>
    {
        Advance(TimeSpan.FromSeconds(1));
        return condition();
    });
}
